package consul.launcher.watch;

import consul.launcher.config.Log;
import consul.launcher.consul.AclRule;
import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.AgentStatus;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.health.Feature;
import java.util.Set;

/// Checks after the start that the agent which answers is the launcher's own, and that the token has the ACL rules
/// for the configured features. Repeated until both hold, ever more seldom, since Consul logs each refusal.
final class AgentAccessCheck {

    /// An agent that has just started may not have written its node id yet.
    private static final int POLLS_TO_WRITE_NODE_ID = 3;

    private final Set<Feature> features;
    private final ConsulClient agent;
    private final Log log;
    private final PollBackoff backoff = new PollBackoff(12, 60);

    private int foreignAnswers;
    private boolean isOwn = true;

    /// Whether the node id has been compared, so that only the rules are left to check.
    private boolean identified;

    private boolean done;
    private boolean hadProblem;

    AgentAccessCheck(Set<Feature> features, ConsulClient agent, Log log) {
        this.features = features;
        this.agent = agent;
        this.done = features.isEmpty();
        this.log = log.withoutRepetitions();
    }

    /// False while another agent answers in the place of the own one.
    boolean isOwnAgent() {
        return isOwn;
    }

    void poll(AgentStatus status) {
        // Without a leader the servers may not know the token.
        boolean isDue = !done && status.leader() instanceof ApiAnswer.Ok && (status.hasLeader() || !identified);
        if (isDue && !backoff.skipsPoll()) {
            check(status.hasLeader());
        }
    }

    private void check(boolean hasLeader) {
        ApiAnswer<AgentSelf> self = agent.self();
        isOwn = !(self instanceof ApiAnswer.Foreign);
        identified = isOwn;
        if (!isOwn) {
            if (++foreignAnswers >= POLLS_TO_WRITE_NODE_ID) {
                warn(self.describe() + ": nothing is done to it, no leave, no join, no recovery: correct or unset"
                        + " CONSUL_HTTP_ADDR");
            }
        } else if (hasLeader) {
            String problem =
                    missingRules(self.toOptional().map(AgentSelf::nodeName).orElse(""));
            done = problem.isEmpty();
            if (!done) {
                warn(problem);
            } else if (hadProblem) {
                log.info("the agent is this launcher's own, and its token has the rules that are needed");
            }
        }
    }

    private void warn(String problem) {
        backoff.failed();
        hadProblem = true;
        log.warn(problem);
    }

    /// Empty if none is missing, or the answer tells nothing about rules.
    private String missingRules(String node) {
        ApiAnswer<Set<AclRule>> lacking = agent.lacking(Feature.rules(features), node);
        if (lacking instanceof ApiAnswer.Denied) {
            return Feature.withUnknownToken(features) + ": " + Feature.REMEDY;
        }
        return lacking.toOptional()
                .filter(rules -> !rules.isEmpty())
                .map(rules -> Feature.withoutRules(features, rules) + ": " + Feature.REMEDY)
                .orElse("");
    }
}
