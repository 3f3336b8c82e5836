package consul.launcher.common.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The texts are those of JDK 25, glibc and musl.
final class ResourceLimitsTest {

    /// The device that is always full.
    private static final Path FULL = Path.of("/dev/full");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/proc/self/fd: Too many open files",
                "/proc/self/fd: No file descriptors available",
                "Cannot run program \"setsid\": Bad file descriptor, error: 24 (Too many open files) ",
            })
    void namesTheLimitOnOpenFiles(String message) {
        assertTold("the limit on open files ", new ExceptionInInitializerError(new IOException(message)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "unable to create native thread: possibly out of memory or process/resource limits reached",
                "Cannot run program \"setsid\": error=11, Resource temporarily unavailable",
                "Cannot run program \"setsid\": Exec failed, error: 11 (Resource temporarily unavailable) ",
            })
    void namesTheLimitOnProcesses(String message) {
        assertTold("the limit on processes and threads ", new OutOfMemoryError(message));
    }

    @Test
    void namesAFullDisk() {
        assertTold("the disk is full", assertThrows(IOException.class, () -> Files.write(FULL, new byte[1])));
        assertTold("the disk is full", new FileSystemException("/consul/config", null, "Disk quota exceeded"));
        assertTold("the disk is full", new FileSystemException("/consul/config", null, "Quota exceeded"));
    }

    @Test
    void takesNothingElseForALimit() {
        assertEquals(Optional.empty(), ResourceLimits.describe(new OutOfMemoryError("Java heap space")));
    }

    private static void assertTold(String start, Throwable thrown) {
        String told = ResourceLimits.describe(thrown).orElse("nothing");
        assertTrue(told.startsWith(start), told);
    }
}
