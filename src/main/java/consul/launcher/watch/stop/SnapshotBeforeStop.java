package consul.launcher.watch.stop;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.data.SnapshotParts;
import consul.launcher.agent.data.SnapshotRoom;
import consul.launcher.common.log.Log;
import consul.launcher.watch.context.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The raft snapshot that a server takes of its own state before it stops.
///
/// A restarted server answers stale reads from its last raft snapshot until the leader replicates to it again, which
/// can take ten seconds. Consul takes a snapshot only every 16,384 writes, so that one may lack most services. The
/// snapshot is an extra, so it is taken only where it is quick and has room.
///
/// The files give only an upper bound of its size. If that bound is too high, the snapshot is watched while it grows.
///
/// @param mayKill whether Consul may be killed to end a snapshot, because it won't leave the cluster
public record SnapshotBeforeStop(ConsulClient agent, SnapshotParts parts, boolean mayKill, Log log) {

    /// Not even a kill ends Consul while it syncs a file. At 8 MB/s this much takes 8.4 s of Docker's 10 s.
    private static final long LARGEST = 64 << 20;

    /// A watched snapshot is given up earlier, since Consul writes on until the kill arrives.
    private static final long LARGEST_WATCHED = LARGEST / 2;

    private static final Duration PAUSE = Duration.ofMillis(5);

    /// Blocks until Consul has the snapshot, it is known that there is none, or the limit is reached. The request runs
    /// on its own thread, so that the limit applies to all of it.
    ///
    /// @return whether Consul must be killed at once, before it syncs a large snapshot
    public boolean run(Threads threads, Duration limit) {
        SnapshotRoom room = SnapshotRoom.measure(parts.files().data());
        boolean isWatched = room.mostBytes() > LARGEST;
        boolean isTooLarge = isWatched && (!mayKill || room.lastSnapshotBytes() > LARGEST_WATCHED);
        Optional<String> obstacle = isTooLarge ? Optional.of("it may be too large to be quick") : room.lackInData();
        if (obstacle.isPresent()) {
            logOmission(obstacle.get());
            return false;
        }

        var failure = new CompletableFuture<Optional<String>>();
        threads.start("snapshot", () -> log.guard("taking a raft snapshot", () -> failure.complete(take(limit))));
        Optional<String> tooLate = Optional.of("no answer within " + limit.toMillis() + " ms");
        failure.completeOnTimeout(tooLate, limit.toMillis(), TimeUnit.MILLISECONDS);
        while (isWatched && !failure.isDone()) {
            if (parts.unfinishedBytes() > LARGEST_WATCHED) {
                logOmission("it is too large to be quick, so Consul is killed, which loses no data");
                return true;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        failure.join().ifPresent(this::logOmission);
        return false;
    }

    /// Returns why there is no snapshot; empty if there is one.
    private Optional<String> take(Duration limit) {
        return switch (agent.takeLocalSnapshot(limit)) {
            case Ok<?> _ -> Optional.empty();
            case Failed<?> failure -> Optional.of(failure.describe());
        };
    }

    private void logOmission(String why) {
        log.info("stopping without a new raft snapshot, so stale reads may miss services for some seconds after the"
                + " next start: " + why);
    }
}
