package consul.launcher.consul;

import java.util.List;
import java.util.Optional;

/// Whether an agent can be used. Each answer is why not, in one line; empty if it can.
public final class Readiness {

    private Readiness() {}

    /// Whether the agent answers, knows a leader and reaches it.
    public static Optional<String> problem(ConsulClient agent) {
        ApiAnswer<String> leader = agent.leader();
        if (!(leader instanceof ApiAnswer.Ok(String address))) {
            return Optional.of(leader.describe());
        }
        if (address.isEmpty()) {
            return Optional.of("the agent at " + agent.address() + " knows no leader");
        }
        return problemReaching(agent, address);
    }

    /// Whether the agent's requests get to the leader that it names. A server has that name from raft, but forwards
    /// requests only to a member of its gossip pool, and by a connection of its own.
    ///
    /// Consul reports a failure to forward with status 500. Other refusals, as by ACLs or a rate limit, say nothing
    /// about the leader.
    public static Optional<String> problemReaching(ConsulClient agent, String leader) {
        ApiAnswer<String> answer = agent.readFromLeader();
        boolean notForwarded = answer instanceof ApiAnswer.Refused<String> refused && refused.status() == 500;
        if (notForwarded || answer instanceof ApiAnswer.Unreachable) {
            return Optional.of("the agent names the leader " + leader + " but can't reach it: " + answer.describe());
        }
        return Optional.empty();
    }

    /// Whether, besides that, this server is a healthy voter in the eyes of autopilot. Needs the rules
    /// `agent = "read"` and `operator = "read"`.
    public static Optional<String> problemAsVoter(ConsulClient agent) {
        return problem(agent).or(() -> {
            ApiAnswer<Optional<String>> answer = agent.nodeId()
                    .then(id -> agent.autopilotHealth().then(servers -> new ApiAnswer.Ok<>(voterProblem(id, servers))));
            return answer instanceof ApiAnswer.Ok(Optional<String> problem) ? problem : Optional.of(answer.describe());
        });
    }

    private static Optional<String> voterProblem(String id, List<AutopilotServer> servers) {
        if (servers.isEmpty()) {
            return Optional.of("autopilot has no health yet, as in the first seconds after an election");
        }
        Optional<AutopilotServer> self =
                servers.stream().filter(server -> server.id().equals(id)).findFirst();
        if (self.isEmpty()) {
            return Optional.of("this agent is no server of the raft configuration");
        }
        if (!self.get().voter()) {
            return Optional.of("this server is not a voter yet");
        }
        return self.get().healthy()
                ? Optional.empty()
                : Optional.of("this server is a voter, but not healthy: serf status "
                        + self.get().serfStatus());
    }
}
