package consul.launcher.watch;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.common.log.Log;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The raft snapshot that a server takes of its own state before it stops.
///
/// A restarted server answers stale reads from its last raft snapshot until the leader replicates to it again, which
/// can take ten seconds. Consul takes a snapshot only every 16,384 writes, so that one may lack most services.
record SnapshotBeforeStop(ConsulClient agent, Log log) {

    /// Blocks until Consul has the snapshot, has refused it, or the limit is reached. The requests run on their own
    /// thread, so that the limit applies to all of them together.
    ///
    /// @return whether Consul has answered. If not, it hangs or is still writing the snapshot
    boolean run(Threads threads, Duration limit) {
        var answer = new CompletableFuture<ApiAnswer<?>>();
        Runnable request = () -> answer.complete(agent.takeLocalSnapshot(limit));
        threads.start("snapshot", () -> log.guard("taking a raft snapshot", request));

        var tooLate = new ApiAnswer.Unreachable<>("no answer within " + limit.toMillis() + " ms", true);
        ApiAnswer<?> outcome = answer.completeOnTimeout(tooLate, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (!(outcome instanceof ApiAnswer.Ok)) {
            log.info("stopping without a new raft snapshot, so stale reads may miss services for some seconds after"
                    + " the next start: " + outcome.describe());
        }
        return !(outcome instanceof ApiAnswer.Unreachable);
    }
}
