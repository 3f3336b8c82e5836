package consul.launcher.agent.servers;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The requests that quorum recovery sends to the cluster's Consul agents.
public interface Agents {

    /// The leader's address, as the local agent knows it; an empty string if it knows no leader.
    ApiAnswer<String> leader();

    /// The addresses in the local agent's raft configuration. Needs no token.
    ApiAnswer<List<String>> peers();

    /// The local agent's datacenter. Needs no token.
    ApiAnswer<String> datacenter();

    /// The gossip pool, as the local agent sees it.
    ApiAnswer<List<Member>> members();

    /// The servers in the gossip pool.
    default ApiAnswer<List<Member>> servers() {
        return members()
                .then(all ->
                        new ApiAnswer.Ok<>(all.stream().filter(Member::isServer).toList()));
    }

    ApiAnswer<AgentReport> self();

    /// The instance in a server's node metadata, as the local agent's copy of the catalog has it.
    Optional<String> registeredInstance(Member server);

    /// Makes the local agent take a raft snapshot, which needs no leader, and copies it into a file.
    ApiAnswer<?> takeSnapshot(Path to);

    /// Asks other agents for their `/v1/agent/self`, in parallel.
    ///
    /// @param addresses as literals without brackets
    /// @param within the time limit for all requests together
    /// @return the answers by address; an agent that didn't answer in time is missing
    Map<String, ApiAnswer<AgentReport>> ask(Collection<String> addresses, Duration within);

    /// Asks other agents for their datacenters, without a token. An agent that doesn't answer in time is missing from
    /// the result.
    Map<String, String> datacenters(Collection<String> addresses, Duration within);

    /// As [#ask], for agents that may not accept the launcher's token, or whose HTTP API may be closed to other
    /// servers.
    Map<String, PeerProbe> probe(Collection<String> addresses, int rpcPort, Duration within);
}
