package consul.launcher.testkit;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// A lookup at an agent's DNS port or at a resolver: one query for an A record by UDP, without a retry (RFC 1035,
/// section 4.1).
public final class Dns {

    /// Id 1, recursion desired, one question.
    private static final byte[] HEADER = {0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0};

    /// The end of the name, type A, class IN.
    private static final byte[] TYPE_A = {0, 0, 1, 0, 1};

    /// The bytes of an answer's compressed name, type, class, lifetime and length.
    private static final int ANSWER_HEAD = 12;

    private static final int RESPONSE_CODE_AT = 3;
    private static final int ANSWER_COUNT_AT = 6;
    private static final int NO_SUCH_NAME = 3;
    private static final int TIMEOUT_MILLIS = 2000;

    private Dns() {}

    /// The first address of a service; empty if it has no healthy instance.
    ///
    /// @throws IOException if the agent doesn't answer in time, or with an error
    public static Optional<String> resolve(String service, LocalAgent agent) throws IOException {
        return resolve(
                service,
                new InetSocketAddress(InetAddress.ofLiteral(agent.spec().address()), 8600));
    }

    /// As above, at any name server.
    public static Optional<String> resolve(String service, InetSocketAddress server) throws IOException {
        ByteBuffer message = ByteBuffer.allocate(512).put(HEADER);
        for (String label : (service + ".service.consul").split("\\.")) {
            message.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        message.put(TYPE_A);
        exchange(message.array(), message.position(), server);
        int code = message.get(RESPONSE_CODE_AT) & 0x0f;
        if (code != 0 && code != NO_SUCH_NAME) {
            throw new IOException("response code " + code);
        }
        if (message.getShort(ANSWER_COUNT_AT) == 0) {
            return Optional.empty();
        }
        // The first answer follows the question, and ends with its address.
        byte[] address = new byte[4];
        message.get(message.position() + ANSWER_HEAD, address);
        return Optional.of(InetAddress.getByAddress(address).getHostAddress());
    }

    /// The response takes the query's place in the buffer.
    private static void exchange(byte[] buffer, int length, InetSocketAddress server) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(server);
            socket.send(new DatagramPacket(buffer, length));
            socket.receive(new DatagramPacket(buffer, buffer.length));
        }
    }
}
