package consul.launcher.operator.recovery;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Quorum;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.operator.evidence.Liveness;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.ledger.RecoveryLedger;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// An upper bound on the acknowledged writes that a recovery loses: the writes that only the dead servers had.
///
/// Such a write was acknowledged after this server's log was last known to be complete. EC2 doesn't report when an
/// instance died, so the period ends when the instance was first seen terminated.
///
/// @param from shortly before this server's log was last known to be complete; [Instant#MIN] if there is no bound
/// @param until when the dead servers were first seen dead; the same as `from` if nothing is lost
/// @param extent the size of the loss, in a few words
public record DataLossEstimate(Instant from, Instant until, String extent, String reason) {

    public String text() {
        return extent + ": " + reason;
    }

    /// The longest time in which writes can have been acknowledged without a survivor.
    public Duration bound() {
        return from.equals(Instant.MIN) ? RecoverySettings.ANY_LOSS : Duration.between(from, until);
    }

    /// The bound as a value of `CONSUL_QUORUM_RECOVERY_MAX_LOSS`, rounded up.
    String limit() {
        return from.equals(Instant.MIN) ? "any" : seconds(from, until) + "s";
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

    /// The text has two parts: the time up to the last contact, and the time that EC2 took afterwards.
    private static DataLossEstimate window(Instant from, Instant complete, Instant until) {
        Instant contact = complete.isBefore(until) ? complete : until;
        return new DataLossEstimate(
                from,
                until,
                "at most " + seconds(from, until) + " s of acknowledged writes",
                seconds(from, contact) + " s before " + complete
                        + ", when this server last compared its log with the leader's, and "
                        + seconds(contact, until) + " s more until EC2 said terminated at " + until
                        + ". Writes of the second part exist only if the dead servers went on without the survivors");
    }

    /// @param survivors the best log first
    static DataLossEstimate of(RecoveryFacts facts, List<AgentReport> survivors) {
        RecoveryLedger ledger = facts.ledger();
        if (ledger.completeAt().isEmpty()) {
            return unknown("this server's log was never known to be complete");
        }
        Instant complete = ledger.completeAt().get();
        Instant from = complete.minus(CaughtUpMark.LAG);

        if (!lastPossibleCommit(facts, survivors).isAfter(from)) {
            return none(complete);
        }
        boolean wasWatched =
                ledger.listed().isPresent() && ledger.listed().get().covers(from, facts.at());
        if (!wasWatched) {
            return unknown("EC2 was not watched all the time since the log was last known to be complete, " + complete);
        }
        // The dead servers may have added servers that no survivor knows, so the last death of any instance counts.
        // One answer of EC2 is enough, since an instance that has lost its tag isn't asked about again.
        Instant lastDeath = ledger.latestTermination().orElse(Instant.MIN);
        return lastDeath.isAfter(from) ? window(from, complete, lastDeath) : none(complete);
    }

    /// Until when the lost voters were enough to commit without a survivor; [Instant#MAX] if that isn't known.
    private static Instant lastPossibleCommit(RecoveryFacts facts, List<AgentReport> survivors) {
        AgentReport best = survivors.getFirst();
        if (best.voters().isEmpty() || best.raft().commitIndex() < best.raft().lastIndex()) {
            // No configuration is known to be committed.
            return Instant.MAX;
        }
        Set<String> survivorIds = survivors.stream().map(AgentReport::raftId).collect(Collectors.toSet());
        List<RaftServer> voters = best.voters();
        List<RaftServer> lost = voters.stream()
                .filter(voter -> !survivorIds.contains(voter.id()))
                .toList();
        // Half of the voters are enough: by adding or removing one voter they become a majority.
        int enough = Math.ceilDiv(voters.size(), 2);
        if (lost.size() < enough) {
            return Instant.MIN;
        }
        int votersBeforeLastDeath = voters.size() - lost.size() + 1;
        if (!Quorum.isReached(votersBeforeLastDeath, voters.size())) {
            // One of the lost voters outlived the quorum, and may have recovered it as the only voter.
            return Instant.MAX;
        }
        Liveness liveness = new Liveness(facts);
        List<Instant> deaths =
                lost.stream().map(voter -> deathOf(voter, liveness)).sorted().toList();
        return deaths.get(lost.size() - enough);
    }

    /// When the last of a server's instances was first seen terminated; [Instant#MAX] if the server may be alive.
    private static Instant deathOf(RaftServer server, Liveness liveness) {
        if (!liveness.isDead(server.id())) {
            return Instant.MAX;
        }
        return Collections.max(liveness.proofs(server.id()), Comparator.comparing(DeathProof::first))
                .first();
    }
}
