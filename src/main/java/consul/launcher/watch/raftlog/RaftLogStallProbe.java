package consul.launcher.watch.raftlog;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.SnapshotParts;
import consul.launcher.common.log.Docs;
import consul.launcher.common.time.Timed;
import consul.launcher.common.variable.Problem;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Finds out whether the local voter has stalled: its raft log is shorter than the leader's, and doesn't grow.
///
/// The remedy is a restart, so this needs more evidence than [consul.launcher.agent.servers.VoterProgress]. It waits
/// longer, reads the server's own index, and spares a server that is receiving its data.
public final class RaftLogStallProbe {

    /// After a restart or a cut, raft takes up to 10 s to give up a connection, and backs off for 10 s more.
    public static final Duration CONFIRMATION = Duration.ofSeconds(30);

    private static final String FAULT = "this server stores none of the leader's writes";

    public enum Progress {
        /// The log has the leader's entries, or has grown since the last observation.
        STORING,
        /// The server has no vote yet, or is receiving a raft snapshot.
        RECEIVING,
        /// The log lacks entries, but not for long yet.
        BEHIND,
        STALLED
    }

    private final ConsulClient agent;
    private final Path data;

    /// The log's last index; null unless the last observation found it behind.
    private @Nullable Timed<Long> standstill;

    public RaftLogStallProbe(ConsulClient agent, Path data) {
        this.agent = agent;
        this.data = data;
    }

    public static Problem problem() {
        return new Problem(
                FAULT,
                "free its disk if it is full, and then restart this server; see " + Docs.runbook("stalled-voter"));
    }

    /// The same fault with a cause that no restart ends.
    public static Problem problemOfDisk() {
        return new Problem(FAULT + ", since its disk has stalled", "see " + Docs.runbook("stalled-disk"));
    }

    /// Needs a leader, `agent = "read"` and `operator = "read"`.
    public ApiAnswer<Progress> observe(Instant now) {
        Timed<Long> before = standstill;
        reset();
        return agent.self().then(self -> progressOf(self, before, now));
    }

    /// Forgets the earlier observations. Call it while there is no leader, since no log can grow then.
    public void reset() {
        standstill = null;
    }

    private ApiAnswer<Progress> progressOf(AgentSelf self, @Nullable Timed<Long> before, Instant now) {
        if (self.isLeader()) {
            return new ApiAnswer.Ok<>(Progress.STORING);
        }
        long index = self.raft().map(RaftStats::lastIndex).orElse(0L);
        if (!self.isVoter() || SnapshotParts.highestIndex(data) > index) {
            return new ApiAnswer.Ok<>(Progress.RECEIVING);
        }
        if (before != null && index != before.state()) {
            return new ApiAnswer.Ok<>(Progress.STORING);
        }
        Timed<Long> own = before == null ? new Timed<>(index, now) : before;
        return agent.autopilotHealth().then(servers -> compare(own, AutopilotServer.leadersIndex(servers), now));
    }

    private ApiAnswer<Progress> compare(Timed<Long> own, long leadersIndex, Instant now) {
        if (leadersIndex == 0) {
            return new ApiAnswer.Unreachable<>("autopilot has no figures of the leader yet", /* sent= */ false);
        }
        if (own.state() >= leadersIndex) {
            return new ApiAnswer.Ok<>(Progress.STORING);
        }
        standstill = own;
        return new ApiAnswer.Ok<>(own.hasLasted(CONFIRMATION, now) ? Progress.STALLED : Progress.BEHIND);
    }
}
