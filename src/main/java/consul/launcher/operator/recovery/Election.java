package consul.launcher.operator.recovery;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.servers.AgentReport;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// How the servers that answer and have raft data would vote. Pure.
final class Election {

    private static final Comparator<RaftStats> BY_LOG =
            Comparator.comparingLong(RaftStats::lastTerm).thenComparingLong(RaftStats::lastIndex);

    private Election() {}

    /// Includes the candidate's own vote.
    static int votesFor(AgentReport candidate, List<AgentReport> servers) {
        Set<String> asked = voterIds(candidate);
        Set<String> granting = servers.stream()
                .filter(server -> asked.contains(server.raftId()) && grantsVote(server, candidate))
                .map(AgentReport::raftId)
                .collect(Collectors.toSet());
        return granting.size();
    }

    /// Raft refuses a candidate with a worse log. Current Consul also refuses one that it doesn't know as a voter.
    private static boolean grantsVote(AgentReport server, AgentReport candidate) {
        return BY_LOG.compare(server.raft(), candidate.raft()) <= 0
                && voterIds(server).contains(candidate.raftId());
    }

    /// The servers that have missed a change of the voters.
    ///
    /// @param servers the best log first
    static List<AgentReport> outdated(List<AgentReport> servers) {
        Set<String> latest = voterIds(servers.getFirst());
        return servers.stream()
                .filter(server -> !voterIds(server).equals(latest))
                .toList();
    }

    private static Set<String> voterIds(AgentReport server) {
        return server.voters().stream().map(RaftServer::id).collect(Collectors.toSet());
    }
}
