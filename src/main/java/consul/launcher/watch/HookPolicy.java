package consul.launcher.watch;

import consul.launcher.consul.AutopilotServer;
import consul.launcher.operator.aws.AutoScalingClient.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// What an autoscaling group is told that waits for a server's instance because of a lifecycle hook.
///
/// A group replaces instances faster than raft makes voters of the new servers. So it has to wait until the cluster can
/// bear the loss of the next server. A launch is never abandoned by the launcher: that is for the hook's own default
/// result, once no heartbeat comes any more.
final class HookPolicy {

    /// How long a group is made to wait, which is as long as it waits by default without any heartbeat. A server that
    /// isn't ready by then needs a person.
    static final Duration LONGEST_WAIT = Duration.ofHours(1);

    /// Two polls for termination notices, and some time for the leave itself.
    private static final Duration LEADERS_DELAY = Duration.ofSeconds(15);

    /// Raft makes a voter of a new server in half of this, and after a Spot notice there are two minutes.
    private static final Duration LONGEST_JOIN = Duration.ofMinutes(1);

    /// Fewer servers can never bear a loss.
    private static final int LEAST_SERVERS_TO_BEAR_A_LOSS = 3;

    /// @param operation what is sent; empty: nothing, and the action ends when its time is over
    /// @param reason for the log
    record Decision(Optional<Operation> operation, String reason) {}

    private HookPolicy() {}

    /// @param servers as the leader's autopilot sees them; empty if that isn't known
    /// @param expected how many servers the cluster is to have; 0 if that isn't known
    /// @param waited how long the group has been made to wait
    static Decision launching(List<AutopilotServer> servers, String ownId, int expected, Duration waited) {
        long voters = servers.stream().filter(AutopilotServer::voter).count();
        long healthy = servers.stream()
                .filter(AutopilotServer::voter)
                .filter(AutopilotServer::healthy)
                .count();
        Optional<AutopilotServer> self =
                servers.stream().filter(it -> it.id().equals(ownId)).findFirst();
        if (self.filter(AutopilotServer::voter).isEmpty()) {
            return unready("this server is no voter yet", waited);
        }
        if (!self.get().healthy()) {
            return unready("this server isn't healthy yet", waited);
        }
        boolean bearsLoss = healthy - 1 > voters / 2;
        if (!bearsLoss && (expected == 0 || expected >= LEAST_SERVERS_TO_BEAR_A_LOSS)) {
            return unready(
                    "with " + healthy + " healthy voters of " + voters + " the cluster can't bear the loss of one",
                    waited);
        }
        return new Decision(Optional.of(Operation.COMPLETE), "this server is a healthy voter of " + voters);
    }

    /// Whether a server whose instance is about to be terminated may leave already. The leader leaves last: if another
    /// server left at the same moment, it would stay in the raft configuration.
    ///
    /// @param servers as the leader's autopilot sees them; one without a vote is probably the replacement, which
    ///     is to become a voter first
    static boolean mayLeave(boolean leader, List<AutopilotServer> servers, Duration waited) {
        boolean joining = servers.stream().anyMatch(server -> !server.voter());
        return (!leader || waited.compareTo(LEADERS_DELAY) >= 0) && (!joining || waited.compareTo(LONGEST_JOIN) >= 0);
    }

    /// For an instance that is about to be terminated.
    static Decision terminating(boolean left, Duration waited) {
        return left
                ? new Decision(Optional.of(Operation.COMPLETE), "this server has left the cluster")
                : unready("this server hasn't left the cluster yet", waited);
    }

    private static Decision unready(String why, Duration waited) {
        return waited.compareTo(LONGEST_WAIT) < 0
                ? new Decision(Optional.of(Operation.HEARTBEAT), why)
                : new Decision(Optional.empty(), why + ", after " + LONGEST_WAIT.toMinutes() + " minutes");
    }
}
