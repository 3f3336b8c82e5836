package consul.launcher.operator.snapshot;

import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoredSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Decides whether a snapshot is taken. Pure.
public final class SnapshotPolicy {

    /// How far the clock of the server that took a snapshot may be ahead.
    public static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    private SnapshotPolicy() {}

    /// Whether a store's cluster has missed two snapshots. Its own interval counts, if the store records that.
    ///
    /// @param newest the time of the store's newest snapshot
    public static boolean isQuiet(Optional<StoreOwner> owner, Instant newest, SnapshotSettings own, Instant now) {
        return !now.isBefore(quietFrom(owner, newest, own));
    }

    /// When the store [is quiet](#isQuiet), unless it gets another snapshot.
    public static Instant quietFrom(Optional<StoreOwner> owner, Instant newest, SnapshotSettings own) {
        Duration interval = owner.flatMap(StoreOwner::interval).orElse(own.interval());
        return newest.plus(interval.multipliedBy(2));
    }

    /// The datacenter's newest snapshot, unless the next one is due.
    ///
    /// @param snapshots all in the store, the newest first
    public static Optional<SnapshotName> current(
            List<StoredSnapshot> snapshots, String datacenter, Instant now, Duration interval) {
        return newest(snapshots, datacenter::equals, now)
                .filter(newest -> now.isBefore(newest.time().plus(interval)));
    }

    /// A datacenter's newest snapshot. One that is dated in the future doesn't count.
    ///
    /// @param snapshots all in the store, the newest first
    public static Optional<SnapshotName> newest(
            List<StoredSnapshot> snapshots, Predicate<String> datacenter, Instant now) {
        return snapshots.stream()
                .map(StoredSnapshot::name)
                .filter(name -> datacenter.test(name.datacenter()))
                .filter(name -> name.time().isBefore(now.plus(CLOCK_SKEW)))
                .findFirst();
    }
}
