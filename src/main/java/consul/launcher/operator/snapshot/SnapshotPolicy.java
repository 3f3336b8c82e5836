package consul.launcher.operator.snapshot;

import consul.launcher.operator.task.Decision;
import consul.launcher.operator.task.Obstacle;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Decides whether a snapshot is taken. Pure.
final class SnapshotPolicy {

    /// @param snapshots all in the store, the newest first
    /// @param clusterId empty if the cluster has none yet
    /// @param owner the cluster whose snapshots are in the store
    record Facts(
            Instant at,
            String datacenter,
            List<StoredSnapshot> snapshots,
            Optional<String> clusterId,
            Optional<ClusterMarker> owner) {

        /// The newest snapshot of this datacenter.
        Optional<SnapshotName> newest() {
            return snapshots.stream()
                    .map(StoredSnapshot::name)
                    .filter(name -> name.datacenter().equals(datacenter))
                    .findFirst();
        }
    }

    record Save() {}

    /// The store belongs to another cluster, whose snapshots would expire.
    record ForeignStore() implements Obstacle {

        @Override
        public String what() {
            return "the store has those of another cluster, with the servers {}";
        }

        @Override
        public String nextStep() {
            return "give each cluster a CONSUL_SNAPSHOT_URL of its own, or go back to the state of that one with"
                    + " consul-launcher snapshot restore latest";
        }
    }

    private SnapshotPolicy() {}

    static Decision<Save> scheduled(Facts facts, Duration interval) {
        Optional<SnapshotName> newest = facts.newest();
        if (newest.isPresent()) {
            Instant due = newest.get().time().plus(interval);
            if (facts.at().isBefore(due)) {
                return new Decision.Wait<>(due, "no snapshot is due", "");
            }
        }
        return onDemand(facts.clusterId(), facts.owner());
    }

    /// For a snapshot that is wanted now, however young the newest one is.
    static Decision<Save> onDemand(Optional<String> clusterId, Optional<ClusterMarker> owner) {
        if (owner.isEmpty() || clusterId.equals(Optional.of(owner.get().id()))) {
            return new Decision.Do<>(new Save());
        }
        return new Decision.Blocked<>(
                new ForeignStore(), List.copyOf(owner.get().servers()), "");
    }
}
