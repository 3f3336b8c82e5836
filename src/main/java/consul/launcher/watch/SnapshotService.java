package consul.launcher.watch;

import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.StateClient;
import consul.launcher.health.Health;

/// Removes the service that shows the newest snapshot's age from a server that doesn't lead. Only the leader's
/// operator renews it, so it would turn critical here.
final class SnapshotService {

    private final StateClient state;

    /// Consul keeps the service over a restart.
    private boolean mayBeRegistered = true;

    SnapshotService(StateClient state) {
        this.state = state;
    }

    void poll(Health.Leader leader) {
        if (leader == Health.Leader.SELF) {
            mayBeRegistered = true;
        } else if (leader == Health.Leader.KNOWN && mayBeRegistered) {
            ApiAnswer<String> answer = state.deregister(StateClient.SNAPSHOT_SERVICE);
            mayBeRegistered = !(answer instanceof ApiAnswer.Ok);
        }
    }
}
