package consul.launcher.operator.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScratchDirectoryProcessIT {

    @TempDir
    private Path temporary;

    /// An operator in the middle of a round.
    static final class Round {
        public static void main(String[] arguments) throws Exception {
            try (ScratchDirectory scratch = ScratchDirectory.create(new Environment(Map.of("TMPDIR", arguments[0])))) {
                ScratchDirectory.temporaryFile(scratch.path());
                System.out.println(scratch.newFile());
                Thread.currentThread().join();
            }
        }
    }

    private void deleteAbandoned() {
        ScratchDirectory.deleteAbandoned(new Environment(Map.of("TMPDIR", temporary.toString())));
    }

    @Test
    void deletesTheFilesOfAKilledOperatorAndNoneThatAreInUse() throws IOException {
        Path ofManualSave = ScratchDirectory.temporaryFile(temporary);
        try (Running round = Command.java(Round.class, temporary).start()) {
            Eventually.until(
                    () -> "a file of " + round, () -> round.stdoutSoFar().contains(".snap"));
            deleteAbandoned();
            assertTrue(Files.exists(Path.of(round.stdoutSoFar().strip())));

            round.signal("KILL");
            round.await();
        }

        deleteAbandoned();

        try (Stream<Path> left = Files.list(temporary)) {
            assertEquals(List.of(ofManualSave), left.toList());
        }
    }

    @Test
    void followsNoLink(@TempDir Path elsewhere) throws IOException {
        Path file = Files.createFile(elsewhere.resolve("consul-launcher.lock"));
        Files.createSymbolicLink(temporary.resolve("consul-launcher-operator-1"), elsewhere);

        deleteAbandoned();

        assertTrue(Files.exists(file));
    }
}
