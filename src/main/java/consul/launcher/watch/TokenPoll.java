package consul.launcher.watch;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.TokenCheck;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Variable;
import consul.launcher.watch.duty.AgentState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Checks that the cluster knows the agent token and the default token, if the launcher's variables turn ACLs on. An
/// agent with an unknown token is ready, but can't register anything.
final class TokenPoll {

    private static final List<Variable<String>> TOKENS =
            List.of(Variables.CONSUL_ACL_AGENT_TOKEN, Variables.CONSUL_ACL_DEFAULT_TOKEN);

    private static final String TOPIC = "tokens";

    /// Limits how long the tokens are missing after a restore. The check is cheap, because the leader answers from its
    /// memory.
    private static final Duration LEADER_INTERVAL = Duration.ofSeconds(10);

    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final TokenCheck tokens;
    private final boolean isOn;
    private final Consumer<Observation> observations;
    private final Log log;

    private Instant lastCheck = Instant.MIN;
    private Optional<Instant> missingSince = Optional.empty();

    TokenPoll(ConsulClient agent, Consumer<Observation> observations, Log log) {
        this.tokens = new TokenCheck(agent);
        this.isOn = agent.security().managesAcls();
        this.observations = observations;
        this.log = log;
    }

    /// Returns since when a token is missing.
    ///
    /// @param isLogBehind whether this server's raft log is behind. It may then lack tokens that the cluster has
    /// @param awaitsOperator whether this server's operator creates tokens, and hasn't tried that yet
    Optional<Instant> poll(AgentState agentState, boolean isLogBehind, boolean awaitsOperator) {
        if (isOn && !isLogBehind && isDue(agentState)) {
            check(agentState.now(), awaitsOperator && isNewLeader(agentState));
        }
        return missingSince;
    }

    private static boolean isNewLeader(AgentState agentState) {
        return agentState.leader().state() == AgentState.Leader.SELF
                && !agentState.leader().hasLasted(INTERVAL, agentState.now());
    }

    /// A new leader gets one interval to create the tokens.
    private boolean isDue(AgentState agentState) {
        Duration interval = agentState.leader().state() == AgentState.Leader.SELF ? LEADER_INTERVAL : INTERVAL;
        Instant from = Collections.max(List.of(lastCheck, agentState.leader().since()));
        return agentState.hasLeader() && !agentState.now().isBefore(from.plus(interval));
    }

    /// @param isBeingCreated whether a missing token is no fault yet. On a busy instance, the operator's start alone
    ///     can take longer than the leader's interval
    private void check(Instant now, boolean isBeingCreated) {
        lastCheck = now;
        if (!(tokens.problems(TOKENS) instanceof ApiAnswer.Ok(List<Problem> problems))) {
            return;
        }
        if (isBeingCreated && !problems.isEmpty()) {
            return;
        }
        observations.accept(Prerequisite.TOKENS.holdsWithout(problems, ""));
        if (problems.isEmpty()) {
            log.fixed(TOPIC, "the cluster knows this agent's tokens now");
            missingSince = Optional.empty();
            return;
        }
        String fault = problems.getFirst().line();
        log.warnOnce(TOPIC, fault, fault);
        missingSince = Optional.of(missingSince.orElse(now));
    }
}
