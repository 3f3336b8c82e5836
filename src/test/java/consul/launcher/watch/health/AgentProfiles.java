package consul.launcher.watch.health;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Duty;
import java.util.Set;

/// Profiles of agents whose operator may run.
public final class AgentProfiles {

    private AgentProfiles() {}

    public static AgentProfile of(
            AgentRole role, Set<Duty> duties, int expectedServers, String instanceId, double jitter) {
        return new AgentProfile(role, duties, expectedServers, instanceId, jitter, duties.contains(Duty.QUORUM));
    }
}
