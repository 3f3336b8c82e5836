package consul.launcher.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// No test ends before its processes have. That can only be seen after the test, so [#allHaveEnded] asserts it.
final class TestDirectoryProcessIT {

    private static final List<ProcessHandle> ORPHANS = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterAll
    static void allHaveEnded() {
        List<ProcessHandle> left =
                ORPHANS.stream().filter(Predicate.not(Running::isGone)).toList();
        Running.kill(left);
        assertEquals(List.of(), left);
    }

    @Test
    void endsAnOrphanThatWorksInTheDirectory() {
        leaveOrphan(
                Command.of("sh", "-c", "sleep 600 >/dev/null 2>&1 & echo $!").in(directory));
    }

    @Test
    void endsAnOrphanThatHasTheDirectoryInAnArgument() {
        leaveOrphan(Command.of("sh", "-c", "tail -F \"$0/log\" >/dev/null 2>&1 & echo $!", directory));
    }

    @Test
    void leavesTheProcessOfAnotherDirectoryAlone(@TempDir Path other) {
        try (Running process = Command.of("sleep", "600").in(other).start()) {
            TestDirectory.endProcessesOf(directory);

            assertTrue(process.isAlive());
        }
    }

    private static void leaveOrphan(Command parent) {
        long pid = Long.parseLong(parent.run().exits(0).stdout().strip());
        ORPHANS.add(ProcessHandle.of(pid).orElseThrow());
    }
}
