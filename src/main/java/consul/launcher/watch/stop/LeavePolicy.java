package consul.launcher.watch.stop;

import consul.launcher.agent.servers.Quorum;
import consul.launcher.agent.servers.Voters;
import java.time.Duration;

/// Decides whether and when a server leaves the cluster before its instance is terminated. Pure.
///
/// A server that only stops counts as failed, and can come back. A server that leaves is removed at once. The cluster
/// then has one voter fewer, so leaving is right only if the remaining voters keep a quorum.
final class LeavePolicy {

    /// Two polls for termination notices, and some time for the leave itself.
    private static final Duration LEADERS_DELAY = Duration.ofSeconds(15);

    /// How long to wait for a replacement's vote. A new server becomes a voter in half of this time, and a Spot
    /// interruption notice comes two minutes ahead.
    private static final Duration LONGEST_JOIN = Duration.ofMinutes(1);

    private LeavePolicy() {}

    /// The leader leaves last. A server that left at the same moment as the leader would stay in the raft
    /// configuration. A non-voter is probably this server's replacement, and should become a voter first.
    static boolean waitsForItsTurn(boolean mayLead, boolean mayHaveNonVoter, Duration waited) {
        boolean waitsForOthers = mayLead && waited.compareTo(LEADERS_DELAY) < 0;
        boolean waitsForReplacement = mayHaveNonVoter && waited.compareTo(LONGEST_JOIN) < 0;
        return waitsForOthers || waitsForReplacement;
    }

    /// @param reason for the log
    record LeaveDecision(boolean leaves, String reason) {

        static LeaveDecision leave(String reason) {
            return new LeaveDecision(true, reason);
        }

        static LeaveDecision stay(String reason) {
            return new LeaveDecision(false, reason);
        }
    }

    static LeaveDecision unknown(String why) {
        return LeaveDecision.stay("the servers' health is unknown: " + why);
    }

    static LeaveDecision decide(Voters voters, String ownId) {
        if (voters.size() == 0) {
            // A new leader returns an empty list until its first health check.
            return unknown("the leader's autopilot lists no server");
        }
        Voters others = voters.only(voter -> !voter.id().equals(ownId));
        if (others.size() == voters.size()) {
            return LeaveDecision.leave("the instance is going away, and this server is not a voter");
        }
        if (others.size() == 0) {
            return LeaveDecision.stay("this is the only voter, and leaving would end the cluster");
        }
        String share = others.working() + " of the " + others.size() + " voters";
        if (!Quorum.isReached(others.working(), others.size())) {
            return LeaveDecision.stay(
                    others.withFaults("only " + share + " that would be left are healthy, which is no quorum"));
        }
        // A leave doesn't wait for voters that it can do without.
        String bound = others.working() < others.size() ? "at least " : "";
        return LeaveDecision.leave("the instance is going away, and " + bound + share + " left are healthy");
    }
}
