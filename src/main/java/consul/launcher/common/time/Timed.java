package consul.launcher.common.time;

import java.time.Duration;
import java.time.Instant;

/// A state, and since when it has held.
public record Timed<T>(T state, Instant since) {

    /// Keeps the time if the state is the same.
    public Timed<T> update(T current, Instant now) {
        return current.equals(state) ? this : new Timed<>(current, now);
    }

    public boolean hasLasted(Duration duration, Instant now) {
        return !now.isBefore(since.plus(duration));
    }
}
