package consul.launcher.watch.dispatch;

import consul.launcher.common.json.JsonException;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.protocol.MessageCodec;
import consul.launcher.host.process.Child;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// A running operator. It is killed if it misses a deadline, and if the launcher dies.
final class OperatorProcess {

    private static final String HEARTBEAT = "send a heartbeat";

    /// No shorter than the launcher's own polls, since each request keeps more code in use.
    private static final Duration THRASHING_INTERVAL = Duration.ofSeconds(1);

    /// @param due in the time of `System.nanoTime()`
    private record Deadline(Duration limit, long due) {}

    private final Child child;
    private final BufferedReader from;
    /// Reports no errors: [#receive] notices the operator's end.
    private final PrintStream to;
    private final Duration longestSilence;
    private final Log log;
    private final Map<String, Deadline> deadlines = new ConcurrentHashMap<>();

    private volatile String killedFor = "";
    private volatile boolean hasThrashed;

    private OperatorProcess(Child child, Duration longestSilence, Log log) {
        this.child = child;
        this.from = child.process().inputReader(StandardCharsets.UTF_8);
        this.to = new PrintStream(child.process().getOutputStream(), true, StandardCharsets.UTF_8);
        this.longestSilence = longestSilence;
        this.log = log;
    }

    static OperatorProcess start(OperatorCommand command, Duration longestSilence, Log log) throws IOException {
        List<String> words = new ArrayList<>(command.words());
        if (log.isJson()) {
            words.add(OperatorCommand.LOG_JSON);
        }
        ProcessBuilder builder = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT);
        Child child = Child.start(builder, command.session(), Duration.ZERO);
        OperatorProcess operator = new OperatorProcess(child, longestSilence, log);
        operator.expect(HEARTBEAT, longestSilence);
        operator.startThread("operator-deadlines", operator::enforceDeadlines);
        operator.send(command.assignment());
        return operator;
    }

    /// Starts a thread that this operator depends on. Kills the operator if the thread can't be started.
    void startThread(String name, Runnable work) {
        try {
            Thread.ofPlatform().daemon().name(name).start(work);
        } catch (RuntimeException | Error e) {
            kill();
            throw e;
        }
    }

    void send(Message message) {
        to.println(MessageCodec.write(message));
    }

    /// Waits for the next message; empty once the operator has ended, or has missed a deadline.
    Optional<Message> receive() throws IOException {
        for (String line = from.readLine(); line != null; line = from.readLine()) {
            try {
                Message message = MessageCodec.read(line);
                expect(HEARTBEAT, longestSilence);
                // A message may have waited in the pipe while the launcher was suspended.
                deadlines.forEach(this::enforce);
                return killedFor.isEmpty() ? Optional.of(message) : Optional.empty();
            } catch (JsonException e) {
                // The JVM prints some errors of its own to stdout.
                log.warn("the operator printed: " + line);
            }
        }
        return Optional.empty();
    }

    /// Sets a deadline, which applies until [#fulfilled] is called with the same action.
    ///
    /// @param action completes "it didn't …"
    void expect(String action, Duration limit) {
        deadlines.put(action, new Deadline(limit, System.nanoTime() + limit.toNanos()));
    }

    void fulfilled(String action) {
        deadlines.remove(action);
    }

    /// Tells the operator to end.
    void dismiss() {
        expect("end", longestSilence);
        to.close();
    }

    void kill() {
        child.send("KILL");
    }

    /// Waits for the operator's exit, and describes how it ended.
    String awaitEnd() {
        int exitCode = child.awaitExit();
        return killedFor.isEmpty() ? "ended with exit code " + exitCode : "was killed, since it " + killedFor;
    }

    /// Watches in a thread of its own, since the guard waits for Consul.
    void killWhenThrashing(ThrashingGuard guard) {
        startThread("operator-memory", () -> repeatUntilExit(THRASHING_INTERVAL, () -> killIfThrashing(guard)));
    }

    long pid() {
        return child.process().pid();
    }

    boolean hasThrashed() {
        return hasThrashed;
    }

    private void killIfThrashing(ThrashingGuard guard) {
        if (guard.isThrashing(pid())) {
            hasThrashed = true;
            kill();
        }
    }

    private void enforceDeadlines() {
        repeatUntilExit(Duration.ofSeconds(1), () -> deadlines.forEach(this::enforce));
    }

    private void repeatUntilExit(Duration pause, Runnable check) {
        try {
            while (!child.process().waitFor(pause)) {
                check.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            kill();
        }
    }

    private void enforce(String action, Deadline deadline) {
        if (System.nanoTime() - deadline.due() >= 0) {
            killedFor = "didn't " + action + " within " + deadline.limit().toSeconds() + " s";
            kill();
        }
    }
}
