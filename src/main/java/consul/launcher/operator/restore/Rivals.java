package consul.launcher.operator.restore;

import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoreOwner.Server;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Finds the servers of other new clusters that could restore the same snapshots by themselves. Pure.
///
/// Each cluster writes its notes before it reads the others', so the later of two sees the earlier. Nobody deletes the
/// note of a server that was pointed at this store by mistake, so a note alone makes no rival.
///
/// @param own the notes of this cluster
/// @param owner the cluster whose snapshots these are
record Rivals(List<RestoreNote> own, Optional<StoreOwner> owner, Predicate<Server> isLost) {

    /// The rivals' instances.
    List<String> among(List<RestoreNote> ofOtherClusters) {
        return ofOtherClusters.stream()
                .filter(this::couldRestoreByItself)
                .map(RestoreNote::server)
                .filter(server -> !isLost.test(server) && !isReplaced(server))
                .map(Server::instance)
                .toList();
    }

    private boolean couldRestoreByItself(RestoreNote other) {
        boolean isOnEc2 = InstanceId.isOne(other.server().instance());
        boolean hasSameDatacenter =
                own.stream().anyMatch(note -> note.datacenter().equals(other.datacenter()));
        boolean maySucceedOwner = owner.isEmpty() || owner.get().isWithin(other.scope());
        return isOnEc2 && hasSameDatacenter && maySucceedOwner;
    }

    /// Whether a server of this cluster runs in its place, as after a wrong tag was corrected.
    private boolean isReplaced(Server other) {
        return own.stream()
                .map(RestoreNote::server)
                .anyMatch(server -> server.instance().equals(other.instance())
                        && server.address().equals(other.address()));
    }
}
