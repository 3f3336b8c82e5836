package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.operator.recovery.simulator.SimulatedDisk.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// One history of a cluster, from its seed: a quiet start, a [Story] of trouble, and an end in which everything
/// that can come back comes back, so that an old quorum shows itself if there is one. If the cluster isn't well by
/// then, the person [OnCall] does what the launchers say.
final class SimulatedHistory {

    static final int STEP = 2;

    /// The seconds of a [#sleep].
    static final int SLEEP = 4000;

    private static final int HEALS = 480;
    private static final int ENDS = 570;

    /// For so many seconds a leader must have led before the cluster counts as well.
    private static final int STEADY = 10;

    /// @param size the servers' `-bootstrap-expect`, and the size of their group
    /// @param killsOperators at random points, until the faults stop
    record Setup(int size, RecoverySettings settings, SimulatedNaming naming, boolean killsOperators) {}

    final SplittableRandom random;
    /// Apart from `random`, so that one more file operation doesn't change every history.
    final SplittableRandom kills;

    final int size;
    final Weakness weakness;
    final RecoverySettings settings;
    final SimulatedEc2 cloud;
    final SimulatedGroup group;
    final Oracle oracle;
    final EmptyClusterOracle clusters;
    final Story story;

    /// In the order of the servers.
    final List<SimulatedLauncher> launchers = new ArrayList<>();

    long now;

    /// Whether the servers have lifecycle hooks, as with the templates.
    boolean hasHooks = true;

    /// Whether the agents deny the launchers' token while they know no leader.
    boolean deniesWithoutLeader;

    /// Empty if the servers have no snapshot store.
    Optional<SimulatedRestore> restore = Optional.empty();

    final Interleaving interleaving;

    /// Whether gossip has something to notice.
    boolean changed = true;

    private final Setup setup;
    private final SimulatedRaft raft;
    private final List<SimulatedServer> ups = new ArrayList<>();
    private long shift;
    private boolean isHealed;

    private SimulatedHistory(long seed, SplittableRandom random, Weakness weakness, Setup setup) {
        this.random = random;
        this.kills = new SplittableRandom(~seed);
        this.interleaving = new Interleaving(kills, () -> now);
        this.setup = setup;
        this.size = setup.size();
        this.weakness = weakness;
        this.settings = weakness.settings(setup.settings());
        this.cloud = new SimulatedEc2(random);
        this.group = new SimulatedGroup(this, size);
        this.oracle = new Oracle(seed, cloud.servers, setup.settings());
        this.clusters = new EmptyClusterOracle(this);
        this.raft = new SimulatedRaft(this);
        this.story = new Story(this);
        begin();
    }

    /// With the cluster, the settings and the trouble that chance brings.
    static SimulatedHistory byChance(long seed, Weakness weakness) {
        SimulatedHistory history = withoutStory(seed, weakness);
        new Plots(history, /* hasLongAbsences= */ false).chooseByChance();
        return history;
    }

    /// As [#byChance], with little that shows a survivor to new servers. They have no hooks, a terminated instance
    /// loses its tags at once or after a minute, and a survivor may stay away for an hour.
    static SimulatedHistory withoutHooks(long seed) {
        SimulatedHistory history = withoutStory(seed, Weakness.NONE);
        history.hasHooks = false;
        history.cloud.tagSeconds = history.random.nextBoolean() ? 0 : 60;
        new Plots(history, /* hasLongAbsences= */ true).chooseByChance();
        return history;
    }

    /// A cluster with a snapshot store loses all its servers.
    static SimulatedHistory ofTotalLoss(long seed, RestoreWeakness weakness) {
        var random = new SplittableRandom(seed);
        int size = List.of(1, 3, 3, 3, 5).get(random.nextInt(5));
        var setup = new Setup(size, settings(random), SimulatedNaming.of(seed, false), random.nextInt(3) == 0);
        var history = new SimulatedHistory(seed, random, Weakness.NONE, setup);
        history.hasHooks = random.nextBoolean();
        history.deniesWithoutLeader = random.nextInt(5) == 0;
        new RestorePlots(history, history.addStore(weakness)).chooseByChance();
        return history;
    }

    SimulatedRestore addStore(RestoreWeakness missingGuard) {
        restore = Optional.of(new SimulatedRestore(this, missingGuard));
        return restore.get();
    }

    private static SimulatedHistory withoutStory(long seed, Weakness weakness) {
        var random = new SplittableRandom(seed);
        int size = 3 + 2 * Math.max(0, random.nextInt(4) - 1);
        var setup = new Setup(size, settings(random), SimulatedNaming.of(seed, true), random.nextInt(3) == 0);
        return new SimulatedHistory(seed, random, weakness, setup);
    }

    private static RecoverySettings settings(SplittableRandom random) {
        Duration confirmation = Duration.ofSeconds(random.nextInt(3) == 0 ? 120 : 10);
        Duration most = switch (random.nextInt(3)) {
            case 0 -> Variables.CONSUL_QUORUM_RECOVERY_MAX_LOSS.defaultValue();
            case 1 -> Duration.ofMinutes(10);
            default -> RecoverySettings.ANY_LOSS;
        };
        RecoveryMode mode = random.nextInt(4) == 0 ? RecoveryMode.ADVISE : RecoveryMode.AUTO;
        return new RecoverySettings(mode, confirmation, most, Optional.of("consul=test"));
    }

    /// In mode `auto`, and with no trouble but what a test adds to its story.
    static SimulatedHistory calm(long seed, int size, Weakness weakness) {
        RecoverySettings settings = new RecoverySettings(
                RecoveryMode.AUTO, Duration.ofSeconds(10), RecoverySettings.ANY_LOSS, Optional.of("consul=test"));
        var setup = new Setup(size, settings, SimulatedNaming.of(seed, false), false);
        return new SimulatedHistory(seed, new SplittableRandom(seed), weakness, setup);
    }

    private void begin() {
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

    SimulatedServer launch(SimulatedDisk disk, int side) {
        return launch(disk, side, now);
    }

    /// @param second of the launch, which may be past
    SimulatedServer launch(SimulatedDisk disk, int side, long second) {
        SimulatedServer server = cloud.launch(disk, second, side);
        setup.naming().name(server, launchers.size());
        launchers.add(new SimulatedLauncher(server, this));
        return server;
    }

    SimulatedLauncher launcherOf(SimulatedServer server) {
        return launchers.get(cloud.servers.indexOf(server));
    }

    List<SimulatedServer> leaders() {
        return cloud.servers.stream().filter(server -> server.leader).toList();
    }

    boolean killsOperators() {
        return setup.killsOperators() && !isHealed;
    }

    boolean isHealed() {
        return isHealed;
    }

    /// Adds to the story, unless the faults have stopped by then.
    void after(int seconds, Runnable what) {
        story.at(now - shift + seconds, what);
    }

    Oracle run() {
        while (now - shift < ENDS && !oracle.hasSeenEnough() && !hasRestoreEnded()) {
            step();
        }
        if (!settlesWithin(0) && !restore.map(SimulatedRestore::endsBlocked).orElse(false)) {
            new OnCall(this, story.faults).mend();
        }
        interleaving.end(() -> launchers.forEach(SimulatedLauncher::killProcesses));
        return oracle;
    }

    /// Saves the time of the steps in which nothing more would happen.
    private boolean hasRestoreEnded() {
        return restore.isPresent()
                && story.isOver()
                && (isWell() || restore.get().oracle.waitsForPerson());
    }

    /// Returns whether the history is over.
    boolean settlesWithin(int seconds) {
        long end = now + seconds;
        while (!oracle.hasSeenEnough() && !isWell()) {
            if (now >= end) {
                return false;
            }
            step();
        }
        return true;
    }

    /// One steady leader, no other cluster, and no server that waits to start, to leave, or to end its restore.
    private boolean isWell() {
        List<SimulatedServer> leaders = leaders();
        if (leaders.size() != 1 || group.holdsAny()) {
            return false;
        }
        SimulatedServer leader = leaders.getFirst();
        if (now - leader.electedAt < STEADY || leader.isEnding()) {
            return false;
        }
        return cloud.servers.stream()
                .filter(server -> !server.isEnding())
                .allMatch(server -> server.disk.isRelatedTo(leader.disk)
                        && !launcherOf(server).isRestoring()
                        && !launcherOf(server).hasRefusedToStart());
    }

    void step() {
        now += STEP;
        if (isHealed) {
            group.refill();
        } else if (now - shift < HEALS) {
            story.happen(now - shift);
        } else {
            story.faults.heal();
            isHealed = true;
        }
        group.tick();
        cloud.tick(now);
        launchers.forEach(SimulatedLauncher::tick);
        gossip();
        raft.tick(ups, now);
        restore.ifPresent(SimulatedRestore::tick);
        List.copyOf(launchers).forEach(SimulatedLauncher::poll);
        interleaving.resumeDue();
        gossip();
    }

    /// What a launcher does takes one step, in which the others act.
    void takeStep() {
        if (interleaving.isInside()) {
            interleaving.pause(STEP);
        } else {
            step();
        }
    }

    private void gossip() {
        if (!changed) {
            return;
        }
        changed = false;
        ups.clear();
        cloud.servers.stream().filter(server -> server.up).forEach(ups::add);
        SimulatedGossip.spread(ups, now);
    }

    /// Everybody sleeps for over an hour, in which EC2 forgets the terminated.
    void sleep() {
        now += SLEEP;
        shift += SLEEP;
    }
}
