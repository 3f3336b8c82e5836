package consul.launcher.operator.restore;

import consul.launcher.operator.snapshot.SnapshotPolicy;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoredSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The raft index from which a restored cluster goes on. Pure.
///
/// The index must be higher than any that the lost cluster has reached, which nobody knows. It should be no higher
/// than that needs, since some clients keep it in 32 bits, and it can never be lowered.
final class RestoreIndex {
    /// For a restore into a running cluster, which goes on writing while a person reads the question.
    private static final long MARGIN = 5_000_000;

    /// An index that the store's cluster had reached at a time.
    record Reached(long index, Instant at) {}

    /// The cluster into which a snapshot is restored.
    ///
    /// @param index the last one of its raft log
    /// @param ownsStore whether it is the cluster that took the snapshots
    record Target(long index, boolean ownsStore) {}

    private RestoreIndex() {}

    /// For a restore into a running cluster.
    ///
    /// @param stored see [#inStore]
    static long of(Reached stored, WriteRate rate, Target target, Instant now) {
        if (target.ownsStore() && target.index() >= stored.index()) {
            // No cluster was lost, so there are no unknown writes.
            return target.index() + MARGIN;
        }
        return Math.max(estimate(stored, rate, now), target.index()) + MARGIN;
    }

    /// For a restore before the first election.
    ///
    /// @param stored see [#inStore]
    static long ofLostCluster(Reached stored, WriteRate rate, Instant now) {
        return estimate(stored, rate, now) + rate.burst();
    }

    /// The store can't tell a cluster that was off from one whose snapshots failed, so all the time counts.
    private static long estimate(Reached stored, WriteRate rate, Instant now) {
        long seconds = Math.max(0, Duration.between(stored.at(), now).toSeconds());
        return stored.index() + seconds * rate.perSecond();
    }

    /// The highest index that a store knows, with the time of its latest knowledge. The last restore counts only until
    /// the next snapshot, since it may have been a rehearsal in another cluster.
    ///
    /// @param snapshots those of one datacenter, the newest first
    static Reached inStore(List<StoredSnapshot> snapshots, Optional<Reached> lastRestore, Instant now) {
        long highest =
                snapshots.stream().mapToLong(each -> each.name().index()).max().orElse(0);
        Optional<Instant> newest =
                SnapshotPolicy.newest(snapshots, _ -> true, now).map(SnapshotName::time);
        Instant outdated = newest.orElse(Instant.EPOCH).minus(SnapshotPolicy.CLOCK_SKEW);
        return lastRestore
                .filter(restore -> restore.at().isAfter(outdated))
                .map(restore -> new Reached(Math.max(highest, restore.index()), restore.at()))
                .orElseGet(() -> new Reached(highest, newest.orElse(now)));
    }
}
