package consul.launcher.operator.hooks;

import consul.launcher.agent.servers.Voters;
import consul.launcher.common.protocol.Need;
import consul.launcher.operator.aws.LifecycleActions.Operation;
import consul.launcher.operator.task.Decision;
import java.time.Duration;
import java.util.Optional;

/// Decides how to answer an autoscaling group that waits in a lifecycle hook for a server's instance. Pure.
///
/// A group replaces instances faster than raft promotes the new servers to voters. So the group has to wait until the
/// cluster can survive the loss of the next server. A launch is never abandoned: once the heartbeats end, the hook's
/// default result decides.
final class HookPolicy {

    /// The default heartbeat timeout of a hook. A server that isn't ready by then needs an administrator.
    static final Duration LONGEST_WAIT = Duration.ofHours(1);

    /// A smaller cluster can never survive the loss of a server.
    private static final int SMALLEST_REDUNDANT_CLUSTER = 3;

    /// @param reason for the log
    record Answer(Operation operation, String reason) {}

    private HookPolicy() {}

    /// @param expected how many servers the cluster is to have; 0 if that isn't known
    static Decision<Answer> launching(Voters voters, String ownId, int expected, Duration waited) {
        Optional<Voters.Voter> own = voters.find(ownId);
        if (own.isEmpty()) {
            return launchingWithoutVote(waited);
        }
        if (!own.get().works()) {
            return keepWaiting("this server isn't healthy yet", waited);
        }
        boolean survivesLoss = voters.failureTolerance().orElse(0) > 0;
        boolean shouldSurviveLoss = expected == 0 || expected >= SMALLEST_REDUNDANT_CLUSTER;
        if (shouldSurviveLoss && !survivesLoss) {
            String count = voters.working() + " healthy voters of " + voters.size();
            return keepWaiting(
                    voters.withFaults("with " + count + " the cluster can't survive the loss of one"), waited);
        }
        return complete("this server is a healthy voter of " + voters.size());
    }

    /// For a server that isn't known to be a voter.
    static Decision<Answer> launchingWithoutVote(Duration waited) {
        return keepWaiting("this server is no voter yet", waited);
    }

    /// A blocked restore can outlast the hook, whose default result may be to abandon the instance. The next instance
    /// would only wait for the same.
    static Decision<Answer> launchingWithoutLeader(boolean isRestoreBlocked, Duration waited) {
        return isRestoreBlocked
                ? complete("this server waits for a restore that is blocked, and so would another instance")
                : launchingWithoutVote(waited);
    }

    static Decision<Answer> terminating(Need.Cause cause, boolean isRestoreBlocked, Duration waited) {
        if (isRestoreBlocked) {
            return complete("this server has no cluster to leave, since its restore is blocked");
        }
        if (cause == Need.Cause.LEFT) {
            return complete("this server has left the cluster");
        }
        return keepWaiting("this server hasn't left the cluster yet", waited);
    }

    private static Decision<Answer> complete(String reason) {
        return new Decision.Do<>(new Answer(Operation.COMPLETE, reason));
    }

    private static Decision<Answer> keepWaiting(String reason, Duration waited) {
        if (waited.compareTo(LONGEST_WAIT) >= 0) {
            return new Decision.Nothing<>(reason + ", after " + LONGEST_WAIT.toMinutes() + " minutes");
        }
        return new Decision.Do<>(new Answer(Operation.HEARTBEAT, reason));
    }
}
