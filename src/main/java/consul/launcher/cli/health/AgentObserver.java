package consul.launcher.cli.health;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.health.Readiness;
import java.util.Optional;
import java.util.Set;

/// Makes the [AgentObservation] for `ready` and the other commands. Facts that only a supervising launcher knows are
/// read from that launcher's files.
public record AgentObserver(TargetAgent target, ConsulClient agent) {

    AgentObservation take() {
        return take(agent.leader());
    }

    /// For a caller that has asked the agent for its leader.
    public AgentObservation take(ApiAnswer<String> leader) {
        AgentObservation seen = AgentObservation.of(leader).withFault(faultOfServer());
        if (Readiness.obstacle(seen).isPresent()) {
            return seen;
        }
        return seen.withLeaderRead(agent.readFromLeader(Readiness.LEADER_READ_TIMEOUT));
    }

    private Optional<AgentCondition> faultOfServer() {
        return new SavedHealth(target)
                .published()
                .map(health -> health.condition().state())
                .filter(Set.of(AgentCondition.LOG_BEHIND, AgentCondition.LOG_DIVERGED, AgentCondition.STUCK)::contains);
    }
}
