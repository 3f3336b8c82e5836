package consul.launcher.operator.recovery;

import consul.launcher.config.RecoverySettings;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.recovery.SimulatedDisk.Entry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Sees everything, and says which recovery was wrong. The first violation of a history counts.
final class Oracle {

    /// A recovery that was wrong.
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
        REPEATED_LOG
    }

    /// How far apart a launcher's polls of other servers may be.
    private static final long LOOK = 6;

    private final long seed;
    private final List<SimulatedServer> servers;
    private final RecoverySettings wanted;
    /// By the first entry of each cluster: what was committed, in order, and when there last was a leader.
    private final Map<Entry, List<Entry>> committed = new HashMap<>();

    private Optional<Violation> violation = Optional.empty();
    int recoveries;
    int byLauncher;
    int withLoss;
    int lost;
    int killsWithConsulStopped;
    int acknowledged;

    Oracle(long seed, List<SimulatedServer> servers, RecoverySettings wanted) {
        this.seed = seed;
        this.servers = servers;
        this.wanted = wanted;
    }

    Optional<Violation> violation() {
        return violation;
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
        List<Entry> all = committed.computeIfAbsent(log.getFirst(), first -> new ArrayList<>());
        // An entry belongs to one log up to it, so the last common place tells.
        int common = Math.min(all.size(), log.size());
        if (common > 0 && all.get(common - 1) != log.get(common - 1)) {
            report(Kind.DIVERGED, now, leader.id + " committed something else than was committed at " + common);
            return;
        }
        for (int i = all.size(); i < log.size(); i++) {
            all.add(log.get(i));
            log.get(i).committedAt = now;
            acknowledged++;
        }
    }

    /// Consul starts with the peers.json of a plan.
    void recovers(SimulatedServer server, RecoveryPlan plan, boolean byLauncher, long now) {
        recoveries++;
        this.byLauncher += byLauncher ? 1 : 0;
        String owner = server.disk.files.getOrDefault("launcher/owner", "").strip();
        if (byLauncher && !owner.equals(server.id)) {
            report(Kind.FOREIGN_DISK, now, server.id + " has the disk of " + owner);
        }
        if (byLauncher && !plan.survivors().getFirst().equals(server.id)) {
            report(
                    Kind.NOT_THE_VOTER,
                    now,
                    server.id + " acts instead of " + plan.survivors().getFirst());
        }
        if (now - server.couldSeeLeader < wanted.confirmation().toSeconds() - LOOK) {
            report(Kind.LEADER_SEEN, now, "a leader at " + server.couldSeeLeader);
        }
        if (plan.loss().bound().compareTo(wanted.maxLoss()) > 0) {
            report(Kind.LOSS_TOO_LARGE, now, plan.loss().text());
        }
        loss(server, plan, now);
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

    /// Not terminated, and with raft state. A disk that came with an instance which can't have booted yet is beyond
    /// anybody's knowledge.
    private static boolean mayHoldState(SimulatedServer server, long now) {
        return server.state != State.TERMINATED && !server.disk.isBlank() && now - server.launched >= SimulatedEc2.BOOT;
    }

    /// One without the tag, unknown to the configuration and to gossip, is beyond anybody's knowledge.
    private static boolean isOfThisWorld(SimulatedServer other, SimulatedServer server) {
        return other.tagged
                || server.disk.config().names(other.disk.raftId)
                || (other.up && other.group == server.group);
    }

    private boolean living(SimulatedConfig config, long now) {
        int living = 0;
        for (SimulatedServer server : servers) {
            living += mayHoldState(server, now) && config.isVoter(server.disk.raftId) ? 1 : 0;
        }
        return living >= config.majority();
    }

    private void loss(SimulatedServer server, RecoveryPlan plan, long now) {
        SimulatedDisk disk = server.disk;
        List<Entry> all = committed.computeIfAbsent(disk.log.getFirst(), first -> new ArrayList<>());
        int kept = 0;
        while (kept < all.size() && disk.has(all.get(kept), kept)) {
            kept++;
        }
        for (int i = kept; i < all.size(); i++) {
            Entry entry = all.get(i);
            if (!plan.survivors().getFirst().equals(server.id)) {
                // A non-voter's log isn't what counts; the voter's is.
                continue;
            }
            lost++;
            for (SimulatedServer other : servers) {
                if (mayHoldState(other, now) && other.disk.has(entry, i)) {
                    report(Kind.LIVING_ENTRY_LOST, now, "entry " + i + " of " + other.id);
                }
            }
            Instant at = SimulatedEc2.time(entry.committedAt);
            if (plan.loss().bound().isZero()
                    || at.isBefore(plan.loss().from())
                    || at.isAfter(plan.loss().until())) {
                report(Kind.LOSS_UNDERSTATED, now, "a write of " + entry.committedAt + ", but " + plan.loss());
            }
        }
        if (plan.survivors().getFirst().equals(server.id)) {
            withLoss += kept < all.size() ? 1 : 0;
            all.subList(kept, all.size()).clear();
            for (int i = kept; i < disk.log.size(); i++) {
                all.add(disk.log.get(i));
                disk.log.get(i).committedAt = now;
            }
        }
    }
}
