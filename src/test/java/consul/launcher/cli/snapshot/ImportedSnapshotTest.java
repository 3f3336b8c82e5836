package consul.launcher.cli.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.cli.CommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The snapshot commands, given a file that `consul snapshot save` made.
final class ImportedSnapshotTest {

    @TempDir
    private Path home;

    private final CommandLine line = new CommandLine();

    @ParameterizedTest
    @ValueSource(strings = {"restore", "inspect"})
    void namesConsulsCommandForAFileInTheStore(String command) throws IOException {
        Path file = Files.createFile(home.resolve("backup.snap"));
        line.variables.put("CONSUL_SNAPSHOT_URL", "file://" + home);

        assertRefused(command, "backup.snap", "consul snapshot " + command + " " + file);
    }

    @Test
    void namesConsulsCommandForAPathWithoutAnyStore() throws IOException {
        Path file = Files.createFile(home.resolve("my backup.snap"));

        assertRefused("restore", file.toString(), "consul snapshot restore '" + file + "'");
    }

    @Test
    void saysToFetchAFileThatIsElsewhere() {
        assertRefused("restore", "s3://bucket/backup.snap", "copy it here and run: consul snapshot restore FILE");
    }

    private void assertRefused(String command, String name, String hint) {
        line.variables.put("CONSUL_HTTP_ADDR", "unix://" + home.resolve("nobody.sock"));
        assertEquals(1, line.run(home, "", "snapshot", command, name), line.err::toString);
        assertTrue(line.err.has(hint), line.err::toString);
    }
}
