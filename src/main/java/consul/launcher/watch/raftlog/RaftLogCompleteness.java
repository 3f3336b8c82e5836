package consul.launcher.watch.raftlog;

import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.CaughtUpMark;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Compares this server's raft log with the leader's at each poll. Pure.
///
/// Contact with a leader proves nothing about the log: a follower with a full or stalled disk answers every heartbeat.
/// So the leader's last entry is noted together with the time. Once the local log has that entry, it is known to be
/// complete up to that time.
///
/// @param contact the last contact with a leader
/// @param awaited the oldest noted end of the leader's log that the local log hasn't reached yet
/// @param complete the last time up to which the local log is known to have every committed entry
/// @param hasCaughtUp whether the local log has reached an end of the leader's log since the launcher's start
record RaftLogCompleteness(
        Contact contact, Optional<LogEnd> awaited, Optional<CaughtUpMark> complete, boolean hasCaughtUp) {

    /// How long the local log may take to reach the leader's. A healthy follower needs milliseconds.
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(15);

    /// @param at when the agent last heard from the leader; on the leader itself, when the agent was asked
    record Contact(String leader, Instant at) {

        /// Whether there was no gap since the earlier contact. The first contact after a gap proves nothing: a server
        /// whose machine was suspended believes for a moment that it is still the leader.
        boolean continues(Contact earlier) {
            return leader.equals(earlier.leader)
                    && at.isAfter(earlier.at)
                    && !at.isAfter(earlier.at.plus(CaughtUpMark.LAG));
        }
    }

    /// The last entry of the leader's log. The commit index can't be used instead, because it may lag after an
    /// election.
    ///
    /// @param at a time at which the leader's log had no later entry
    /// @param isProof whether that server is known to have been the leader at that time
    record LogEnd(RaftStats log, Instant at, boolean isProof) {

        /// Raft's log matching: a log that has the last entry of another has everything before it too.
        boolean isReachedBy(RaftStats own) {
            return own.lastTerm() == log.lastTerm() && own.lastIndex() >= log.lastIndex();
        }
    }

    static RaftLogCompleteness atStart(Optional<CaughtUpMark> saved) {
        return new RaftLogCompleteness(new Contact("", Instant.EPOCH), Optional.empty(), saved, false);
    }

    /// Adds a contact at which the leader's log couldn't be read.
    RaftLogCompleteness after(Contact now, RaftStats own) {
        // A log that has gone on into a later term never shows the awaited end.
        Optional<LogEnd> reachable =
                awaited.filter(end -> own.lastTerm() <= end.log().lastTerm());
        return new RaftLogCompleteness(now, reachable, complete, hasCaughtUp).reaching(own);
    }

    /// @param leaders the leader's log, read after the time `asked` and before the local log
    RaftLogCompleteness after(Contact now, RaftStats own, RaftStats leaders, Instant asked) {
        var end = new LogEnd(leaders, Collections.min(List.of(asked, now.at())), now.continues(contact));
        RaftLogCompleteness earlier = after(now, own);
        boolean keepsWaiting =
                earlier.awaited.isPresent() && earlier.awaited.get().log().lastTerm() == leaders.lastTerm();
        if (keepsWaiting) {
            return earlier;
        }
        return new RaftLogCompleteness(now, Optional.of(end), earlier.complete, earlier.hasCaughtUp).reaching(own);
    }

    private RaftLogCompleteness reaching(RaftStats own) {
        if (awaited.isEmpty() || !awaited.get().isReachedBy(own)) {
            return this;
        }
        LogEnd end = awaited.get();
        Optional<CaughtUpMark> mark =
                Optional.of(new CaughtUpMark(end.at(), end.log().commitIndex()));
        return new RaftLogCompleteness(contact, Optional.empty(), end.isProof() ? mark : complete, true);
    }

    /// Whether the local log is too far behind to answer requests from. A server that has just started counts as behind
    /// until it has caught up once.
    boolean isBehind(Instant now) {
        return awaited.isPresent()
                && (!hasCaughtUp || now.isAfter(awaited.get().at().plus(LONGEST_DELAY)));
    }
}
