package consul.launcher.operator.recovery.simulator;

import static consul.launcher.testkit.Unchecked.io;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.recovery.InProcessLauncher.Snapshots;
import consul.launcher.operator.recovery.MemoryFiles;
import consul.launcher.operator.recovery.simulator.Oracle.Event;
import consul.launcher.operator.restore.RaftSeed;
import consul.launcher.operator.restore.RestoreNote;
import consul.launcher.operator.restore.RestorePlan;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoredSnapshot;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a history with a snapshot store has beside the others: the store's content, the leader's snapshots, and the
/// time that each step of a restore takes.
final class SimulatedRestore {

    static final String DATACENTER = "dc1";
    static final String VERSION = "2.1.1";

    /// What the names of the servers' notes begin with.
    static final String NOTES = "restoring-";

    private static final Set<String> SCOPE = Set.of("tag:consul%3Dtest", "region:eu-west-1");

    private static final SnapshotSettings SETTINGS = new SnapshotSettings(
            Optional.of(new SnapshotSettings.Location.Directory(Path.of("/snapshots"))),
            Duration.ofMinutes(2),
            /* retain= */ 0,
            RecoveryMode.AUTO);

    /// For so many seconds after the faults a restore may take, since an operator that was often killed pauses long.
    private static final int PATIENCE = 600;

    /// The calls in which time passes.
    private static final Set<String> CALLS = Stream.of(SnapshotStore.class, RaftSeed.class)
            .flatMap(type -> Arrays.stream(type.getMethods()))
            .map(Method::getName)
            .collect(Collectors.toSet());

    private static final Set<String> TRANSFERS = Set.of("inspect", "stage");

    /// The operations by which a restore gets on.
    private static final Set<String> MOVES = Set.of(
            "write launcher/restore",
            "writeText",
            "delete",
            "stage",
            "stop",
            "place",
            "promote",
            "takeOut",
            "startAsBefore");

    final SimulatedHistory history;
    final RestoreWeakness weakness;
    final RestoreOracle oracle;

    /// The store's files by name. A snapshot has an empty text.
    final Map<String, String> files = new TreeMap<>();

    /// The newest first.
    final NavigableSet<StoredSnapshot> snapshots =
            new TreeSet<>(Comparator.comparing(StoredSnapshot::name).reversed());

    final Set<SnapshotName> damaged = new HashSet<>();

    /// The snapshots that Consul dies of, each with its exit code.
    final Map<SnapshotName, Integer> deadly = new HashMap<>();

    /// The servers that make other bytes of a snapshot than the rest.
    final Set<SimulatedServer> otherImages = new HashSet<>();

    /// What befalls the server that makes a move, by the number of that move among those of all servers.
    final Map<Integer, Consumer<SimulatedLauncher>> ambushes = new HashMap<>();

    long failsUntil;
    long stallsUntil;

    /// How long each request to the store takes at least, also after the faults have ended.
    int secondsOfCall;

    /// Whether a server that is cut off from the others can't reach the store either.
    boolean isBehindCut;

    private final SplittableRandom random;
    private final int longestTransfer;
    private final Map<SimulatedDisk, SimulatedSeed> seeds = new HashMap<>();
    private List<StoreOwner.Server> owners = List.of();
    private long nextSnapshot;
    private int moves;

    SimulatedRestore(SimulatedHistory history, RestoreWeakness weakness) {
        this.history = history;
        this.weakness = weakness;
        this.random = history.random;
        this.oracle = new RestoreOracle(history, this);
        this.longestTransfer = random.nextInt(4) == 0 ? 24 : 3;
    }

    Snapshots snapshotsOf(SimulatedServer server) {
        return new Snapshots(SETTINGS, SCOPE, new SimulatedStore(server, this), seedOf(server));
    }

    SimulatedSeed seedOf(SimulatedServer server) {
        return seeds.computeIfAbsent(server.disk, _ -> new SimulatedSeed(server, this));
    }

    /// The plan in a server's journal.
    Optional<RestorePlan> planOf(SimulatedServer server) {
        var journal = new RestoreJournal(new LauncherFiles(new MemoryFiles(server.disk.files)));
        return io(() -> RestoreNote.of(journal)).flatMap(RestoreNote::plan);
    }

    /// A leader records its servers when they change, and takes a snapshot at each interval.
    void tick() {
        oracle.tick();
        if (history.isHealed()) {
            // An instance may still have been stopping when the faults ended.
            history.cloud.servers.forEach(history.story.faults::start);
        }
        for (SimulatedServer leader : history.leaders()) {
            try {
                recordServers(leader);
                if (history.now >= nextSnapshot && !storeFails(leader)) {
                    long restored = oracle.stateOf(leader.disk)
                            .map(state -> state.order().index())
                            .orElse(0L);
                    var _ = addSnapshot(restored + leader.disk.log.size());
                    nextSnapshot = history.now + SETTINGS.interval().toSeconds();
                }
            } catch (SnapshotException e) {
                // The next step tries again.
            }
        }
    }

    private void recordServers(SimulatedServer leader) throws SnapshotException {
        List<StoreOwner.Server> servers = history.cloud.servers.stream()
                .filter(server -> server == leader || leader.gossipsWith(server))
                .map(server -> new StoreOwner.Server(server.disk.raftId, server.id, server.address, Optional.empty()))
                .toList();
        if (!servers.equals(owners)) {
            StoreOwner.of("cluster", SimulatedEc2.time(history.now), servers, SCOPE, SETTINGS.interval())
                    .write(new SimulatedStore(leader, this));
            owners = servers;
        }
    }

    SnapshotName addSnapshot(long index) {
        var name = new SnapshotName(SimulatedEc2.time(history.now), DATACENTER, index, VERSION, "0123456789abcdef");
        files.put(name.toString(), "");
        snapshots.add(new StoredSnapshot(name, 1));
        return name;
    }

    /// While the store fails, every other request does.
    boolean storeFails(SimulatedServer server) {
        boolean isFailing = !history.isHealed() && history.now < failsUntil && random.nextBoolean();
        return isFailing || (isBehindCut && server.group != 0);
    }

    /// Is told of each operation of a server's launcher and operator, just before it.
    void before(String operation, SimulatedLauncher launcher) {
        if (!history.interleaving.isInside()) {
            return;
        }
        if (MOVES.contains(operation) && !history.isHealed() && launcher.isRestoring()) {
            ambushes.getOrDefault(moves++, _ -> {}).accept(launcher);
        }
        if (TRANSFERS.contains(operation)) {
            history.interleaving.pause(secondsOfTransfer());
        } else if (CALLS.contains(operation)) {
            takeTimeForCall();
        }
    }

    private void takeTimeForCall() {
        if (!history.isHealed() && history.now < stallsUntil && random.nextInt(4) == 0) {
            history.interleaving.pause(random.nextInt(30));
        } else {
            history.interleaving.pause(secondsOfCall + (random.nextInt(20) == 0 ? SimulatedHistory.STEP : 0));
        }
    }

    /// How long it takes to fetch, write or load a snapshot.
    int secondsOfTransfer() {
        return random.nextInt(longestTransfer);
    }

    /// Empty if the server's Consul survives its restored snapshot.
    Optional<Integer> exitCodeOfLoading(SimulatedServer server) {
        Optional<Integer> exitCode = oracle.stateOf(server.disk)
                .map(state -> deadly.get(state.order().snapshot()));
        exitCode.ifPresent(_ -> history.oracle.count(Event.DEATH_BY_SNAPSHOT));
        return exitCode;
    }

    /// Waits for the end of the restore. Returns false if there is a cluster by then, be it one without a quorum, which
    /// is left to the person [OnCall].
    boolean endsBlocked() {
        for (long end = history.now + PATIENCE; history.now < end && !oracle.waitsForPerson(); ) {
            if (history.settlesWithin(SimulatedHistory.STEP)) {
                return false;
            }
        }
        boolean hasCluster = history.cloud.servers.stream().anyMatch(oracle::belongsToCluster);
        if (hasCluster) {
            // The recovery of a quorum needs a token, and says so.
            history.deniesWithoutLeader = false;
        } else {
            oracle.staysBlocked();
        }
        return !hasCluster;
    }
}
