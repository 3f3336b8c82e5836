package consul.launcher.common.time;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/// The pause of a poll whose request was denied. Consul logs each use of a token that it doesn't know, so the pause
/// grows: it is twice as long as the denials have lasted. It has a limit, since the token may be created later.
public final class DenialBackoff {

    public static final Duration USUAL_LIMIT = Duration.ofMinutes(5);

    private final Duration limit;
    private Instant firstDenial = Instant.MAX;
    private Instant end = Instant.MIN;

    public DenialBackoff(Duration limit) {
        this.limit = limit;
    }

    public boolean isPaused(Instant now) {
        return now.isBefore(end);
    }

    public void denied(Instant now) {
        firstDenial = Collections.min(List.of(firstDenial, now));
        Duration pause = Duration.between(firstDenial, now).multipliedBy(2);
        end = now.plus(Collections.min(List.of(pause, limit)));
    }

    public void reset() {
        firstDenial = Instant.MAX;
        end = Instant.MIN;
    }
}
