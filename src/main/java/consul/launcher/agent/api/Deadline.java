package consul.launcher.agent.api;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A shared time limit for parallel requests, so that one slow answer doesn't hide the others.
public final class Deadline {

    /// Consul's `limits.https_handshake_timeout`.
    private static final Duration HANDSHAKE_LIMIT = Duration.ofSeconds(5);

    private final Duration limit;
    private final Duration handshakeLimit;
    private final long startNanos = System.nanoTime();

    /// The time limit starts now.
    public Deadline(Duration limit) {
        this(limit, HANDSHAKE_LIMIT);
    }

    Deadline(Duration limit, Duration handshakeLimit) {
        this.limit = limit;
        this.handshakeLimit = handshakeLimit;
    }

    /// The timeout for each request. It is longer than the deadline, so that a slow request isn't mistaken for a failed
    /// one.
    public Duration requestTimeout() {
        return limit.multipliedBy(2);
    }

    /// Starts a request, whose answer [is late][ApiAnswer#isLate] if it hasn't come by the deadline.
    public <T> CompletableFuture<ApiAnswer<T>> ask(Supplier<ApiAnswer<T>> request) {
        return start(() -> repeatIfTooSlow(request), late());
    }

    /// Consul closes a TLS connection if no request arrives within its handshake timeout, and on a busy machine a JVM's
    /// first handshakes take longer. A failure that took that long proves nothing about the agent, so the request
    /// is repeated.
    private <T> ApiAnswer<T> repeatIfTooSlow(Supplier<ApiAnswer<T>> request) {
        while (!hasPassed()) {
            long began = System.nanoTime();
            ApiAnswer<T> answer = request.get();
            boolean wasSlow = System.nanoTime() - began >= handshakeLimit.toNanos();
            if (!(answer instanceof ApiAnswer.Unreachable && wasSlow)) {
                return answer;
            }
        }
        return late();
    }

    private static <T> ApiAnswer<T> late() {
        return new ApiAnswer.Unreachable<>("no answer in time", /* sent= */ true);
    }

    /// Starts any work, whose result is `ifLate` if it hasn't ended by the deadline.
    public <T> CompletableFuture<T> start(Supplier<T> work, T ifLate) {
        return inBackground(work).completeOnTimeout(ifLate, nanosLeft(), TimeUnit.NANOSECONDS);
    }

    public Duration limit() {
        return limit;
    }

    /// Negative after the deadline.
    public Duration left() {
        return Duration.ofNanos(nanosLeft());
    }

    public boolean hasPassed() {
        return nanosLeft() <= 0;
    }

    public boolean isFurtherAwayThan(Duration time) {
        return nanosLeft() > time.toNanos();
    }

    private long nanosLeft() {
        return limit.toNanos() - (System.nanoTime() - startNanos);
    }

    /// Uses a platform thread: with one processor, a virtual thread that loads the AWS SDK would hold up all others.
    public static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, Thread.ofPlatform().daemon()::start);
    }
}
