package consul.launcher.operator.restore;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import java.util.Optional;

/// The replication of config entries into a secondary datacenter, after a restore. Each Consul process remembers up to
/// which index of the primary it has replicated, and a restore doesn't reset that. So an entry that has changed since
/// the snapshot stays outdated until a server that hasn't replicated before becomes the leader.
public record ConfigReplication(ConsulClient agent) {

    private static final String OUTDATED = "config entries and intentions that the primary datacenter has changed since"
            + " the snapshot stay outdated here: restart this datacenter's servers, one at a time";

    /// What to do after a restore; empty in a primary datacenter.
    public Optional<String> advice() {
        return switch (new DatacenterClient(agent).remotePrimary()) {
            case Ok(Optional<String> primary) -> primary.map(_ -> OUTDATED);
            case Failed<?> _ -> Optional.of("if this is a secondary datacenter, " + OUTDATED);
        };
    }
}
