package consul.launcher.watch.health;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import java.util.Optional;

/// The result of one check of the local agent. The supervising launcher makes one at each poll, and `ready`, `wait` and
/// `health` at each call. [Readiness], the health check, the [WakeRule] and the status line all decide from it.
///
/// A check first asks the agent for its leader. It makes further requests only while [Readiness#obstacle] finds
/// nothing, because Consul logs each failed request as an error.
///
/// @param leader the leader's raft address; an empty string if the agent knows no leader
/// @param isAnotherAgent whether the agent that answers isn't the one that the launcher has started
/// @param fault why the launcher holds the agent back although it may answer, such as a raft log that is behind
/// @param leaderRead the answer to a read that the agent must forward to the leader; empty if none was made
public record AgentObservation(
        ApiAnswer<String> leader,
        boolean isAnotherAgent,
        Optional<AgentCondition> fault,
        Optional<ApiAnswer<String>> leaderRead) {

    /// The value before the first check.
    public static final AgentObservation NONE = of(new ApiAnswer.Unreachable<>("not asked yet", false));

    public static AgentObservation of(ApiAnswer<String> leader) {
        return new AgentObservation(leader, false, Optional.empty(), Optional.empty());
    }

    public AgentObservation withAnotherAgent(boolean answers) {
        return new AgentObservation(leader, answers, fault, leaderRead);
    }

    public AgentObservation withFault(Optional<AgentCondition> found) {
        return new AgentObservation(leader, isAnotherAgent, found, leaderRead);
    }

    public AgentObservation withLeaderRead(ApiAnswer<String> answer) {
        return new AgentObservation(leader, isAnotherAgent, fault, Optional.of(answer));
    }

    public boolean hasLeader() {
        return knownLeader().isPresent();
    }

    /// Empty if the agent names none, and also unless it [#hasAnswered]: such an agent is of no use either way.
    public Optional<String> knownLeader() {
        return switch (leader) {
            case Ok(String address) when !address.isEmpty() -> Optional.of(address);
            case Ok<String> _, Failed<String> _ -> Optional.empty();
        };
    }

    public boolean hasAnswered() {
        return !(leader instanceof Failed);
    }
}
