package consul.launcher.watch;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.data.SnapshotRoom;
import consul.launcher.common.log.Log;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The raft snapshot that a server takes of its own state before it stops.
///
/// A restarted server answers stale reads from its last raft snapshot until the leader replicates to it again, which
/// can take ten seconds. Consul takes a snapshot only every 16,384 writes, so that one may lack most services. No data
/// depends on this snapshot, so it is taken only where it is quick and has room.
///
/// @param temporaryDirectory Consul's `TMPDIR`
record SnapshotBeforeStop(ConsulClient agent, Path data, Path temporaryDirectory, Log log) {

    /// Not even a kill ends Consul while it syncs a file. At 8 MB/s this much takes 8.4 s of Docker's 10 s.
    private static final long LARGEST_STATE_MIB = 64;

    /// Blocks until Consul has the snapshot, it is known that there is none, or the limit is reached. The work runs on
    /// its own thread, so that the limit applies to all of it.
    void run(Threads threads, Duration limit) {
        var failure = new CompletableFuture<Optional<String>>();
        Runnable work = () -> failure.complete(obstacle().or(() -> take(limit)));
        threads.start("snapshot", () -> log.guard("taking a raft snapshot", work));

        Optional<String> tooLate = Optional.of("no answer within " + limit.toMillis() + " ms");
        failure.completeOnTimeout(tooLate, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join()
                .ifPresent(why -> log.info("stopping without a new raft snapshot, so stale reads may miss services for"
                        + " some seconds after the next start: " + why));
    }

    private Optional<String> obstacle() {
        SnapshotRoom room = SnapshotRoom.measure(data);
        if (room.stateBytes() > LARGEST_STATE_MIB << 20) {
            return Optional.of("the raft log and the last snapshot have over " + LARGEST_STATE_MIB
                    + " MiB, which may take too long");
        }
        return room.lackInData().or(() -> room.lackIn(temporaryDirectory));
    }

    /// Returns why there is no snapshot; empty if there is one.
    private Optional<String> take(Duration limit) {
        ApiAnswer<?> answer = agent.takeLocalSnapshot(limit);
        return answer instanceof ApiAnswer.Ok ? Optional.empty() : Optional.of(answer.describe());
    }
}
