package consul.launcher.watch.health;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.AutopilotServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Decides whether applications can use an agent. Pure. A method that returns an optional string returns the problem in
/// one line, or empty if there is no problem.
public final class Readiness {

    /// Consul holds a request for 7 s while it looks for the leader (`rpc_hold_timeout`). A health check has 5 s.
    public static final Duration LEADER_READ_TIMEOUT = Duration.ofSeconds(3);

    private Readiness() {}

    public static boolean isReady(AgentObservation seen) {
        return problem(seen).isEmpty();
    }

    /// An agent is ready if it has no [#obstacle], and its requests reach the leader that it names. Knowing the leader
    /// isn't enough: a server learns the leader from raft, but forwards requests over a separate connection, and
    /// only to a member of its gossip pool.
    public static Optional<String> problem(AgentObservation seen) {
        Optional<String> obstacle = obstacle(seen);
        if (obstacle.isPresent()) {
            return obstacle;
        }
        String leader = seen.knownLeader().orElseThrow();
        if (seen.leaderRead().isEmpty()) {
            return Optional.of("the leader " + leader + " is new, and hasn't been asked yet");
        }
        ApiAnswer<String> read = seen.leaderRead().get();
        return reachesLeader(read)
                ? Optional.empty()
                : Optional.of("the agent names the leader " + leader + " but can't reach it: " + read.describe());
    }

    /// A reason why the agent isn't ready that is known without any request to the leader.
    public static Optional<String> obstacle(AgentObservation seen) {
        if (seen.fault().isPresent()) {
            return seen.fault().map(AgentCondition::text);
        }
        if (!seen.hasAnswered()) {
            return Optional.of(seen.leader().describe());
        }
        if (!seen.hasLeader()) {
            return Optional.of("the agent knows no leader");
        }
        return seen.isAnotherAgent() ? Optional.of("another agent answers at this agent's address") : Optional.empty();
    }

    /// Consul reports a failure to forward with status 500. Other refusals, as by ACLs or a rate limit, say nothing
    /// about the leader.
    public static boolean reachesLeader(ApiAnswer<?> read) {
        return !read.isRefusedWith(500) && !(read instanceof ApiAnswer.Unreachable);
    }

    /// Why this server isn't a healthy voter that the leader has replicated to; empty if it is one.
    ///
    /// Autopilot goes by heartbeats, which reach a restarted server at once. But the leader's replication to that
    /// server backs off for up to 10 s (`replicateTo` in raft's `replication.go`).
    static Optional<String> problemOfVote(AgentSelf self, List<AutopilotServer> servers) {
        Optional<String> problem = problemInAutopilot(self.nodeId(), servers);
        boolean awaitsReplication =
                self.raft().filter(raft -> raft.commitIndex() == 0).isPresent();
        if (problem.isEmpty() && awaitsReplication) {
            return Optional.of("this server is a voter, but the leader doesn't replicate to it yet");
        }
        return problem;
    }

    /// Why autopilot doesn't list the server with this node id as a healthy voter; empty if it does.
    static Optional<String> problemInAutopilot(String id, List<AutopilotServer> servers) {
        if (servers.isEmpty()) {
            return Optional.of("autopilot has no health data yet, as in the first seconds after an election");
        }
        Optional<AutopilotServer> self =
                servers.stream().filter(server -> server.id().equals(id)).findFirst();
        if (self.isEmpty()) {
            return Optional.of("this agent is not a server in the raft configuration");
        }
        if (!self.get().voter()) {
            return Optional.of("this server is not a voter yet");
        }
        if (!self.get().healthy()) {
            return Optional.of("this server is a voter, but not healthy: serf status "
                    + self.get().serfStatus());
        }
        return Optional.empty();
    }
}
