package consul.launcher.operator.restore;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.cluster.ClusterFacts;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoredSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What is known of a new cluster and of the store before a restore.
///
/// @param at by the system's clock, like the times in the store
/// @param hasTag whether a tag for the servers' instances is configured
/// @param scope see [StoreOwner#scopeOf]
/// @param cluster a poll in which the local agent has answered, and in which EC2 was also asked for the instances that
///     the store names
record RestoreFacts(
        Instant at,
        SnapshotSettings settings,
        boolean hasTag,
        Set<String> scope,
        ClusterFacts cluster,
        Content content,
        Store store) {

    /// What the new cluster's replicated state holds.
    ///
    /// @param id empty until it is decided whether a snapshot is restored into the cluster
    /// @param newClusterId distinguishes this cluster from others until then
    /// @param locked whether this operator holds the lock for the restore
    /// @param ownData what a restore would overwrite, in words for the user
    /// @param neverReady whether this server has never been ready since its first start
    record Content(
            Optional<String> id, String newClusterId, boolean locked, List<String> ownData, boolean neverReady) {}

    /// What the store holds.
    ///
    /// @param snapshots the newest first; at least one
    /// @param damaged those that were read and can't be verified
    /// @param owner the cluster whose snapshots these are
    /// @param claims the clusters that want to restore one of them
    record Store(
            List<StoredSnapshot> snapshots,
            Set<SnapshotName> damaged,
            Optional<StoreOwner> owner,
            List<ClusterMarker> claims) {

        SnapshotName newest() {
            return snapshots.getFirst().name();
        }

        /// The servers of the owner and of all claims.
        Set<String> namedServers() {
            Set<String> named = new HashSet<>();
            owner.ifPresent(cluster -> named.addAll(cluster.marker().servers()));
            claims.forEach(marker -> named.addAll(marker.servers()));
            return named;
        }
    }

    boolean isAutomatic() {
        return settings.restore() == RecoveryMode.AUTO;
    }

    /// The data of a cluster that has been ready is never overwritten, even if its id is deleted.
    boolean mayOverwrite() {
        return isAutomatic() && settings.overwrite() && content.neverReady();
    }

    AgentReport self() {
        return cluster.own().self().toOptional().orElseThrow();
    }

    /// The answers of all agents, the local agent's included.
    List<AgentReport> reports() {
        List<AgentReport> reports = new ArrayList<>(cluster.answers());
        reports.add(self());
        return reports;
    }

    /// The answers of the servers that hold raft state.
    List<AgentReport> serversWithData() {
        return reports().stream().filter(report -> !report.raft().hasNoData()).toList();
    }

    /// The instances on which an agent has answered. Node names are left out, since other clusters may use the same.
    Set<String> answeringInstances() {
        return reports().stream()
                .map(AgentReport::name)
                .filter(InstanceId::isOne)
                .collect(Collectors.toSet());
    }

    /// Empty if EC2 didn't answer.
    Set<String> terminatedInstances() {
        return cluster.ec2().byId().instancesOrNone().stream()
                .filter(instance -> instance.state() == Ec2Instance.State.TERMINATED)
                .map(Ec2Instance::id)
                .collect(Collectors.toSet());
    }

    /// The servers that haven't answered: the node names of those alive in gossip, and the ids of those in the raft
    /// configuration.
    List<String> silentServers() {
        Set<String> names = new HashSet<>();
        for (Member server : cluster.own().servers()) {
            if (server.isLiveServer()) {
                names.add(server.name());
            }
        }
        reports().forEach(report -> names.remove(report.agent().nodeName()));

        Set<String> raftIds = new HashSet<>(self().serverIds());
        serversWithData().forEach(report -> raftIds.remove(report.raftId()));
        return Stream.concat(names.stream(), raftIds.stream()).toList();
    }
}
