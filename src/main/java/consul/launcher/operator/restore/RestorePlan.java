package consul.launcher.operator.restore;

import consul.launcher.operator.store.StoreOwner.Server;
import java.util.List;

/// All that decides the first state of a restored cluster. Two servers with different states at one raft index would
/// diverge unnoticed, so all voters follow one plan.
///
/// @param id the time and the address of the server that has proposed it
public record RestorePlan(String id, RestoreOrder order, List<Server> voters) {

    public RestorePlan {
        voters = List.copyOf(voters);
    }
}
