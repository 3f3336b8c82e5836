package consul.launcher.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A child process that doesn't outlive the launcher.
public final class Child {

    private final Process process;
    private final ParentDeathWatchdog watchdog;
    private final CompletableFuture<Integer> exitCode;

    private Child(Process process, ParentDeathWatchdog watchdog) {
        this.process = process;
        this.watchdog = watchdog;
        this.exitCode = process.onExit().thenApply(ended -> {
            watchdog.dismiss();
            return ended.exitValue();
        });
    }

    /// @param builder the command with its environment and streams; may be used again
    /// @param patience how long the child has to end after the launcher's death
    public static Child start(ProcessBuilder builder, Session session, Duration patience) throws IOException {
        ParentDeathWatchdog watchdog = ParentDeathWatchdog.start(session, patience);
        List<String> command = builder.command();
        try {
            Process process = builder.command(session.command(command)).start();
            watchdog.watch(process);
            return new Child(process, watchdog);
        } catch (IOException | RuntimeException | Error e) {
            watchdog.trigger();
            throw e;
        } finally {
            builder.command(command);
        }
    }

    public Process process() {
        return process;
    }

    /// @param action is called once with the exit code, which is 128+n if signal n ended the child
    void onExit(Consumer<Integer> action) {
        var _ = exitCode.thenAccept(action);
    }

    /// @param signal its name without SIG
    /// @return false if the child lives and the launcher may not signal it
    public boolean send(String signal) {
        boolean sent = switch (signal) {
            case "TERM" -> process.toHandle().destroy();
            case "KILL" -> process.toHandle().destroyForcibly();
            default -> PosixSignal.send(process.pid(), signal);
        };
        return sent || !process.isAlive();
    }

    /// Leaves it to the watchdog to end the child.
    void abandon() {
        watchdog.trigger();
    }
}
