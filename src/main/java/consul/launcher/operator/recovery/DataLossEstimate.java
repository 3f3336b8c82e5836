package consul.launcher.operator.recovery;

import consul.launcher.config.RecoverySettings;
import consul.launcher.consul.AgentReport;
import consul.launcher.consul.RaftServer;
import consul.launcher.consul.RaftStats;
import consul.launcher.health.LogCompleteness;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Upper bound of the acknowledged writes that are gone (I5): those that only servers had which are dead now.
///
/// Such a write was acknowledged after the own log was last known to be complete. EC2 doesn't tell when an instance
/// died, only that it was dead when it was first seen terminated, so that ends the time.
///
/// @param from shortly before this server's log was last known to be complete; [Instant#MIN] if there is no bound
/// @param until when the dead servers were first seen dead; the same as `from` if nothing is lost
/// @param extent in a few words
record DataLossEstimate(Instant from, Instant until, String extent, String reason) {

    String text() {
        return extent + ": " + reason;
    }

    /// Writes were acknowledged without a survivor for no longer than that.
    Duration bound() {
        return from.equals(Instant.MIN) ? RecoverySettings.ANY_LOSS : Duration.between(from, until);
    }

    String limit() {
        return from.equals(Instant.MIN) ? "any finite time" : seconds(from, until) + "s";
    }

    private static long seconds(Instant from, Instant until) {
        return Duration.between(from, until).plusMillis(999).toSeconds();
    }

    private static DataLossEstimate unknown(String why) {
        return new DataLossEstimate(Instant.MIN, Instant.MAX, "unknown, possibly large", why);
    }

    private static DataLossEstimate none(Instant complete) {
        return new DataLossEstimate(
                complete,
                complete,
                "none",
                "when this server's log was last known to be complete, " + complete
                        + ", the dead servers were already too few for a quorum of their own");
    }

    /// Tells what EC2's slowness adds from what the last contact leaves open.
    private static DataLossEstimate window(Instant from, Instant complete, Instant until) {
        Instant contact = complete.isBefore(until) ? complete : until;
        return new DataLossEstimate(
                from,
                until,
                "at most " + seconds(from, until) + " s of acknowledged writes",
                seconds(from, contact) + " s up to " + complete
                        + ", when this server's log was last known to be complete, and "
                        + seconds(contact, until) + " s that EC2 took to say terminated, until " + until
                        + ", in which writes are lost only if the dead servers went on without this one");
    }

    /// @param holders every survivor, the best log first
    static DataLossEstimate of(RecoveryFacts snapshot, List<AgentReport> holders) {
        RecoveryLedger ledger = snapshot.ledger();
        if (ledger.completeAt().isEmpty()) {
            return unknown("this server's log was never known to be complete");
        }
        Instant complete = ledger.completeAt().get();
        Instant from = complete.minus(LogCompleteness.LAG);
        if (helpless(snapshot, holders).filter(since -> !since.isAfter(from)).isPresent()) {
            return none(complete);
        }
        if (ledger.listed().filter(span -> span.covers(from, snapshot.at())).isEmpty()) {
            return unknown("EC2 was not watched all the time since the log was last known to be complete, " + complete);
        }
        // From here on the others may have let in servers that no survivor ever heard of: the last of all to die
        // counts.
        return ledger.proofs().values().stream()
                .map(DeathProof::first)
                .max(Instant::compareTo)
                .filter(last -> last.isAfter(from))
                .map(last -> window(from, complete, last))
                .orElse(none(complete));
    }

    /// When the voters that are dead now became too few to commit anything without a holder, or to change the
    /// configuration so that they could: of n voters that takes at least half of them, rounded up (one step of the
    /// configuration adds or removes one voter). Empty if that can't be said: while the end of the log, and with it
    /// the latest configuration, may not be committed; or if one of them outlived the quorum, and so may have
    /// recovered it as the only voter.
    private static Optional<Instant> helpless(RecoveryFacts snapshot, List<AgentReport> holders) {
        RaftStats best = holders.getFirst().raft();
        if (best.commitIndex() < best.lastIndex()) {
            return Optional.empty();
        }
        Set<String> living = holders.stream().map(AgentReport::raftId).collect(Collectors.toSet());
        List<RaftServer> voters = holders.getFirst().voters();
        List<RaftServer> others =
                voters.stream().filter(voter -> !living.contains(voter.id())).toList();
        int needed = (voters.size() + 1) / 2;
        if (others.size() < needed) {
            return Optional.of(Instant.MIN);
        }
        boolean lostByTheLastDeath = voters.size() - others.size() + 1 > voters.size() / 2;
        if (!lostByTheLastDeath) {
            return Optional.empty();
        }
        return others.stream()
                .filter(other -> snapshot.mayLive(other.id()).isEmpty())
                .flatMap(other ->
                        snapshot.proofs(other.id()).stream().map(DeathProof::first).max(Instant::compareTo).stream())
                .sorted()
                .skip(others.size() - needed)
                .findFirst();
    }
}
