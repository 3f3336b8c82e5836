package consul.launcher.watch;

import consul.launcher.agent.api.AclClient;
import consul.launcher.agent.api.AclRule;
import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.time.Backoff;
import consul.launcher.common.variable.Problem;
import consul.launcher.watch.duty.ApiFeature;
import consul.launcher.watch.health.AgentObservation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Checks two things after the start: that the agent which answers is the one that this launcher started, and that the
/// launcher's token has the ACL rules for the configured features. The check is repeated until both are true.
final class AgentAccessPoll {

    /// An agent that has just started may not have written its node id yet.
    private static final int POLLS_TO_WRITE_NODE_ID = 3;

    private static final String TOPIC = "access to the agent";

    private enum Phase {
        UNCHECKED,
        /// Another agent answers.
        FOREIGN,
        /// Only the token's rules are left to check.
        IDENTIFIED,
        DONE
    }

    private final Set<ApiFeature> features;
    private final ConsulClient agent;
    private final Consumer<Observation> observations;
    private final Log log;
    private final Backoff backoff = Backoff.afterDenials();

    private int foreignAnswers;
    private Phase phase;

    AgentAccessPoll(Set<ApiFeature> features, ConsulClient agent, Consumer<Observation> observations, Log log) {
        this.features = features;
        this.agent = agent;
        this.observations = observations;
        this.phase = features.isEmpty() ? Phase.DONE : Phase.UNCHECKED;
        this.log = log;
    }

    /// False while another agent answers at the local agent's address.
    boolean isOwnAgent() {
        return phase != Phase.FOREIGN;
    }

    /// @param isReady whether the agent is ready. Before that, the token may be unknown to the servers, or to this
    ///     server if its raft log is behind
    void poll(AgentObservation seen, boolean isReady, Instant now) {
        boolean knowsTokens = isReady && seen.hasLeader();
        if (!isDue(seen, knowsTokens) || backoff.isPaused(now)) {
            return;
        }
        ApiAnswer<AgentSelf> self = agent.self();
        switch (self) {
            case ApiAnswer.Foreign<?> _ -> foundAnotherAgent(self);
            case Failed<?> failure when failure.isTemporary() -> backoff.failed(now);
            case Failed<?> _ -> foundOwnAgent(Optional.empty(), knowsTokens, now);
            case Ok(AgentSelf known) -> foundOwnAgent(Optional.of(known.nodeName()), knowsTokens, now);
        }
    }

    /// @param node its name; empty if the token may not read it
    private void foundOwnAgent(Optional<String> node, boolean knowsTokens, Instant now) {
        phase = Phase.IDENTIFIED;
        if (!knowsTokens) {
            backoff.reset();
            return;
        }
        if (node.isPresent() && agent.hasAclsOff()) {
            finish();
        } else {
            checkRules(node);
        }
        if (phase != Phase.DONE) {
            backoff.failed(now);
        }
    }

    private boolean isDue(AgentObservation seen, boolean knowsTokens) {
        return switch (phase) {
            case UNCHECKED, FOREIGN -> seen.hasAnswered();
            case IDENTIFIED -> knowsTokens;
            case DONE -> false;
        };
    }

    private void foundAnotherAgent(ApiAnswer<AgentSelf> answer) {
        phase = Phase.FOREIGN;
        foreignAnswers++;
        if (foreignAnswers >= POLLS_TO_WRITE_NODE_ID) {
            warn(answer.describe()
                    + ": the launcher won't make it leave, join or recover: correct or unset CONSUL_HTTP_ADDR");
        }
    }

    private void checkRules(Optional<String> node) {
        ApiAnswer<Set<AclRule>> answer = agent.lacking(ApiFeature.rules(features), node);
        Optional<Problem> forbidden = ApiFeature.withForbiddenWrites(features).filter(_ -> answer.forbidsWrites());
        if (forbidden.isPresent()) {
            warn(forbidden.get().line());
            features.stream().map(ApiFeature::observeForbiddenWrites).forEach(observations);
            return;
        }
        switch (answer) {
            case Ok(Set<AclRule> lacking) when lacking.isEmpty() -> finish();
            case Ok(Set<AclRule> lacking) -> warnOfRules(lacking);
            case Failed<?> failure when failure.isTokenDenied() -> warnOfUnknownToken();
            case Failed<?> failure when failure.isTemporary() -> {}
            // This agent never tells about rules, as when `http_config` blocks the endpoint.
            case Failed<?> _ -> finish();
        }
    }

    private void warnOfRules(Set<AclRule> lacking) {
        if (!awaitsPrimary()) {
            warn(ApiFeature.withoutRules(features, lacking) + ": " + ApiFeature.REMEDY);
            observe(lacking);
        }
    }

    private void warnOfUnknownToken() {
        if (!awaitsAgentToken() && !awaitsPrimary()) {
            warn(ApiFeature.withUnknownToken(features) + ": " + ApiFeature.REMEDY);
            features.stream().map(ApiFeature::observeUnknownToken).forEach(observations);
        }
    }

    /// Whether the leader has yet to create the agent's token. [TokenPoll] warns if that takes too long.
    private boolean awaitsAgentToken() {
        if (!agent.security().managesAcls()) {
            return false;
        }
        return switch (new AclClient(agent).unknown(List.of(Variables.CONSUL_ACL_AGENT_TOKEN))) {
            case Ok(var unknown) -> !unknown.isEmpty();
            case Failed<?> _ -> true;
        };
    }

    private void observe(Set<AclRule> lacking) {
        features.forEach(feature -> observations.accept(feature.observe(lacking)));
    }

    /// Whether a secondary datacenter denies a rule because it can't reach its primary datacenter. [TokenPoll] warns of
    /// that.
    private boolean awaitsPrimary() {
        return new DatacenterClient(agent).isCutOffFromPrimary();
    }

    private void finish() {
        phase = Phase.DONE;
        observe(Set.of());
        log.fixed(TOPIC, "the agent is this launcher's own, and its token has the rules that are needed");
    }

    private void warn(String problem) {
        log.warnOnce(TOPIC, problem, problem);
    }
}
