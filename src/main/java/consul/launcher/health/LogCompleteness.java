package consul.launcher.health;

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
public record LogCompleteness(String leader, Instant contact, boolean caughtUp) {

    /// A longer time without contact is a gap. Every estimate of a loss also includes this time: a follower may
    /// lack the latest entries, and a leader notices lost followers only when its lease ends, after 5 s with
    /// `raft_multiplier` 10.
    public static final Duration LAG = Duration.ofSeconds(5);

    /// When the launcher starts.
    static final LogCompleteness UNKNOWN = new LogCompleteness("", Instant.EPOCH, false);

    /// Raft's log matching: a log that has the last entry of another has everything before it too. Compared with
    /// the end of the leader's log, not with its commit index, which may be behind after an election.
    static boolean reaches(RaftStats own, RaftStats leaders) {
        return own.lastTerm() == leaders.lastTerm() && own.lastIndex() >= leaders.lastIndex();
    }

    /// Adds a contact with the leader. The log stays complete unless there was a gap or the leader is new.
    ///
    /// @param at when the agent last heard from the leader, or, of a leader, when it was asked
    LogCompleteness afterContact(Instant at, String from) {
        return at.isAfter(contact) ? new LogCompleteness(from, at, caughtUp && continues(at, from)) : this;
    }

    /// Adds a contact at which the own log reached the end of the leader's. The first contact after a gap proves
    /// nothing: a machine that was asleep takes itself for the leader for a moment.
    LogCompleteness afterCatchingUp(Instant at, String from) {
        return at.isAfter(contact) ? new LogCompleteness(from, at, continues(at, from)) : this;
    }

    private boolean continues(Instant at, String from) {
        return leader.equals(from) && !at.isAfter(contact.plus(LAG));
    }
}
