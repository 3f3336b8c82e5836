package consul.launcher.operator.recovery;

import consul.launcher.config.RecoveryMode;
import consul.launcher.config.RecoverySettings;
import consul.launcher.consul.RaftServer;
import consul.launcher.operator.recovery.SimulatedDisk.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// One history of a cluster, from its seed: a quiet start, a [Story] of trouble, and an end in which everything
/// that can come back comes back, so that an old quorum shows itself if there is one.
final class SimulatedHistory {

    static final int STEP = 2;
    private static final int HEALS = 480;
    private static final int ENDS = 570;

    final SplittableRandom random;
    /// Apart from `random`, so that one more file operation doesn't change every history.
    final SplittableRandom kills;

    final boolean killsOperators;
    final SimulatedEc2 cloud;
    final Oracle oracle;
    final Weakness weakness;
    final RecoverySettings settings;

    /// In the order of the servers.
    final List<SimulatedLauncher> launchers = new ArrayList<>();

    long now;

    /// Whether gossip has something to notice.
    boolean changed = true;

    private final SimulatedRaft raft;
    private final Story story;
    private final List<SimulatedServer> ups = new ArrayList<>();
    private final SimulatedNaming naming;
    private long shift;

    SimulatedHistory(long seed, Weakness weakness) {
        this(seed, weakness, new SplittableRandom(seed));
    }

    private SimulatedHistory(long seed, Weakness weakness, SplittableRandom random) {
        this(seed, weakness, random, 3 + 2 * Math.max(0, random.nextInt(4) - 1), settings(random), Optional.empty());
    }

    private static RecoverySettings settings(SplittableRandom random) {
        Duration confirmation = Duration.ofSeconds(random.nextInt(3) == 0 ? 120 : 10);
        Duration most = switch (random.nextInt(3)) {
            case 0 -> RecoverySettings.DEFAULT_MAX_LOSS;
            case 1 -> Duration.ofMinutes(10);
            default -> RecoverySettings.ANY_LOSS;
        };
        RecoveryMode mode = random.nextInt(4) == 0 ? RecoveryMode.ADVISE : RecoveryMode.AUTO;
        return new RecoverySettings(mode, confirmation, most, Optional.of("consul=test"));
    }

    /// The drill and nothing else.
    static SimulatedHistory drill(long seed, int size, int apart) {
        RecoverySettings settings = new RecoverySettings(
                RecoveryMode.AUTO, Duration.ofSeconds(10), RecoverySettings.ANY_LOSS, Optional.of("consul=test"));
        return new SimulatedHistory(
                seed, Weakness.NONE, new SplittableRandom(seed), size, settings, Optional.of(apart));
    }

    /// @param apart how many seconds lie between the losses of the drill; empty for what chance brings
    private SimulatedHistory(
            long seed,
            Weakness weakness,
            SplittableRandom random,
            int size,
            RecoverySettings wanted,
            Optional<Integer> apart) {
        this.random = random;
        this.kills = new SplittableRandom(~seed);
        this.killsOperators = apart.isEmpty() && kills.nextInt(3) == 0;
        this.naming = SimulatedNaming.of(seed, apart.isEmpty());
        this.weakness = weakness;
        this.cloud = new SimulatedEc2(random);
        this.oracle = new Oracle(seed, cloud.servers, wanted);
        this.raft = new SimulatedRaft(random, oracle, size);
        this.settings = weakness.settings(wanted);
        this.story = new Story(this);
        apart.ifPresentOrElse(it -> story.drill(size, it), () -> story.byChance(size));
        begin(size);
    }

    private void begin(int size) {
        List<RaftServer> voters = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            SimulatedServer server = launch(cloud.newDisk(), 0);
            server.boots = 0;
            voters.add(new RaftServer(server.disk.raftId, server.address, true));
        }
        Entry first = new Entry(1, new SimulatedConfig(voters));
        for (SimulatedServer server : cloud.servers) {
            server.disk.term = 1;
            server.disk.append(first);
        }
    }

    SimulatedServer launch(SimulatedDisk disk, int group) {
        SimulatedServer server = cloud.launch(disk, now, group);
        naming.name(server, launchers.size());
        launchers.add(new SimulatedLauncher(server, this));
        return server;
    }

    Oracle run() {
        while (now - shift < ENDS && oracle.violation().isEmpty()) {
            step();
        }
        return oracle;
    }

    void step() {
        now += STEP;
        long second = now - shift;
        if (second < HEALS) {
            story.happen(second);
        } else if (second < HEALS + STEP) {
            story.heal();
        }
        cloud.tick(now);
        processes();
        topology();
        raft.tick(ups, now);
        List.copyOf(launchers).forEach(SimulatedLauncher::poll);
        topology();
    }

    /// Machines boot and die, killed launchers are started again.
    private void processes() {
        for (SimulatedLauncher launcher : launchers) {
            SimulatedServer server = launcher.server;
            boolean off = now >= server.dies;
            if (launcher.isAlive() && off) {
                launcher.kill(Long.MAX_VALUE);
            } else if (!launcher.isAlive() && !off && now >= server.boots && now >= launcher.restartAt) {
                launcher.start();
            }
        }
    }

    /// Gossip notices who can be reached.
    private void topology() {
        if (!changed) {
            return;
        }
        changed = false;
        ups.clear();
        cloud.servers.stream().filter(server -> server.up).forEach(ups::add);
        for (SimulatedServer server : ups) {
            server.gossip.replaceAll((_, known) -> server.reaches(known.server()) ? known : known.failed(now));
            for (SimulatedServer other : ups) {
                if (server.reaches(other)) {
                    server.gossip.put(
                            other.name, new SimulatedServer.Known(other, other.disk.raftId, other.address, true, now));
                }
            }
        }
    }

    /// Everybody sleeps for over an hour, in which EC2 forgets the terminated.
    void sleep() {
        now += 4000;
        shift += 4000;
    }
}
