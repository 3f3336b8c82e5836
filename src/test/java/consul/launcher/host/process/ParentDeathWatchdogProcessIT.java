package consul.launcher.host.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What becomes of a child whose launcher dies. The launcher is this test, which closes the watchdog's pipe.
@Needs("python3")
final class ParentDeathWatchdogProcessIT {

    private static final long SELF = ProcessHandle.current().pid();

    /// Resets the signals, since a build in the background ignores some.
    private static final List<String> COMMAND =
            List.of("env", "--default-signal", "sh", "-c", "echo ready; exec sleep 600");

    /// A launcher in the midst of its death: its first thread has ended, and it is still the parent of the command that
    /// it is given. It puts its process id in the place of `-1`.
    private static final String DYING_LAUNCHER = """
            import ctypes, os, pathlib, subprocess, sys, threading, time
            def start():
                while ") Z " not in pathlib.Path("/proc/self/stat").read_text():
                    time.sleep(0.01)
                command = [str(os.getpid()) if word == "-1" else word for word in sys.argv[1:]]
                os._exit(subprocess.call(command))
            threading.Thread(target=start).start()
            ctypes.CDLL(None).pthread_exit(None)
            """;

    private ParentDeathWatchdog watchdog;
    private ProcessHandle shell;

    @BeforeEach
    void start() throws IOException {
        watchdog = ParentDeathWatchdog.start(Session.OWN, Duration.ofSeconds(1));
        shell = watchdog.process();
    }

    @AfterEach
    void dismiss() {
        watchdog.dismiss();
    }

    @Test
    void endsAChildWhoseLauncherDiedBeforeItKnewTheProcessId() {
        try (Running child = startUnder(watchdog)) {
            watchdog.trigger();

            child.await().exits(143);
        }
    }

    /// An orphan has another parent, even while its launcher is still a zombie.
    @Test
    void startsNothingForALauncherThatIsGone() {
        Running.Finished child =
                Command.of(watchdog.guarded(List.of("echo", "ran"), SELF + 1)).run();

        assertEquals("", child.exits(143).stdout());
    }

    /// The kernel closes the watchdog's pipe before it gives the child another parent.
    @Test
    void startsNothingForALauncherThatIsDying() {
        List<String> command = new ArrayList<>(List.of("python3", "-c", DYING_LAUNCHER));
        command.addAll(watchdog.guarded(List.of("echo", "ran"), -1));

        Running.Finished child = Command.of(command).run();

        assertEquals(new Running.Finished(143, "", ""), child);
    }

    @Test
    void startsTheCommandThoughThePipeCannotBeOpened() {
        watchdog.dismiss();
        Eventually.until("the watchdog's end", () -> !shell.isAlive());

        Running.Finished child =
                Command.of(watchdog.guarded(List.of("echo", "ran"), SELF)).run();

        assertEquals(new Running.Finished(0, "ran\n", ""), child);
    }

    @Test
    void letsTheChildLiveWhenDismissed() {
        try (Running child = startUnder(watchdog)) {
            watchdog.dismiss();

            Eventually.until("the watchdog's end", () -> !shell.isAlive());
            assertTrue(child.isAlive());
        }
    }

    @Test
    void isReplacedIfASignalEndsIt() throws IOException {
        Process child = new ProcessBuilder("sleep", "600").start();
        try {
            watchdog.watch(child);

            shell.destroyForcibly();
            Eventually.until("a new watchdog", () -> !watchdog.process().equals(shell));
            watchdog.trigger();

            Eventually.until("the child's end", () -> !child.isAlive());
        } finally {
            child.destroyForcibly();
        }
    }

    @Test
    void keepsTwoWatchdogsApart() throws IOException {
        ParentDeathWatchdog other = ParentDeathWatchdog.start(Session.SHARED, Duration.ofSeconds(1));
        try (Running first = startUnder(watchdog);
                Running second = startUnder(other)) {
            watchdog.trigger();

            first.await().exits(143);
            assertTrue(second.isAlive());
        } finally {
            other.dismiss();
        }
    }

    @Test
    void changesNoDescriptorVariableOrArgumentOfTheCommand() {
        List<String> plain = List.of("sh", "-c", "env | sort; ls /proc/self/fd; echo \"$0 $*\"", "a", "b c", "");
        Map<String, String> variables =
                Map.of("PATH", System.getenv("PATH"), "parent", "mine", "other", "mine", "pages", "mine");

        assertEquals(
                Command.of(plain).without("").with(variables).run(),
                Command.of(watchdog.guarded(plain, SELF))
                        .without("")
                        .with(variables)
                        .run());
    }

    private static Running startUnder(ParentDeathWatchdog watchdog) {
        Running child = Command.of(watchdog.guarded(COMMAND, SELF)).start();
        Eventually.until(child::toString, () -> child.stdoutSoFar().equals("ready\n"));
        return child;
    }
}
