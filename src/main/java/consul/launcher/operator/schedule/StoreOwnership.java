package consul.launcher.operator.schedule;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.StateClient;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.log.Log;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.restore.AliveServers;
import consul.launcher.operator.restore.ClusterIds;
import consul.launcher.operator.restore.RestoreObstacle;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.snapshot.SnapshotPolicy;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.store.HeldSnapshots;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoreOwner;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Ties a store to one cluster: records the owner in the store, and gives a cluster that has lost its id the id that
/// the store has.
///
/// @param clock the system's, since its times are compared with those of other machines
public record StoreOwnership(ConsulClient agent, SnapshotStore store, InstantSource clock, Log log) {

    /// Prepares the store for this cluster's snapshots, and records which servers the cluster has now.
    ///
    /// @throws SnapshotException if the store is another cluster's
    public void take() throws SnapshotException {
        Optional<StoreOwner> owner = StoreOwner.read(store);
        Optional<String> id = ids().read(StateClient.CLUSTER_ID);
        List<StoreOwner.Server> servers = servers();
        SnapshotPolicy.Ownership ownership = SnapshotPolicy.ownership(id, owner, servers);
        if (ownership == SnapshotPolicy.Ownership.FOREIGN) {
            throw refusal(owner.orElseThrow().marker());
        }
        if (ownership == SnapshotPolicy.Ownership.OWN_UNDER_ANOTHER_ID) {
            takeIdBack(owner.orElseThrow().marker().id());
        }

        StoreOwner current = StoreOwner.of(ids().readOrCreate(StateClient.CLUSTER_ID), clock.instant(), servers);
        if (owner.filter(current::hasSameServersAs).isEmpty()) {
            current.write(store);
        }
    }

    /// Whether the store's snapshots were taken of this very cluster, whatever id that has now.
    boolean namesThisCluster() throws SnapshotException {
        Optional<StoreOwner> owner = StoreOwner.read(store);
        return owner.isPresent() && owner.get().continuesIn(servers());
    }

    /// Changes the cluster's id and not the store's, so that each snapshot in the store contains the id of the store's
    /// marker.
    private void takeIdBack(String id) throws SnapshotException {
        HeldSnapshots.hold(store, clock.instant());
        ids().write(StateClient.CLUSTER_ID, id);
        log.warn("the key " + StateClient.CLUSTER_ID + " was deleted or replaced, as by consul snapshot restore. The"
                + " store names this cluster's servers, so snapshots go on; the earlier ones are kept for "
                + HeldSnapshots.TIME.toDays() + " days");
    }

    /// The servers of the raft configuration that are alive. Gossip may also show servers of another cluster.
    private List<StoreOwner.Server> servers() throws SnapshotException {
        List<String> peers = ConsulAnswers.value(agent.peers(), "for its servers");
        AliveServers alive = new AliveServers(new ConsulAgents(agent, agent::at));
        return alive.find(server -> peers.contains(server.raftAddress()));
    }

    private ClusterIds ids() {
        return new ClusterIds(new StateClient(agent));
    }

    private static SnapshotException refusal(ClusterMarker owner) {
        return new SnapshotException("no snapshot is taken, since the store has those of another cluster, with the"
                + " servers " + String.join(", ", new TreeSet<>(owner.servers()))
                + ": to keep this cluster's data, give"
                + " it a CONSUL_SNAPSHOT_URL of its own. Only if that cluster is lost, and this one is to replace it, "
                + RestoreObstacle.RESTORE_LATEST);
    }
}
