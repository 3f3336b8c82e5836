package consul.launcher.watch.disk;

import consul.launcher.agent.servers.Quorum;
import consul.launcher.common.settings.AgentSettings;
import java.time.Duration;
import java.util.Optional;

/// Decides whether the launcher kills a Consul whose disk stalls. Pure.
///
/// Raft's heartbeats need no disk, so such a leader keeps its office, and no write succeeds (hashicorp/raft#503).
///
/// @param timeout `CONSUL_DISK_STALL_TIMEOUT`
record DiskStallPolicy(Optional<Duration> timeout) {

    /// A shorter wait doesn't count as a stall.
    static final Duration SHORTEST_STALL = Duration.ofSeconds(AgentSettings.SHORTEST_STALL_SECONDS);

    /// This server's place in its own raft configuration.
    ///
    /// @param voters including this server
    /// @param otherRunningVoters how many of them would be left without this server
    record Position(boolean leads, int voters, int otherRunningVoters) {
        static final Position WITHOUT_LEADER = new Position(false, 0, 0);
    }

    enum Ruling {
        TOO_EARLY,
        NOT_LEADER,
        /// Nobody could be elected, and this leader at least answers reads.
        NO_MAJORITY,
        WRITES_WORK,
        KILL
    }

    /// @param isHeldByHook whether the termination hook keeps the instance running. Without the hook, the end of the
    ///     instance would end the outage, so no timeout is needed then
    boolean isDue(Duration stall, boolean isHeldByHook) {
        Optional<Duration> limit = isHeldByHook ? Optional.of(SHORTEST_STALL) : timeout;
        return limit.isPresent() && stall.compareTo(limit.get()) >= 0;
    }

    Ruling decide(Duration stall, boolean isHeldByHook, Position position, boolean writesHang) {
        if (!isDue(stall, isHeldByHook)) {
            return Ruling.TOO_EARLY;
        }
        if (!position.leads()) {
            return Ruling.NOT_LEADER;
        }
        if (!Quorum.isReached(position.otherRunningVoters(), position.voters())) {
            return Ruling.NO_MAJORITY;
        }
        return writesHang ? Ruling.KILL : Ruling.WRITES_WORK;
    }
}
