package consul.launcher.watch.duty;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Duty;
import java.util.Optional;
import java.util.Set;

/// Profiles of agents whose operator may run.
public final class DutyProfiles {

    private DutyProfiles() {}

    public static DutyProfile of(
            AgentRole role, Set<Duty> duties, int expectedServers, String instanceId, double jitter) {
        return new DutyProfile(
                role,
                duties,
                expectedServers,
                Optional.of(instanceId).filter(id -> !id.isEmpty()),
                jitter,
                duties.contains(Duty.QUORUM));
    }
}
