package consul.launcher.operator.restore;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.common.log.Log;
import java.util.Optional;

/// The replication of config entries into a secondary datacenter, after a restore. Each Consul process remembers up to
/// which index of the primary it has replicated, and a restore doesn't reset that. So an entry that has changed since
/// the snapshot stays outdated until a server that hasn't replicated before becomes the leader.
public record ConfigReplication(ConsulClient agent, Log log) {

    private static final String OUTDATED = "config entries and intentions that the primary datacenter has changed since"
            + " the snapshot stay outdated here: restart this datacenter's servers, one at a time";

    public void adviseRestart() {
        if (isSecondary()) {
            log.warn(OUTDATED);
        }
    }

    private boolean isSecondary() {
        return new DatacenterClient(agent).remotePrimary() instanceof ApiAnswer.Ok(Optional<String> primary)
                && primary.isPresent();
    }
}
