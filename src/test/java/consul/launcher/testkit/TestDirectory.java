package consul.launcher.testkit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;

/// Ends a test's last processes before its directory is deleted. `junit-platform.properties` applies this to every
/// `@TempDir`.
///
/// A killed process leaves its children, which may still write. They are no descendants of this JVM any more, so they
/// are known by the directory, which only their test has.
public final class TestDirectory implements TempDirDeletionStrategy {

    @Override
    public DeletionResult delete(Path directory, AnnotatedElementContext element, ExtensionContext context)
            throws IOException {
        endProcessesOf(directory);
        return Standard.INSTANCE.delete(directory, element, context);
    }

    /// Kills the processes that work in a test's own directory or have it in an argument, and waits for their end.
    public static void endProcessesOf(Path directory) {
        // A process may start another before it is killed.
        Eventually.until("the end of the processes of " + directory, () -> {
            List<ProcessHandle> left = ProcessHandle.allProcesses()
                    .filter(process -> uses(process, directory))
                    .toList();
            Running.kill(left);
            return left.isEmpty();
        });
    }

    private static boolean uses(ProcessHandle process, Path directory) {
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        try {
            return Files.readSymbolicLink(proc.resolve("cwd")).startsWith(directory)
                    || Files.readString(proc.resolve("cmdline"), StandardCharsets.ISO_8859_1)
                            .contains(directory.toString());
        } catch (IOException e) {
            // It has ended, or is another user's.
            return false;
        }
    }
}
