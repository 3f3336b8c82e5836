package consul.launcher.testkit;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.servers.AgentReport;
import java.util.Map;
import java.util.Optional;

/// Makes the reports of agents for tests. An empty raft id makes the report of a client.
public final class AgentReports {

    private AgentReports() {}

    /// An agent of `dc1` without node metadata, whose node has the name of its instance.
    public static AgentReport of(String name, String raftId, String address, RaftStats raft, String leader) {
        return of(name, raftId, address, raft, leader, name, "dc1", Map.of());
    }

    /// @param address the raft address, as `ip:port`
    public static AgentReport of(
            String name,
            String raftId,
            String address,
            RaftStats raft,
            String leader,
            String nodeName,
            String datacenter,
            Map<String, String> meta) {
        Map<String, String> tags = Map.of("port", address.substring(address.lastIndexOf(':') + 1));
        var member = new Member(nodeName, Member.host(address), 8301, Member.Status.ALIVE, tags);
        boolean isServer = !raftId.isEmpty();
        Optional<RaftStats> stats = isServer ? Optional.of(raft) : Optional.empty();
        var self = new AgentSelf(nodeName, raftId, datacenter, "1.21.0", isServer, member, meta, stats);
        return new AgentReport(name, self, leader);
    }
}
