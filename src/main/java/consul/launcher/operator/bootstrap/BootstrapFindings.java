package consul.launcher.operator.bootstrap;

import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.operator.bootstrap.BootstrapPolicy.Permit;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.task.Decision;
import java.util.Map;
import java.util.Optional;

/// What one poll of the [BootstrapWatch] has found.
///
/// @param probes by address, of the agents that gave no report
/// @param hasCluster whether any server has raft data, be it only the snapshot of a restore that is under way
public record BootstrapFindings(
        RecoveryFacts facts, Map<String, PeerProbe> probes, boolean hasCluster, Decision<Permit> decision) {

    /// Empty unless a bootstrap would be allowed.
    public Optional<Permit> permit() {
        return decision instanceof Decision.Do(Permit permit) ? Optional.of(permit) : Optional.empty();
    }
}
