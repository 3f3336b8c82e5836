package consul.launcher.watch.raftlog;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.common.log.Log;
import consul.launcher.common.time.Backoff;
import consul.launcher.watch.raftlog.RaftLogStallProbe.Progress;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;

/// Warns once if a supervised server has stalled, and says when it stores entries again. It restarts nothing, since
/// Consul may not start on a disk that is still full.
public final class RaftLogStallPoll {

    private static final Duration INTERVAL = Duration.ofSeconds(20);
    private static final String TOPIC = "stall";

    private final RaftLogStallProbe probe;
    private final Predicate<Instant> hasDiskStalledSince;
    private final Log log;
    private final Backoff backoff = Backoff.afterDenials();

    private Instant due;

    public RaftLogStallPoll(RaftLogStallProbe probe, Predicate<Instant> hasDiskStalledSince, Instant start, Log log) {
        this.probe = probe;
        this.hasDiskStalledSince = hasDiskStalledSince;
        this.due = start.plus(INTERVAL);
        this.log = log;
    }

    public void poll(boolean hasLeader, Instant now) {
        if (!hasLeader) {
            probe.reset();
            due = now.plus(INTERVAL);
        }
        if (now.isBefore(due) || backoff.isPaused(now)) {
            return;
        }
        due = now.plus(INTERVAL);
        switch (probe.observe(now)) {
            case Ok(Progress progress) -> {
                backoff.reset();
                report(progress, now);
            }
            case ApiAnswer.Denied<?> _ -> backoff.failed(now);
            case Failed<?> _ -> {}
        }
    }

    /// A stall of the disk that has just ended counts too, since raft takes a while to send entries again.
    private void warn(Instant now) {
        boolean isDisk = hasDiskStalledSince.test(now.minus(RaftLogStallProbe.CONFIRMATION));
        String warning = (isDisk ? RaftLogStallProbe.problemOfDisk() : RaftLogStallProbe.problem()).line();
        log.warnOnce(TOPIC, warning, warning);
    }

    private void report(Progress progress, Instant now) {
        switch (progress) {
            case STALLED -> warn(now);
            case STORING -> log.fixed(TOPIC, "this server stores the leader's writes again");
            case RECEIVING, BEHIND -> {}
        }
    }
}
