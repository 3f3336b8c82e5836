package consul.launcher.operator;

import consul.launcher.common.json.JsonException;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.protocol.MessageCodec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// The operator's end of the pipes to its launcher.
final class LauncherLink {

    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

    private final BufferedReader in;
    private final PrintStream out;
    private final BlockingQueue<Message.Receipt> receipts = new LinkedBlockingQueue<>();

    LauncherLink(InputStream in, PrintStream out) {
        this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        this.out = out;
    }

    /// Waits for the next assignment or call; empty if the launcher has dismissed this operator, or has died.
    Optional<Message> receive() throws IOException, JsonException {
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            Message message = MessageCodec.read(line);
            if (!(message instanceof Message.Receipt receipt)) {
                return Optional.of(message);
            }
            receipts.add(receipt);
        }
        return Optional.empty();
    }

    synchronized void send(Message message) {
        out.println(MessageCodec.write(message));
        out.flush();
    }

    /// Sends a request, and waits until the launcher has carried it out. Another thread must be in [#receive].
    void request(Message message) throws IOException {
        send(message);
        try {
            switch (receipts.take()) {
                case Message.RequestServed _ -> {}
                case Message.RequestFailed(String why) -> throw new IOException(why);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /// Runs until the process ends.
    void sendHeartbeats() {
        try {
            while (true) {
                send(new Message.Heartbeat());
                Thread.sleep(HEARTBEAT_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
