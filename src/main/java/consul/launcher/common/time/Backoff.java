package consul.launcher.common.time;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/// The pause of a poll whose request keeps failing. Consul logs each such request, so the pause grows with the time for
/// which the failures have lasted. It has a limit, since their cause may be repaired.
public final class Backoff {

    private static final Duration LIMIT_AFTER_DENIALS = Duration.ofMinutes(5);

    private final double share;
    private final Duration limit;
    private Instant firstFailure = Instant.MAX;
    private Instant end = Instant.MIN;

    private Backoff(double share, Duration limit) {
        this.share = share;
        this.limit = limit;
    }

    /// For a failure that usually passes by itself: pauses half as long as it has lasted.
    public static Backoff afterFailures(Duration limit) {
        return new Backoff(0.5, limit);
    }

    /// For a token that is denied until somebody repairs it: pauses twice as long as that has lasted.
    public static Backoff afterDenials(Duration limit) {
        return new Backoff(2, limit);
    }

    public static Backoff afterDenials() {
        return afterDenials(LIMIT_AFTER_DENIALS);
    }

    public boolean isPaused(Instant now) {
        return now.isBefore(end);
    }

    public void failed(Instant now) {
        firstFailure = Collections.min(List.of(firstFailure, now));
        long pause = (long) (Duration.between(firstFailure, now).toMillis() * share);
        end = now.plusMillis(Math.min(pause, limit.toMillis()));
    }

    public void reset() {
        firstFailure = Instant.MAX;
        end = Instant.MIN;
    }
}
