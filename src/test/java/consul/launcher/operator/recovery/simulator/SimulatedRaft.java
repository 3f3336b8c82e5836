package consul.launcher.operator.recovery.simulator;

import consul.launcher.operator.recovery.simulator.SimulatedDisk.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/// Raft as Consul runs it, in steps of [SimulatedHistory#STEP] seconds: elections, replication with lag,
/// commits, and the bootstrap of clusters. A leader replaces the log of every server in its configuration, also that of
/// another cluster.
final class SimulatedRaft {

    /// More entries than a follower that lags in steady contact can lack.
    private static final int AWAY = 8;

    private final SplittableRandom random;
    private final Oracle oracle;
    private final EmptyClusterOracle clusters;
    private final SimulatedAutopilot autopilot;
    private final int expect;
    private final SimulatedHistory history;
    /// The first entry of a cluster that several servers bootstrap at the same time.
    private final Map<SimulatedConfig, Entry> bootstrapped = new HashMap<>();

    SimulatedRaft(SimulatedHistory history) {
        this.history = history;
        this.random = history.random;
        this.oracle = history.oracle;
        this.clusters = history.clusters;
        this.autopilot = new SimulatedAutopilot(random, history.size);
        this.expect = history.size;
    }

    void tick(List<SimulatedServer> ups, long now) {
        for (SimulatedServer server : ups) {
            if (server.leader) {
                lead(server, ups, now);
            }
        }
        for (SimulatedServer server : ups) {
            if (server.isStalled(now)) {
                continue;
            }
            if (server.disk.isBlank()) {
                bootstrap(server, ups, now);
            } else if (!server.leader && now - Math.max(server.heard, server.electedAt) >= server.patience) {
                stand(server, ups, now);
            }
        }
    }

    private static List<SimulatedServer> peers(
            SimulatedServer server, SimulatedConfig config, List<SimulatedServer> ups) {
        List<SimulatedServer> peers = new ArrayList<>(ups.size());
        for (SimulatedServer other : ups) {
            if (server.reaches(other) && config.names(other.disk.raftId)) {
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
        autopilot.care(server, ups, now);
        if (random.nextInt(3) != 0) {
            // In between, the followers learn that all is committed.
            disk.append(new Entry(disk.term, SimulatedConfig.NONE));
        }
        config = disk.config();
        List<Integer> matched = new ArrayList<>();
        for (SimulatedServer peer : peers(server, config, ups)) {
            history.restore.ifPresent(restore -> restore.oracle.leads(server, peer));
            peer.leader = false;
            peer.disk.term = disk.term;
            peer.leaderAddress = server.address;
            peer.heard = now;
            peer.contact = now;
            if (!peer.isStalled(now) && !lags(peer, disk.log.size() - peer.disk.log.size())) {
                if (!peer.disk.isRelatedTo(disk)) {
                    clusters.replaces(server, peer);
                }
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
            clusters.commits(server);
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

    private void stand(SimulatedServer server, List<SimulatedServer> ups, long now) {
        SimulatedDisk disk = server.disk;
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
            if (peer.isStalled(now) || !peer.disk.listensTo(disk)) {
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
            history.restore.ifPresent(restore -> restore.oracle.elects(server));
            server.leader = true;
            server.leaderAddress = server.address;
            disk.append(new Entry(disk.term, SimulatedConfig.NONE));
        }
    }

    private void bootstrap(SimulatedServer server, List<SimulatedServer> ups, long now) {
        if (!server.mayBootstrap) {
            return;
        }
        Optional<SimulatedConfig> first = server.bootstrap.tick(server, expect, ups, now);
        if (first.isPresent()) {
            server.disk.term = Math.max(1, server.disk.term);
            server.disk.append(bootstrapped.computeIfAbsent(first.get(), config -> new Entry(1, config)));
            clusters.bootstraps(server);
        }
    }
}
