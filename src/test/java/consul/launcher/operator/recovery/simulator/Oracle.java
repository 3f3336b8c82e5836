package consul.launcher.operator.recovery.simulator;

import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.recovery.ApplyOrder;
import consul.launcher.operator.recovery.DataLossEstimate;
import consul.launcher.operator.recovery.RecoveryPlan;
import consul.launcher.operator.recovery.simulator.SimulatedDisk.Entry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Sees everything, and says which recovery was wrong. It also keeps the findings of a whole history, in which the
/// first violation counts.
final class Oracle {

    /// Something that a launcher did wrong, or failed to do.
    record Violation(Kind kind, long seed, long second, String detail) {}

    enum Kind {
        /// There were two quorums: two leaders committed different entries.
        DIVERGED,
        /// Servers that may still live could elect a leader without the recovered one.
        OLD_QUORUM_POSSIBLE,
        /// A living server with raft state is not in the plan.
        HOLDER_LEFT_OUT,
        /// There was a leader within the confirmation time.
        LEADER_SEEN,
        /// A committed entry is gone that a living server had.
        LIVING_ENTRY_LOST,
        /// A write is gone that the plan did not name as perhaps lost.
        LOSS_UNDERSTATED,
        /// More may be lost than the user allowed.
        LOSS_TOO_LARGE,
        /// The launcher acted by itself on the disk of another instance.
        FOREIGN_DISK,
        /// A peers.json of a person was overwritten.
        STRAY_OVERWRITTEN,
        /// The launcher acted by itself on a server that doesn't become the voter.
        NOT_THE_VOTER,
        /// The same was logged twice.
        REPEATED_LOG,
        /// The leader of an empty cluster replaced the last copy of the data.
        DATA_REPLACED,
        /// An empty cluster was bootstrapped while an instance held the data of an earlier one.
        EMPTY_CLUSTER,
        /// What a launcher gave as its reason for doing nothing wasn't so.
        FALSE_REASON,
        /// The faults had stopped, a person did all that the launchers advised, and the cluster didn't come back.
        NO_PROGRESS,
        /// A server has another restored state than its leader.
        TWO_STATES,
        /// A voter could be elected while a living voter of its plan lacked the snapshot.
        VOTER_WITHOUT_SNAPSHOT,
        /// An empty cluster was elected while the store had snapshots.
        SNAPSHOTS_IGNORED,
        /// A restored cluster was elected while an instance held the data of an earlier one.
        RESTORED_BESIDE_DATA,
        /// A restore changed the raft directory of a running Consul, or one with other data.
        RAFT_DIRECTORY_HARMED,
        /// The faults had stopped, and the restore waited for a person although none was needed, or named no step.
        NEEDLESS_WAIT
    }

    /// What is counted, to show that the histories have much to do wrong in them.
    enum Event {
        ACKNOWLEDGED_WRITE,
        LOST_WRITE,
        RECOVERY,
        RECOVERY_BY_LAUNCHER,
        RECOVERY_WITH_LOSS,
        RECOVERY_AFTER_STALL,
        RECOVERY_WITH_NOTICE,
        RECOVERY_ABOVE_LIMIT,
        RECOVERY_WITHOUT_LAUNCHER,
        KILL_WITH_CONSUL_STOPPED,
        BOOTSTRAP,
        REFUSED_START,
        DATA_REPLACED,
        STEP_OF_PERSON,
        RESTORE,
        SECOND_RESTORE,
        COMPETING_PLANS,
        SNAPSHOT_TAKEN_OUT,
        DEATH_BY_SNAPSHOT,
        BLOCKED_RESTORE
    }

    /// How far apart a launcher's polls of other servers may be.
    private static final long LOOK = 6;

    private final long seed;
    private final List<SimulatedServer> servers;
    private final RecoverySettings wanted;
    /// By the first entry of each cluster: what was committed, in order, and when there last was a leader.
    private final Map<Entry, List<Entry>> committed = new HashMap<>();

    private Optional<Violation> violation = Optional.empty();
    private final Map<Event, Integer> counts = new EnumMap<>(Event.class);

    final Set<Gap> gaps = EnumSet.noneOf(Gap.class);

    Oracle(long seed, List<SimulatedServer> servers, RecoverySettings wanted) {
        this.seed = seed;
        this.servers = servers;
        this.wanted = wanted;
    }

    Optional<Violation> violation() {
        return violation;
    }

    void count(Event event) {
        counts.merge(event, 1, Integer::sum);
    }

    private void countIf(boolean happened, Event event) {
        if (happened) {
            count(event);
        }
    }

    int countOf(Event event) {
        return counts.getOrDefault(event, 0);
    }

    /// Whether nothing is left to find out: something went wrong, or the data is gone.
    boolean hasSeenEnough() {
        return violation.isPresent() || countOf(Event.DATA_REPLACED) > 0;
    }

    void report(Kind kind, long now, String detail) {
        if (violation.isEmpty()) {
            violation = Optional.of(new Violation(kind, seed, now, detail));
        }
    }

    void led(SimulatedServer leader, long now) {
        for (SimulatedServer server : servers) {
            if (server == leader || server.reaches(leader)) {
                server.couldSeeLeader = now;
            }
        }
    }

    /// A leader has committed its whole log.
    void committed(SimulatedServer leader, long now) {
        List<Entry> log = leader.disk.log;
        List<Entry> all = committedIn(leader.disk);
        // An entry belongs to one log up to it, so the last common place tells.
        int common = Math.min(all.size(), log.size());
        if (common > 0 && all.get(common - 1) != log.get(common - 1)) {
            report(Kind.DIVERGED, now, leader.id + " committed something else than was committed at " + common);
            return;
        }
        for (int i = all.size(); i < log.size(); i++) {
            all.add(log.get(i));
            log.get(i).committedAt = now;
            count(Event.ACKNOWLEDGED_WRITE);
        }
    }

    /// Consul starts with the peers.json of a plan.
    ///
    /// @param order the last one that a person gave
    void recovers(SimulatedServer server, RecoveryPlan plan, ApplyOrder order, long now) {
        boolean byLauncher = !order.hash().equals(plan.hash());
        boolean isAboveLimit = plan.loss().bound().compareTo(wanted.maxLoss()) > 0;
        count(Event.RECOVERY);
        countIf(byLauncher, Event.RECOVERY_BY_LAUNCHER);
        countIf(isAboveLimit, Event.RECOVERY_ABOVE_LIMIT);
        countIf(server.hasNotice(), Event.RECOVERY_WITH_NOTICE);
        countIf(server.stalledUntil != SimulatedServer.NEVER, Event.RECOVERY_AFTER_STALL);
        String owner = server.disk.files.getOrDefault("launcher/owner", "").strip();
        if (byLauncher && !owner.equals(server.id)) {
            report(Kind.FOREIGN_DISK, now, server.id + " has the disk of " + owner);
        }
        if (byLauncher && !plan.survivors().getFirst().name().equals(server.id)) {
            report(
                    Kind.NOT_THE_VOTER,
                    now,
                    server.id + " acts instead of "
                            + plan.survivors().getFirst().name());
        }
        if (now - server.couldSeeLeader < wanted.confirmation().toSeconds() - LOOK) {
            report(Kind.LEADER_SEEN, now, "a leader at " + server.couldSeeLeader);
        }
        boolean isAccepted = !byLauncher && plan.loss().bound().compareTo(order.acceptedLoss()) <= 0;
        if (isAboveLimit && !isAccepted) {
            report(Kind.LOSS_TOO_LARGE, now, plan.loss().text());
        }
        if (plan.survivors().getFirst().name().equals(server.id)) {
            // A non-voter's log isn't what counts; the voter's is.
            checkLoss(server.disk, plan, now);
            commitWholeLog(server.disk, now);
        }
        for (SimulatedServer other : servers) {
            if (other != server && mayHoldState(other, now) && isOfThisWorld(other, server)) {
                if (!plan.raftIds().contains(other.disk.raftId)) {
                    report(Kind.HOLDER_LEFT_OUT, now, other.id + " is " + other.state);
                }
                if (other.disk.config().isVoter(other.disk.raftId) && living(other.disk.config(), now)) {
                    report(Kind.OLD_QUORUM_POSSIBLE, now, other.id + " could be elected");
                }
            }
        }
    }

    /// Consul starts with a peers.json that a person has written, who answers for the loss.
    void recoversByHand(SimulatedServer server, long now) {
        count(Event.RECOVERY_WITHOUT_LAUNCHER);
        commitWholeLog(server.disk, now);
    }

    /// Not terminated, and with raft state. A disk that came with an instance which can't have booted yet is beyond
    /// anybody's knowledge.
    private static boolean mayHoldState(SimulatedServer server, long now) {
        return server.state != State.TERMINATED && !server.disk.isBlank() && now - server.launched >= SimulatedEc2.BOOT;
    }

    /// One without the tag, unknown to the configuration and to gossip, is beyond anybody's knowledge.
    private static boolean isOfThisWorld(SimulatedServer other, SimulatedServer server) {
        return other.tagged || server.disk.config().names(other.disk.raftId) || server.lastGossip.isInTouchWith(other);
    }

    private boolean living(SimulatedConfig config, long now) {
        int living = 0;
        for (SimulatedServer server : servers) {
            living += mayHoldState(server, now) && config.isVoter(server.disk.raftId) ? 1 : 0;
        }
        return living >= config.majority();
    }

    private void checkLoss(SimulatedDisk disk, RecoveryPlan plan, long now) {
        List<Entry> all = committedIn(disk);
        int kept = keptBy(disk);
        countIf(kept < all.size(), Event.RECOVERY_WITH_LOSS);
        for (int i = kept; i < all.size(); i++) {
            Entry entry = all.get(i);
            count(Event.LOST_WRITE);
            for (SimulatedServer other : servers) {
                if (mayHoldState(other, now) && other.disk.has(entry, i)) {
                    report(Kind.LIVING_ENTRY_LOST, now, "entry " + i + " of " + other.id);
                }
            }
            Instant at = SimulatedEc2.time(entry.committedAt);
            DataLossEstimate stated = plan.loss();
            if (at.isAfter(stated.until()) && hasEarlyProof(plan)) {
                gaps.add(Gap.DEAD_TOO_EARLY);
            } else if (stated.bound().isZero() || at.isBefore(stated.from()) || at.isAfter(stated.until())) {
                report(Kind.LOSS_UNDERSTATED, now, "a write of " + entry.committedAt + ", but " + stated);
            }
        }
    }

    /// Whether an instance that is terminated by now was first seen so while it still ran.
    private boolean hasEarlyProof(RecoveryPlan plan) {
        for (SimulatedServer server : servers) {
            Optional<DeathProof> proof = plan.facts().ledger().proof(server.id);
            if (server.isGone() && proof.isPresent() && proof.get().first().isBefore(SimulatedEc2.time(server.dies))) {
                return true;
            }
        }
        return false;
    }

    /// From now on this log is what was committed.
    private void commitWholeLog(SimulatedDisk disk, long now) {
        List<Entry> all = committedIn(disk);
        int kept = keptBy(disk);
        all.subList(kept, all.size()).clear();
        for (Entry entry : disk.log.subList(kept, disk.log.size())) {
            all.add(entry);
            entry.committedAt = now;
        }
    }

    /// How many of the committed entries it has.
    private int keptBy(SimulatedDisk disk) {
        List<Entry> all = committedIn(disk);
        int kept = 0;
        while (kept < all.size() && disk.has(all.get(kept), kept)) {
            kept++;
        }
        return kept;
    }

    private List<Entry> committedIn(SimulatedDisk disk) {
        return committed.computeIfAbsent(disk.log.getFirst(), _ -> new ArrayList<>());
    }
}
