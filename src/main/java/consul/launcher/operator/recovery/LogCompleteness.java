package consul.launcher.operator.recovery;

import consul.launcher.consul.RaftStats;
import java.time.Duration;
import java.time.Instant;

/// Whether the own raft log is known to hold everything that was committed up to the last contact with a leader,
/// which bounds the loss. Contact alone doesn't show it: a server that comes back from a partition is in contact
/// long before its log has caught up. So after every gap, and with every new leader, the leader is asked once for
/// the end of its log.
///
/// @param leader the leader's address at that contact
/// @param contact the last contact with a leader, or the last poll at which this server was the leader
/// @param caughtUp whether the log has caught up since the last gap or change of leader, and so is complete
record LogCompleteness(String leader, Instant contact, boolean caughtUp) {

    /// A longer time without contact is a gap. A follower in contact may lack the very latest entries, and a leader
    /// that lost its followers notices only when its lease ends: 0.5 s by default, at most 5 s with
    /// `raft_multiplier` 10. So much is allowed for in any case.
    static final Duration LAG = Duration.ofSeconds(5);

    /// When the launcher starts.
    static final LogCompleteness UNKNOWN = new LogCompleteness("", Instant.EPOCH, false);

    /// Raft's log matching: a log that has the last entry of another has everything before it too. Compared with
    /// the end of the leader's log, not with its commit index, which may be behind after an election.
    static boolean reaches(RaftStats own, RaftStats leaders) {
        return own.lastTerm() == leaders.lastTerm() && own.lastIndex() >= leaders.lastIndex();
    }

    /// Adds a poll of the own agent; at intervals shorter than [#LAG]: a longer one counts as a gap.
    ///
    /// @param at when the agent last heard from the leader, or, of a leader, when it was asked
    /// @param reaches whether the own log was seen to reach the end that the leader's had before
    LogCompleteness on(Instant at, String from, boolean reaches) {
        if (!at.isAfter(contact)) {
            return this;
        }
        // The first contact proves nothing: a machine that was asleep takes itself for the leader for a moment.
        boolean steady = !at.isAfter(contact.plus(LAG)) && leader.equals(from);
        return new LogCompleteness(from, at, steady && (caughtUp || reaches));
    }
}
