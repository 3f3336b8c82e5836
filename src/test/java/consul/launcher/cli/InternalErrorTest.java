package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.host.metadata.IdentityLookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An exception that nothing expects, in the middle of a command.
final class InternalErrorTest {
    private final CommandLine launcher = new CommandLine();

    @TempDir
    private Path home;

    @BeforeEach
    void haveAProcess() throws IOException {
        Path self = Files.createDirectories(home.resolve("proc/self"));
        Files.writeString(self.resolve("status"), Files.readString(Path.of("/proc/self/status")));
    }

    @Test
    void namesTheLaunchersOwnLinesBelowThoseOfTheJdk() {
        launcher.identity = (_, _) -> Optional.<IdentityLookup.Result>empty().orElseThrow();

        assertEquals(70, launcher.run(home, "", "doctor", "agent"));
        launcher.err.assertHas("MetadataExam.run(MetadataExam.java:");
    }

    @Test
    void namesTheLimitOnOpenFilesInMuslsWords() {
        launcher.identity = (_, _) -> {
            throw new UncheckedIOException(new IOException("No file descriptors available"));
        };

        assertEquals(69, launcher.run(home, "", "doctor", "agent"));
        launcher.err.assertHas("the limit on open files");
    }
}
