package consul.launcher.watch;

import consul.launcher.config.LeaveMode;
import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.AutopilotServer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.RaftServer;
import java.time.Duration;
import java.util.List;

/// Whether a server whose instance is going away leaves the cluster first.
///
/// A member that only stops is seen as failed and comes back as itself; one that leaves is forgotten at once. That
/// costs a voter, so it is right only if the others keep a quorum. Needs the ACL rules `agent = "read"` and `operator
/// = "read"`.
final class LeavePolicy {

    /// Two polls for termination notices, and some time for the leave itself.
    private static final Duration LEADERS_DELAY = Duration.ofSeconds(15);

    /// Raft makes a voter of a new server in half of this time, and a Spot notice leaves two minutes.
    private static final Duration LONGEST_JOIN = Duration.ofMinutes(1);

    private LeavePolicy() {}

    /// The leader leaves last. A server that left at the same moment would stay in the raft configuration.
    static boolean leaderWaits(Duration waited) {
        return waited.compareTo(LEADERS_DELAY) < 0;
    }

    /// A server without a vote is probably the replacement, which is to become a voter first.
    static boolean waitsForReplacement(List<AutopilotServer> servers, Duration waited) {
        return waited.compareTo(LONGEST_JOIN) < 0 && !servers.stream().allMatch(AutopilotServer::voter);
    }

    /// @param reason for the log
    record Verdict(boolean leaves, String reason) {}

    static Verdict decide(LeaveMode setting, ConsulClient agent, AgentSelf self) {
        if (setting == LeaveMode.ALWAYS) {
            return new Verdict(true, "CONSUL_LEAVE=always");
        }
        ApiAnswer<String> leader = agent.leader();
        if (!(leader instanceof ApiAnswer.Ok(String address))) {
            return unknown(leader.describe());
        }
        if (address.isEmpty()) {
            return new Verdict(false, "there is no leader to take this server out of the raft configuration");
        }
        ApiAnswer<List<AutopilotServer>> health = agent.autopilotHealth();
        if (!(health instanceof ApiAnswer.Ok(List<AutopilotServer> servers))) {
            return unknown(health.describe());
        }
        // For up to 2 s autopilot still lists a server that has been removed.
        List<String> ids = self.raftServers().stream().map(RaftServer::id).toList();
        List<AutopilotServer> current =
                servers.stream().filter(server -> ids.contains(server.id())).toList();
        return decide(current, self.nodeId());
    }

    private static Verdict unknown(String why) {
        return new Verdict(false, "the servers' health is unknown: " + why);
    }

    /// @param servers as the leader's autopilot sees them
    static Verdict decide(List<AutopilotServer> servers, String ownId) {
        if (servers.isEmpty()) {
            // A new leader returns an empty list until its first health check.
            return unknown("the leader's autopilot lists no server");
        }
        List<AutopilotServer> voters =
                servers.stream().filter(AutopilotServer::voter).toList();
        List<AutopilotServer> others =
                voters.stream().filter(it -> !it.id().equals(ownId)).toList();
        long healthy = others.stream().filter(AutopilotServer::healthy).count();
        if (others.size() == voters.size()) {
            return new Verdict(true, "the instance is going away, and this server is no voter");
        }
        if (others.isEmpty()) {
            return new Verdict(false, "this is the only voter, and leaving would end the cluster");
        }
        return healthy > others.size() / 2
                ? new Verdict(
                        true,
                        "the instance is going away, and " + healthy + " of the " + others.size()
                                + " voters left are healthy")
                : new Verdict(
                        false,
                        "only " + healthy + " of the " + others.size()
                                + " voters that would be left are healthy, which is no quorum");
    }
}
