package consul.launcher.operator.restore;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;

/// How often a server reads the [RestoreNote]s: at each poll while they change, and ever more rarely once they don't.
final class RestorePace {

    /// The other servers usually answer a move within this time.
    private static final Duration MOMENTUM = Duration.ofSeconds(10);

    /// The pause between two reads is this part of the time since the notes last changed.
    private static final int PAUSE_DIVISOR = 20;

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(20);

    private final InstantSource clock;

    private Instant lastChange;
    private Instant nextRead = Instant.MIN;

    RestorePace(InstantSource clock) {
        this.clock = clock;
        this.lastChange = clock.instant();
    }

    void notesChanged() {
        lastChange = clock.instant();
    }

    void beginPause() {
        Duration pause = unchangedFor().dividedBy(PAUSE_DIVISOR);
        nextRead = clock.instant().plus(Collections.min(List.of(pause, LONGEST_PAUSE)));
    }

    boolean isReadDue() {
        return !clock.instant().isBefore(nextRead);
    }

    boolean hasMomentum() {
        return unchangedFor().compareTo(MOMENTUM) < 0;
    }

    Duration unchangedFor() {
        return Duration.between(lastChange, clock.instant());
    }
}
