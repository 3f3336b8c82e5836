package consul.launcher.testkit;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.function.Executable;

/// Runs code on a stack of the launcher's size, and fails if it throws or hangs.
public final class SmallStack {

    /// `-Xss` of jvm.options.
    private static final int BYTES = 512 * 1024;

    private static final int HANG_SECONDS = 60;

    private SmallStack() {}

    public static void run(Executable code) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform().daemon().stackSize(BYTES).start(() -> {
            try {
                code.execute();
                done.complete(true);
            } catch (Throwable e) {
                done.completeExceptionally(e);
            }
        });
        try {
            done.get(HANG_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError(e.getMessage(), e);
        } catch (TimeoutException e) {
            e.setStackTrace(thread.getStackTrace());
            throw new AssertionError("it doesn't end", e);
        }
    }
}
