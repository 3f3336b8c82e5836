package consul.launcher.process;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/// Ends a child if the launcher is killed.
///
/// The watchdog is a shell whose standard input is a pipe from the launcher. The kernel closes that pipe however the
/// launcher ends. The kernel's parent-death signal can't be used: it is cleared when the child changes its user.
final class ParentDeathWatchdog {

    /// Reads the child's process id, then waits for a second line. Its argument is the seconds from TERM to KILL.
    private static final String SCRIPT = """
            trap '' TERM INT HUP QUIT USR1 USR2
            read -r child || exit 0
            read -r dismissed && exit 0
            kill -TERM "$child" || exit 0
            left=$1
            while [ "$left" -gt 0 ] && kill -0 "$child"; do
                sleep 1
                left=$((left - 1))
            done
            kill -KILL "$child"
            """;

    /// Reports no errors: a watchdog that somebody has killed needs no message.
    private final PrintStream pipe;

    private ParentDeathWatchdog(Process shell) {
        this.pipe = new PrintStream(shell.getOutputStream(), true, StandardCharsets.US_ASCII);
    }

    /// @param patience how long the child has to end after TERM
    static ParentDeathWatchdog start(Session session, Duration patience) throws IOException {
        List<String> command = List.of("/bin/sh", "-c", SCRIPT, "consul-guard", Long.toString(patience.toSeconds()));
        Process shell = new ProcessBuilder(session.command(command))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return new ParentDeathWatchdog(shell);
    }

    void watch(Process child) {
        pipe.println(child.pid());
    }

    /// Ends the watchdog without a signal to the child.
    void dismiss() {
        pipe.println("dismissed");
        pipe.close();
    }

    /// Closes the pipe, as the launcher's death would.
    void trigger() {
        pipe.close();
    }
}
