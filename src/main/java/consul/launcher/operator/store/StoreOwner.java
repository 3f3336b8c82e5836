package consul.launcher.operator.store;

import consul.launcher.agent.servers.Quorum;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.archive.SnapshotException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The cluster whose snapshots are in a store: the file `cluster`. Its first line is the [ClusterMarker]. The second
/// line has the same form, with raft ids as servers; earlier releases neither read nor write that line.
///
/// @param raftIds of the cluster's servers. They distinguish the cluster from a later one on the same instances
public record StoreOwner(ClusterMarker marker, Set<String> raftIds) {

    /// A server of this cluster that is alive.
    ///
    /// @param instance its node name if its instance isn't known
    /// @param emptySince when its raft directory was empty, if the server reports that
    public record Server(String raftId, String instance, Optional<Instant> emptySince) {}

    public static StoreOwner of(String id, Instant at, List<Server> servers) {
        Set<String> instances = servers.stream().map(Server::instance).collect(Collectors.toSet());
        Set<String> raftIds = servers.stream().map(Server::raftId).collect(Collectors.toSet());
        return new StoreOwner(new ClusterMarker(id, at, instances), raftIds);
    }

    public static Optional<StoreOwner> read(SnapshotStore store) throws SnapshotException {
        List<ClusterMarker> lines = ClusterMarker.read(store, ClusterMarker.OWNER);
        if (lines.isEmpty()) {
            return Optional.empty();
        }
        Set<String> raftIds = lines.size() > 1 ? lines.get(1).servers() : Set.of();
        return Optional.of(new StoreOwner(lines.getFirst(), raftIds));
    }

    public void write(SnapshotStore store) throws SnapshotException {
        ClusterMarker secondLine = new ClusterMarker(marker.id(), marker.at(), raftIds);
        store.writeText(ClusterMarker.OWNER, ClusterMarker.text(List.of(marker, secondLine)));
    }

    public boolean hasSameServersAs(StoreOwner other) {
        return raftIds.equals(other.raftIds) && marker.servers().equals(other.marker.servers());
    }

    /// Whether most of the owner's servers are among these, with the raft state that they had. That holds for at most
    /// one cluster.
    public boolean continuesIn(List<Server> servers) {
        int named = raftIds.isEmpty() ? marker.servers().size() : raftIds.size();
        long remaining = servers.stream()
                .filter(this::names)
                .filter(this::hasKeptItsState)
                .count();
        return Quorum.isReached(remaining, named);
    }

    /// A node name doesn't count, since other clusters may use the same.
    private boolean names(Server server) {
        if (raftIds.isEmpty()) {
            return InstanceId.isOne(server.instance()) && marker.servers().contains(server.instance());
        }
        return raftIds.contains(server.raftId());
    }

    private boolean hasKeptItsState(Server server) {
        return server.emptySince().filter(marker.at()::isBefore).isEmpty();
    }
}
