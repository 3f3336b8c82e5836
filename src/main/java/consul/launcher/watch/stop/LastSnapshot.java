package consul.launcher.watch.stop;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.time.Sleeper;
import consul.launcher.common.time.Timed;
import consul.launcher.watch.context.WatchedAgent;
import consul.launcher.watch.duty.AgentState;
import consul.launcher.watch.duty.WakeRule;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Has the operator take a snapshot when the instance of the cluster's only voter is being terminated. No other server
/// has that voter's data.
///
/// @param limit the longest time by which the snapshot may delay Consul's stop
public record LastSnapshot(WatchedAgent agent, Duration limit, Sleeper sleeper, Log log) {

    /// The time between two checks of whether the operator is done. Short, because a stopping container is waiting.
    private static final Duration COMPLETION_INTERVAL = Duration.ofMillis(100);

    public boolean isConfigured() {
        return agent.profile().has(Duty.SNAPSHOT);
    }

    /// If the agent fails to say, goes by the cluster's expected size.
    public boolean isOnlyVoter() {
        // Check the leader first: without a leader, the agent takes seconds to answer /v1/agent/self.
        ApiAnswer<Boolean> answer =
                agent.client().leader().then(leader -> leader.isEmpty() ? new Ok<>(false) : leadsAlone());
        return switch (answer) {
            case Ok(Boolean isOnlyVoter) -> isOnlyVoter;
            case Failed<?> failure -> failure.isTemporary() && agent.profile().expectedServers() == 1;
        };
    }

    private ApiAnswer<Boolean> leadsAlone() {
        return agent.client()
                .self()
                .map(self -> self.isLeader() && self.otherVoters().isEmpty());
    }

    /// Blocks until the operator is done, or the limit is reached. No other thread may give the operator work
    /// meanwhile.
    ///
    /// @param since the time from which the limit counts
    public void take(Timed<AgentState.Instance> terminating, Instant since) {
        log.info("this is the only voter, and its instance is going away: taking a last snapshot");
        Instant end = since.plus(limit);
        Map<Duty, Need> snapshot = Map.of(Duty.SNAPSHOT, new Need(Need.Cause.TERMINATING, since));
        // An operator that is just ending accepts no new work. The previous snapshot would then be mistaken for this
        // one, so wait until that snapshot no longer counts as done.
        BooleanSupplier isFormerForgotten = () -> !isDone() || !dispatch(Map.of(), terminating);
        if (!await(isFormerForgotten, end) || !await(() -> dispatch(snapshot, terminating), end)) {
            log.warn("the last snapshot isn't stored after half of CONSUL_STOP_TIMEOUT: what was written since the"
                    + " previous snapshot may be lost");
        }
    }

    private boolean await(BooleanSupplier condition, Instant end) {
        try {
            while (!condition.getAsBoolean()) {
                if (agent.clock().instant().isAfter(end)) {
                    return false;
                }
                sleeper.sleep(COMPLETION_INTERVAL);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Returns whether the operator is done. The operator keeps sending heartbeats for the termination hook meanwhile.
    private boolean dispatch(Map<Duty, Need> snapshot, Timed<AgentState.Instance> terminating) {
        AgentState agentState = AgentState.withoutAgent(agent.clock().instant(), terminating);
        Map<Duty, Need> needs = new HashMap<>(new WakeRule(agent.profile(), agentState).needs());
        needs.putAll(snapshot);
        agent.controls().operators().update(needs, agentState);
        return isDone();
    }

    private boolean isDone() {
        return agent.controls().operators().isDone(Duty.SNAPSHOT);
    }
}
