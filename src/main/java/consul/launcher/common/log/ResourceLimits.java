package consul.launcher.common.log;

import java.io.FileInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Recognises exceptions that come from a limit of the operating system. Only their messages identify them.
public final class ResourceLimits {

    // The errors that glibc and musl word differently, in that order.
    private static final List<String> EMFILE = List.of("Too many open files", "No file descriptors available");
    private static final List<String> EDQUOT = List.of("Disk quota exceeded", "Quota exceeded");

    private ResourceLimits() {}

    /// What went wrong, in one line: the limit that is reached, or a bug.
    ///
    /// @param activity such as `watching the agent`
    public static String explain(Throwable thrown, String activity) {
        return describe(thrown).orElse("a bug in " + activity + ", please report it: " + StackTrace.of(thrown));
    }

    /// Which limit is reached, and what to do; empty if no limit caused the exception.
    public static Optional<String> describe(Throwable thrown) {
        for (@Nullable Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (EMFILE.stream().anyMatch(message::contains)) {
                return Optional.of(
                        "the limit on open files is reached: raise it ('ulimit -n', or the container's ulimits)");
            }
            // EAGAIN of fork(2), in both forms that the JDK has for it.
            if (message.contains("unable to create native thread")
                    || message.contains("error=11,")
                    || message.contains("error: 11 ")) {
                return Optional.of("the limit on processes and threads is reached: raise it ('ulimit -u', or the"
                        + " container's limit on pids)");
            }
            if (message.contains("No space left on device") || EDQUOT.stream().anyMatch(message::contains)) {
                return Optional.of(
                        "the disk is full, or its quota is used up: free space on it, or mount a larger one");
            }
        }
        // The class loader drops the reason why it couldn't open a jar.
        return thrown instanceof NoClassDefFoundError ? limitOnOpeningAFile() : Optional.empty();
    }

    private static Optional<String> limitOnOpeningAFile() {
        try (var _ = new FileInputStream("/dev/null")) {
            return Optional.empty();
        } catch (IOException e) {
            return describe(e);
        }
    }
}
