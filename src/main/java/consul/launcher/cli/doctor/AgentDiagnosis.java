package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.common.log.Docs;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.variable.Problem;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.health.Readiness;
import consul.launcher.watch.status.MissingVoters;
import java.util.LinkedHashSet;
import java.util.Set;

/// Why `ready` or `health` fails, and what to do about it. Pure.
///
/// @param patient the agent's leader, and a read from it that waits longer than `ready`, so that a busy agent passes
/// @param seen what `ready` decides from
/// @param isHealthy whether `health` passes
record AgentDiagnosis(AgentObservation patient, AgentObservation seen, AgentCondition condition, boolean isHealthy) {

    private static final String IF_LATE =
            "it runs, and may only be busy: look at the machine's load, and ask again; restart it only if it hangs";

    private static final String IF_CLOSED = "look at its log, and start it if it doesn't run. If it listens elsewhere,"
            + " set CONSUL_HTTP_ADDR. For HTTPS, set CONSUL_CACERT. If it asks for a certificate, set CONSUL_CLIENT_CERT"
            + " and CONSUL_CLIENT_KEY. If its certificate's file was renewed, send it HUP";

    private static final String IF_NO_LEADER = "if 'consul-launcher status' lists no other server, this agent hasn't"
            + " joined: check that it has the servers' gossip key (CONSUL_ENCRYPT), and check the tag and the security"
            + " group (TCP 8300, TCP and UDP 8301). Otherwise run 'consul-launcher recovery status' on a server, and"
            + " look for the errors of Consul's log in " + Docs.troubleshooting("no-cluster-leader");

    private static final String IF_OUT_OF_REACH =
            "see whether 'consul-launcher status' shows the leader alive (gossip key, TCP"
                    + " and UDP 8301) and TCP 8300 is open to it; if so, see " + Docs.runbook("hung-leader");

    static final String ASK_AGAIN = "wait, and ask again in a minute";

    /// For a variable that names a closed port, such as the one that is published on the host.
    static Problem ofWrongAddress(Address given, Address listening) {
        return new Problem(
                "CONSUL_HTTP_ADDR is set to " + given + ", but the agent listens at " + listening,
                "set the variable to that address, or unset it");
    }

    /// A client that the servers refuse retries each request for 7 s, and so only seems to hang.
    boolean answers() {
        ApiAnswer<String> answer = patient.leader();
        boolean wasAccepted = answer.isLate() || answer instanceof ApiAnswer.Refused;
        return patient.hasAnswered() || (wasAccepted && isRefused());
    }

    boolean isRefused() {
        return condition.isLockedOut() || condition == AgentCondition.SERVERS_REPLACED;
    }

    /// Whether the agent may well run, although no request gets through to it.
    boolean failsToConnect() {
        boolean isClosed = condition == AgentCondition.API_CLOSED || condition == AgentCondition.CLIENT_CLOSED;
        return !answers() && !patient.leader().isLate() && !isClosed;
    }

    /// False if the agent names a leader, or its condition belongs to an outage.
    boolean mayBeFirstStart() {
        return !patient.hasLeader() && condition != AgentCondition.SERVERS_REPLACED;
    }

    boolean reachesLeader() {
        return Readiness.isReady(patient);
    }

    boolean isSound() {
        return isHealthy && reachesLeader() && Readiness.isReady(seen) && condition != AgentCondition.STUCK;
    }

    /// Whether an agent that reaches its leader still needs a person. A server that seems stuck may only be busy, until
    /// its health check fails.
    boolean needsRepair() {
        return condition == AgentCondition.LOG_DIVERGED || (condition == AgentCondition.STUCK && !isHealthy);
    }

    /// Call unless [#isSound].
    Problem problem() {
        if (isRefused() && answers()) {
            return new Problem(condition.reason(), remedy());
        }
        Set<String> reasons = new LinkedHashSet<>();
        Readiness.problem(patient).ifPresent(reasons::add);
        if (seen.fault().isPresent()) {
            reasons.add(seen.fault().get().reason());
        } else if (reasons.isEmpty()) {
            Readiness.problem(seen).ifPresent(reasons::add);
        }
        if (reasons.isEmpty()) {
            // The agent is ready by now, so the launcher's finding may be some seconds out of date.
            reasons.add("the latest check found that " + condition.reason());
        } else if (condition != AgentCondition.WORKING && condition != AgentCondition.WAITING) {
            reasons.add(condition.reason());
        }
        return new Problem(String.join("; ", reasons), remedy());
    }

    private String remedy() {
        if (!answers() && isRefused()) {
            return IF_CLOSED;
        }
        return switch (condition) {
            case WORKING, WAITING, NO_SERVER, API_CLOSED, CLIENT_CLOSED, HUNG -> remedyOfObservation();
            case LOCKED_OUT, CUT_OFF, VOTE_UNKNOWN, SERVERS_REPLACED, AWAITS_RESTORE -> condition.hint();
            case LOG_BEHIND ->
                "wait while it catches up, unless a problem follows below; see " + Docs.runbook("stalled-voter");
            case LOG_DIVERGED -> "keep its data, and see \"An empty cluster\" in " + Docs.page("recovery.md");
            case NOT_VOTING -> ASK_AGAIN + "; if this lasts, see " + Docs.runbook("no-tolerance");
            case SURVIVING -> MissingVoters.REMEDY;
            case STUCK -> "if this lasts for two minutes, kill this container; see " + Docs.runbook("hung-leader");
            case EXPIRED -> "see " + Docs.runbook("certificate");
        };
    }

    /// For a condition that names no cause.
    private String remedyOfObservation() {
        if (!answers()) {
            return patient.leader().isLate() ? IF_LATE : IF_CLOSED;
        }
        if (!reachesLeader()) {
            return patient.hasLeader() ? IF_OUT_OF_REACH : IF_NO_LEADER;
        }
        return ASK_AGAIN;
    }
}
