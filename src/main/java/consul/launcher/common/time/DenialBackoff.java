package consul.launcher.common.time;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The pause of a poll whose request was denied. Consul logs each use of a token that it doesn't know, so the pause
/// grows: it is twice as long as the denials have lasted. It has a limit, since the token may be created later.
public final class DenialBackoff {

    private static final Duration LONGEST = Duration.ofMinutes(5);

    private @Nullable Instant firstDenial;
    private Instant end = Instant.MIN;

    public boolean isPaused(Instant now) {
        return now.isBefore(end);
    }

    public void denied(Instant now) {
        if (firstDenial == null) {
            firstDenial = now;
        }
        Duration pause = Duration.between(firstDenial, now).multipliedBy(2);
        end = now.plus(Collections.min(List.of(pause, LONGEST)));
    }

    public void reset() {
        firstDenial = null;
        end = Instant.MIN;
    }
}
