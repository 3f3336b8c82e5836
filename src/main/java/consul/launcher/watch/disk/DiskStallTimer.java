package consul.launcher.watch.disk;

import consul.launcher.host.process.DiskWait;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Measures for how long a disk has stalled: a thread of Consul stays in one wait, and the disk completes no write.
/// The wait alone isn't enough, since on a slow disk a sync waits for all that others have written before it.
final class DiskStallTimer {

    /// The most that one sample adds. Samples are further apart only if the launcher didn't run, as in a paused
    /// container, whose frozen threads look like those that wait for a disk.
    private static final Duration LONGEST_STEP = Duration.ofSeconds(5);

    private Map<DiskWait, Duration> lengths = Map.of();
    private long lastWritten;
    private Instant lastSample = Instant.EPOCH;

    /// Returns the length of the stall; zero if there is none, or it has just begun.
    ///
    /// @param written a counter of the disk's completed writes
    Duration sample(Set<DiskWait> waits, long written, Instant now) {
        Duration step = Collections.min(List.of(Duration.between(lastSample, now), LONGEST_STEP));
        Map<DiskWait, Duration> before = written == lastWritten ? lengths : Map.of();
        lengths = new HashMap<>();
        for (DiskWait wait : waits) {
            Duration length = before.get(wait);
            lengths.put(wait, length == null ? Duration.ZERO : length.plus(step));
        }
        lastWritten = written;
        lastSample = now;
        return lengths.values().stream().max(Duration::compareTo).orElse(Duration.ZERO);
    }

    boolean hasWaits() {
        return !lengths.isEmpty();
    }
}
