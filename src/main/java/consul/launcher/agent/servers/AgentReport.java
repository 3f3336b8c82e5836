package consul.launcher.agent.servers;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.NodeInstance;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.RaftStats;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// An agent's own answer to a direct request, with its EC2 instance and the leader that it knows.
///
/// @param name the id of its EC2 instance, as [NodeInstance] finds it; its node name if it names no instance. Never
///     derived from its address
/// @param leader the leader's address; an empty string if the agent knows no leader
public record AgentReport(String name, AgentSelf agent, String leader) {

    /// The raft state of a client, or of a server that was never part of a cluster or has lost its disk.
    public static final RaftStats NO_RAFT_DATA = new RaftStats("", 0, 0, 0, 0, Optional.empty(), List.of());

    /// Raft's own order for elections: the highest last term, then the highest index. The first log has every
    /// committed entry that any of the logs has. Among equal logs a voter comes first, and then the raft id
    /// decides, so that all survivors choose the same server.
    public static final Comparator<AgentReport> BEST_LOG_FIRST = Comparator.comparingLong(
                    (AgentReport report) -> report.raft().lastTerm())
            .thenComparingLong(report -> report.raft().lastIndex())
            .thenComparing(AgentReport::isVoter)
            .reversed()
            .thenComparing(AgentReport::raftId);

    static AgentReport of(AgentSelf self, String leader) {
        return new AgentReport(NodeInstance.of(self).orElse(self.nodeName()), self, leader);
    }

    public AgentReport withName(String other) {
        return new AgentReport(other, agent, leader);
    }

    /// A server's node id; an empty string for a client, which has no raft data.
    public String raftId() {
        return agent.server() ? agent.nodeId() : "";
    }

    /// The raft address, as `ip:port`.
    public String address() {
        return agent.member().raftAddress();
    }

    /// The raft log and the latest configuration in it, committed or not.
    public RaftStats raft() {
        return agent.raft().orElse(NO_RAFT_DATA);
    }

    public List<RaftServer> voters() {
        return agent.voters();
    }

    public boolean isVoter() {
        return agent.isVoter();
    }

    /// Whether this is the answer of that member of the gossip pool.
    public boolean isFrom(Member member) {
        return member.id().equals(Optional.of(raftId())) && member.raftAddress().equals(address());
    }

    /// Who has answered. It is the same at each of an agent's addresses. A server on a copy of another's disk has that
    /// server's raft id, but its own instance or advertised address.
    public record Author(String name, String raftId, String advertised) {}

    public Author author() {
        return new Author(name, raftId(), address());
    }

    /// Whether both belong to the same cluster, as far as raft shows: their configurations have a server in common.
    public boolean isRelatedTo(AgentReport other) {
        return knows(other.raftId()) || other.knows(raftId()) || !Collections.disjoint(serverIds(), other.serverIds());
    }

    /// The raft ids in this agent's raft configuration.
    public Set<String> serverIds() {
        return agent.raftServers().stream().map(RaftServer::id).collect(Collectors.toSet());
    }

    /// Whether a server is in this agent's raft configuration.
    public boolean knows(String id) {
        return agent.raftServers().stream().anyMatch(server -> server.id().equals(id));
    }
}
