package consul.launcher.operator.recovery;

import consul.launcher.consul.RaftServer;
import consul.launcher.operator.recovery.SimulatedDisk.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Raft as Consul runs it, in steps of [SimulatedHistory#STEP] seconds: elections, replication with lag,
/// commits, and the leader's care for the configuration (adding who joins, promoting, removing the dead).
final class SimulatedRaft {

    /// More entries than a follower that lags in steady contact can lack.
    private static final int AWAY = 8;

    private final SplittableRandom random;
    private final Oracle oracle;
    private final int expect;
    /// The first entry of a cluster that several blank servers found at the same time.
    private final Map<SimulatedConfig, Entry> founded = new HashMap<>();

    /// Autopilot's `ServerStabilizationTime`: for so long a new leader promotes nobody.
    private static final int STABLE = 10;

    SimulatedRaft(SplittableRandom random, Oracle oracle, int expect) {
        this.random = random;
        this.oracle = oracle;
        this.expect = expect;
    }

    void tick(List<SimulatedServer> ups, long now) {
        for (SimulatedServer server : ups) {
            if (server.leader) {
                lead(server, ups, now);
            }
        }
        for (SimulatedServer server : ups) {
            if (!server.leader && now - server.heard >= server.patience && now - server.electedAt >= server.patience) {
                stand(server, ups, now);
            }
        }
    }

    private static List<SimulatedServer> peers(
            SimulatedServer server, SimulatedConfig config, List<SimulatedServer> ups) {
        List<SimulatedServer> peers = new ArrayList<>(ups.size());
        for (SimulatedServer other : ups) {
            if (server.reaches(other) && config.names(other.disk.raftId) && other.disk.isRelatedTo(server.disk)) {
                peers.add(other);
            }
        }
        return peers;
    }

    private void lead(SimulatedServer server, List<SimulatedServer> ups, long now) {
        SimulatedDisk disk = server.disk;
        SimulatedConfig config = disk.config();
        List<SimulatedServer> peers = peers(server, config, ups);
        int reached = config.isVoter(disk.raftId) ? 1 : 0;
        for (SimulatedServer peer : peers) {
            if (peer.disk.term > disk.term) {
                disk.term = peer.disk.term;
                server.leader = false;
            }
            reached += config.isVoter(peer.disk.raftId) ? 1 : 0;
        }
        if (!server.leader || reached < config.majority()) {
            // As Consul has it: stepping down counts as the last contact.
            server.leader = false;
            server.leaderAddress = "";
            server.contact = now;
            return;
        }
        care(server, ups, now);
        if (random.nextInt(3) != 0) {
            // In between, the followers learn that all is committed.
            disk.append(new Entry(disk.term, SimulatedConfig.NONE));
        }
        config = disk.config();
        List<Integer> matched = new ArrayList<>();
        for (SimulatedServer peer : peers(server, config, ups)) {
            peer.leader = false;
            peer.disk.term = disk.term;
            peer.leaderAddress = server.address;
            peer.heard = now;
            peer.contact = now;
            if (!lags(peer, disk.log.size() - peer.disk.log.size())) {
                peer.disk.follow(disk);
                if (config.isVoter(peer.disk.raftId)) {
                    matched.add(peer.disk.log.size());
                }
            }
        }
        if (config.isVoter(disk.raftId)) {
            matched.add(disk.log.size());
        }
        server.contact = now;
        if (matched.size() >= config.majority()) {
            // Whoever isn't in lag has the whole log, so everything is committed at once.
            disk.commit = disk.log.size();
            oracle.committed(server, now);
        }
        oracle.led(server, now);
    }

    /// A follower may be one or two steps behind; one that was away needs longer, while it is in contact.
    private boolean lags(SimulatedServer peer, int behind) {
        if (peer.lags > 0) {
            return --peer.lags > 0;
        }
        if (behind > AWAY) {
            peer.lags = 1 + random.nextInt(6);
        } else if (random.nextInt(6) == 0) {
            peer.lags = 2 + random.nextInt(2);
        }
        return peer.lags > 0;
    }

    private void care(SimulatedServer server, List<SimulatedServer> ups, long now) {
        SimulatedDisk disk = server.disk;
        if (disk.configIndex() > disk.commit
                || now - server.electedAt < 2 * SimulatedHistory.STEP
                || random.nextInt(3) != 0) {
            return;
        }
        SimulatedConfig config = disk.config();
        for (SimulatedServer other : ups) {
            if (!server.reaches(other) || !other.disk.isRelatedTo(disk)) {
                continue;
            }
            RaftServer slot = config.slot(other.disk.raftId).orElse(new RaftServer(other.disk.raftId, "", false));
            if (!slot.address().equals(other.address)) {
                change(disk, config.with(new RaftServer(slot.id(), other.address, slot.voter())));
                return;
            }
            if (!slot.voter()
                    && now - server.electedAt >= STABLE
                    && other.disk.has(disk.log.getLast(), disk.log.size() - 1)
                    && random.nextInt(2) == 0) {
                change(disk, config.with(new RaftServer(slot.id(), slot.address(), true)));
                return;
            }
        }
        List<RaftServer> gone = new ArrayList<>();
        for (RaftServer slot : config.slots()) {
            boolean reached = slot.id().equals(disk.raftId)
                    || ups.stream().anyMatch(other -> server.reaches(other) && other.disk.raftId.equals(slot.id()));
            if (!reached) {
                gone.add(slot);
            }
        }
        // Autopilot removes a minority only.
        if (!gone.isEmpty() && gone.size() * 2 < config.slots().size() && random.nextInt(4) == 0) {
            change(disk, config.without(gone.getFirst().id()));
        }
    }

    private static void change(SimulatedDisk disk, SimulatedConfig config) {
        disk.append(new Entry(disk.term, config));
    }

    private void stand(SimulatedServer server, List<SimulatedServer> ups, long now) {
        SimulatedDisk disk = server.disk;
        if (disk.isBlank()) {
            found(server, ups, now);
            return;
        }
        SimulatedConfig config = disk.config();
        if (!config.isVoter(disk.raftId)) {
            return;
        }
        server.electedAt = now;
        server.patience = 4 + random.nextInt(8);
        disk.term++;
        int votes = 1;
        for (SimulatedServer peer : peers(server, config, ups)) {
            if (!config.isVoter(peer.disk.raftId) || peer.leader || now - peer.heard < 4) {
                continue;
            }
            if (peer.disk.term >= disk.term) {
                disk.term = peer.disk.term;
                return;
            }
            peer.disk.term = disk.term;
            votes += disk.isAtLeastAsGoodAs(peer.disk) ? 1 : 0;
        }
        if (votes >= config.majority()) {
            server.leader = true;
            server.leaderAddress = server.address;
            disk.append(new Entry(disk.term, SimulatedConfig.NONE));
        }
    }

    /// Blank servers bootstrap once they are enough, counting whoever gossip knows, dead or alive. One that has
    /// raft state stops them for good; one that can't be reached for 63 s doesn't any more.
    private void found(SimulatedServer server, List<SimulatedServer> ups, long now) {
        for (SimulatedServer other : ups) {
            if (server.reaches(other) && !other.disk.isBlank()) {
                server.sawPeers = true;
            }
        }
        if (server.sawPeers || server.gossip.size() + 1 < expect) {
            return;
        }
        SimulatedConfig config = new SimulatedConfig(List.of(new RaftServer(server.disk.raftId, server.address, true)));
        for (SimulatedServer.Known known : server.gossip.values()) {
            if (!known.alive() && now - known.since() < 63) {
                return;
            }
            config = config.with(new RaftServer(known.raftId(), known.address(), true));
        }
        SimulatedConfig all = new SimulatedConfig(config.slots().stream()
                .sorted((one, other) -> one.id().compareTo(other.id()))
                .toList());
        server.disk.term = Math.max(1, server.disk.term);
        server.disk.append(founded.computeIfAbsent(all, it -> new Entry(1, it)));
    }
}
