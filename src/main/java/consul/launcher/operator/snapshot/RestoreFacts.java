package consul.launcher.operator.snapshot;

import consul.launcher.config.SnapshotSettings;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.snapshot.NewCluster.Observation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Everything that is known of a new cluster and of the store before a snapshot may be restored. Only observations, no
/// conclusions.
///
/// @param clusterId the id in the cluster's KV; a cluster gets it with its first snapshot
/// @param blankId tells this cluster from others as long as it has no id
/// @param locked whether this launcher holds the cluster's lock
/// @param others the instances that `owner` and `claims` name
/// @param ownData what is in the cluster and isn't in every new one, for people
/// @param snapshots all in the store, the newest first
/// @param damaged those of them that were read and can't be verified
/// @param owner the cluster whose snapshots these are
/// @param claims the clusters that want to restore one of them
record RestoreFacts(
        Instant at,
        SnapshotSettings settings,
        Optional<String> clusterId,
        String blankId,
        boolean locked,
        Observation cluster,
        DescribeInstancesResult others,
        List<String> ownData,
        List<StoredSnapshot> snapshots,
        Set<SnapshotName> damaged,
        Optional<ClusterMarker> owner,
        List<ClusterMarker> claims) {

    /// A cluster that wants to restore a snapshot renews its claim with each attempt, every minute.
    private static final Duration CLAIM_LIFE = Duration.ofHours(1);

    /// Whether none of a cluster's servers can still run it: each was terminated, or is a server of this new cluster.
    boolean isGone(ClusterMarker other) {
        return !other.servers().isEmpty()
                && other.servers().stream()
                        .allMatch(id ->
                                cluster.hasAnswerFrom(id) || others.state(id).equals(Optional.of(State.TERMINATED)));
    }

    boolean isLive(ClusterMarker claim) {
        return claim.at().isAfter(at.minus(CLAIM_LIFE)) && !isGone(claim);
    }
}
