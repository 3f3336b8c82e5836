package consul.launcher.testkit;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Waits for a condition instead of for a time: returns as soon as it holds, fails with what was waited for.
public final class Eventually {

    /// How long is waited at most, where nothing else is said: far beyond what any process needs, so that a slow
    /// machine fails no test.
    public static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

    /// A condition that starts processes takes a fourth of the time, so that what is waited for gets the rest.
    private static final int PAUSES = 3;

    /// The longest pause. A try can be slow without being work: Consul holds a request for 7 s while it has no
    /// leader. What comes true in a pause is seen only after it, which a drill would count as Consul's time.
    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private Eventually() {}

    /// Waits until the condition is true. A condition that throws is not true yet; its last failure is the cause.
    ///
    /// @param what what is waited for, as the end of "waited 10 s for …"
    /// @param within how long at most
    /// @throws AssertionError if it doesn't come true in time
    public static void until(String what, Duration within, Callable<Boolean> condition) {
        value(() -> what, within, () -> condition.call() ? Optional.of(true) : Optional.empty());
    }

    public static void until(String what, Callable<Boolean> condition) {
        until(what, PATIENCE, condition);
    }

    /// As above, with a description that is made when the wait has failed.
    public static void until(Supplier<String> what, Callable<Boolean> condition) {
        value(what, () -> condition.call() ? Optional.of(true) : Optional.empty());
    }

    public static <T> T value(Supplier<String> what, Callable<Optional<T>> source) {
        return value(what, PATIENCE, source);
    }

    /// Waits until there is a value, and returns it.
    ///
    /// @param what is asked only when the wait failed, so that it can tell how far things were
    public static <T> T value(Supplier<String> what, Duration within, Callable<Optional<T>> source) {
        long start = System.nanoTime();
        while (true) {
            long asked = System.nanoTime();
            Throwable failure = null;
            try {
                Optional<T> value = source.call();
                if (value.isPresent()) {
                    return value.get();
                }
            } catch (Exception | AssertionError e) {
                failure = e;
            }
            if (System.nanoTime() - start > within.toNanos()) {
                throw new AssertionError("waited " + within.toMillis() + " ms for " + what.get(), failure);
            }
            long tryNanos = System.nanoTime() - asked;
            LockSupport.parkNanos(Math.clamp(PAUSES * tryNanos, POLL_NANOS, MAX_PAUSE_NANOS));
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("interrupted while waiting for " + what.get());
            }
        }
    }
}
