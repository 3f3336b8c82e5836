package consul.launcher.operator.recovery;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.operator.raft.RaftCopier;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/// The raft snapshot that the local agent takes during one outage.
///
/// Consul splits an entry above 512 KiB, and panics if it replays the parts while it applies `peers.json`. It doesn't
/// replay what a snapshot covers. The snapshot is taken early, because a Consul that is restarted without a leader
/// doesn't apply its log, and so can't take a snapshot any more.
final class RaftCheckpoint {

    private static final int MAX_ATTEMPTS = 3;

    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);

    private final RecoveryContext context;

    private CompletableFuture<ApiAnswer<?>> attempt = CompletableFuture.completedFuture(
            new ApiAnswer.Unreachable<>("Consul has had no leader since its start", false));
    private int attempts;

    RaftCheckpoint(RecoveryContext context) {
        this.context = context;
    }

    /// Begins the snapshot, unless it is under way, is done, or has failed too often.
    void take() {
        if (attempt.isDone() && attempt.join() instanceof Failed && attempts < MAX_ATTEMPTS) {
            attempts++;
            begin();
        }
    }

    /// Since the warning, the token may have been given the missing ACL rule, or the disk may have got room.
    void retryIfRemediable() {
        if (attempt.isDone() && isRemediable(attempt.join())) {
            begin();
        }
    }

    private static boolean isRemediable(ApiAnswer<?> failure) {
        return failure instanceof ApiAnswer.Denied || failure.isRefusedWith(RaftCopier.NO_ROOM);
    }

    /// In the background, since some hundred megabytes take a minute.
    private void begin() {
        var begun = new CompletableFuture<ApiAnswer<?>>();
        attempt = begun;
        context.background().execute(() -> {
            try {
                begun.complete(context.copier().keepSnapshot(context.agents()));
            } finally {
                // Has no effect if the request has been answered.
                begun.complete(new ApiAnswer.Unreachable<>("the request failed", true));
            }
        });
    }

    /// Waits for a snapshot that is under way.
    ///
    /// @param meanwhile is called every second
    void await(Runnable meanwhile) {
        while (!attempt.isDone()) {
            meanwhile.run();
            LockSupport.parkNanos(WATCH_INTERVAL.toNanos());
        }
    }

    /// The warning that is printed below a plan if there is no snapshot; an empty string if there is one, or will be.
    /// The plan isn't blocked: few logs have such an entry, and the panic changes nothing on disk.
    String warning() {
        if (!attempt.isDone() || !(attempt.join() instanceof Failed<?> outcome)) {
            return "";
        }
        // The status NO_ROOM isn't Consul's, so it isn't shown.
        String why = outcome instanceof ApiAnswer.Refused<?> refused && refused.status() == RaftCopier.NO_ROOM
                ? refused.text()
                : outcome.describe();
        String warning = "Consul took no snapshot for this recovery (" + why + "). If a value near"
                + " 512 KiB is in its raft log, Consul dies of the plan and is started again with its old state";
        if (outcome.isTokenDenied()) {
            warning += ". To prevent that, give the launcher a management token, or run 'consul snapshot save -stale"
                    + " FILE' on this server with one before the plan is applied";
        }
        return "\n" + warning + "\n";
    }
}
