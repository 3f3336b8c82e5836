package consul.launcher.operator.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.store.HeldSnapshots;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoredSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SnapshotPolicyTest {

    private static final Instant NOW = Instant.parse("2026-12-17T12:00:00Z");

    @ParameterizedTest
    @CsvSource({"dc1, 59, false", "dc1, 60, true", "dc2, 1, true", "dc1, -2, true"})
    void savesOnceAnInterval(String datacenter, int ageMinutes, boolean isDue) {
        List<StoredSnapshot> snapshots = List.of(snapshot(datacenter, Duration.ofMinutes(ageMinutes)));

        assertEquals(
                isDue,
                SnapshotPolicy.current(snapshots, "dc1", NOW, Duration.ofHours(1))
                        .isEmpty());
    }

    /// This cluster takes a snapshot each minute.
    @ParameterizedTest
    @CsvSource({"PT1H, PT119M, false", "PT1H, PT2H, true", ", PT1M, false", ", PT2M, true"})
    void judgesAStoresQuietByItsOwnersInterval(@Nullable Duration interval, Duration age, boolean isQuiet) {
        var owner = new StoreOwner(
                new ClusterMarker("owner", NOW, Set.of()), Set.of(), Set.of(), Set.of(), Optional.ofNullable(interval));
        var own = new SnapshotSettings(Optional.empty(), Duration.ofMinutes(1), 30, RecoveryMode.AUTO);

        assertEquals(isQuiet, SnapshotPolicy.isQuiet(Optional.of(owner), NOW.minus(age), own, NOW));
        assertEquals(
                isQuiet,
                SnapshotPolicy.quietFrom(Optional.of(owner), NOW.minus(age), own)
                        .equals(NOW));
    }

    /// The state was replaced 8 days and 6 days ago.
    @ParameterizedTest
    @CsvSource({"9, false", "7, true", "5, false"})
    void holdsASnapshotForAWeekFromTheFirstReplacementAfterIt(int ageDays, boolean isHeld) {
        HeldSnapshots held = new HeldSnapshots(List.of(NOW.minus(Duration.ofDays(8)), NOW.minus(Duration.ofDays(6))));
        StoredSnapshot snapshot = snapshot("dc1", Duration.ofDays(ageDays));

        assertEquals(isHeld, held.holds(snapshot.name(), NOW));
    }

    private static StoredSnapshot snapshot(String datacenter, Duration age) {
        return new StoredSnapshot(new SnapshotName(NOW.minus(age), datacenter, 1000, "1.8.7", "0123456789abcdef"), 100);
    }
}
