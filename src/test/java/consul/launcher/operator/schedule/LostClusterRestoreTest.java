package consul.launcher.operator.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import consul.launcher.operator.aws.Ec2Instances;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.restore.LostClusterRestore;
import consul.launcher.operator.restore.LostClusterRestore.Result;
import consul.launcher.operator.restore.NewCluster;
import consul.launcher.operator.snapshot.ScratchDirectory;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.testkit.AgentReports;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.SnapshotFile;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LostClusterRestoreTest {

    private static final Instant LOST = Instant.parse("2026-12-17T11:30:00Z");

    @TempDir
    private Path directory;

    private final RecordedLog log = new RecordedLog();
    private final List<String> audit = new ArrayList<>();
    private final List<Path> archives = new ArrayList<>();
    private Instant now = Instant.parse("2026-12-17T12:00:00Z");
    private FileSnapshotStore store;
    private boolean overwrite;

    /// What happens while a launcher waits for others to write their claims.
    private Callable<?> meanwhile = () -> "";

    @BeforeEach
    void keepTwoSnapshotsOfALostCluster() throws IOException {
        store = new FileSnapshotStore(Files.createDirectory(directory.resolve("store")));
        store.writeText(
                ClusterMarker.OWNER,
                ClusterMarker.text(List.of(new ClusterMarker("lost", LOST, Set.of("i-dead0000")))));
        put(LOST.minusSeconds(3600), 100);
        put(LOST, 200);
    }

    private StoredSnapshot put(Instant time, long index) throws IOException {
        Path file = SnapshotFile.write(directory.resolve("made.snap"), index, SnapshotFile.state(0, 2));
        SnapshotArchive archive = SnapshotArchive.read(file);
        return store.put(SnapshotName.of(archive, time, "dc1", "1.8.7"), file);
    }

    /// The end of a launcher's process, at any point.
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    /// A cluster of one server, whose state outlives the launchers. A restored snapshot brings the id of the lost one.
    private final class Cluster implements NewCluster, Agents, Ec2InstanceLookup {
        private final String instance;
        private Optional<String> id = Optional.empty();
        private Optional<String> newClusterId = Optional.empty();
        private final List<String> data = new ArrayList<>();
        private int restored;
        private boolean neverReady = true;
        private String datacenter = "dc1";
        private Optional<Object> lockedBy = Optional.empty();

        /// The launcher of the moment, and how many steps it has left to live.
        private Object launcher = new Object();

        private int steps = Integer.MAX_VALUE;

        Cluster(String instance) {
            this.instance = instance;
        }

        private void step() {
            if (steps-- <= 0) {
                throw new Killed();
            }
        }

        /// The lock of a launcher that is gone ends by itself.
        void nextLauncher() {
            launcher = new Object();
            lockedBy = Optional.empty();
            steps = Integer.MAX_VALUE;
        }

        @Override
        public Optional<String> id() {
            step();
            return id;
        }

        @Override
        public void assignId(String given) {
            step();
            id = id.or(() -> Optional.of(given));
            step();
        }

        @Override
        public String newClusterId() {
            step();
            newClusterId = newClusterId.or(() -> Optional.of("new-" + instance));
            step();
            return newClusterId.orElseThrow();
        }

        @Override
        public boolean lock(String given) {
            step();
            lockedBy = lockedBy.or(() -> Optional.of(launcher));
            step();
            return lockedBy.equals(Optional.of(launcher));
        }

        @Override
        public void unlock(String given) {
            step();
            lockedBy = lockedBy.filter(holder -> !holder.equals(launcher));
        }

        @Override
        public ApiAnswer<List<String>> peers() {
            throw new AssertionError("only a bootstrap asks that");
        }

        @Override
        public Map<String, PeerProbe> probe(Collection<String> addresses, int rpcPort, Duration within) {
            throw new AssertionError("only a bootstrap asks that");
        }

        @Override
        public ApiAnswer<String> datacenter() {
            return new ApiAnswer.Ok<>(datacenter);
        }

        @Override
        public Map<String, String> datacenters(Collection<String> addresses, Duration within) {
            return Map.of();
        }

        @Override
        public ApiAnswer<AgentReport> self() {
            step();
            RaftServer server = new RaftServer("raft-1", "10.0.0.1:8300", true);
            RaftStats raft = new RaftStats("Leader", 2, 10, 10, 10, Optional.empty(), List.of(server));
            Map<String, String> meta =
                    Map.of(AgentSelf.EMPTY_SINCE, now.minusSeconds(60).toString());
            return new ApiAnswer.Ok<>(AgentReports.of(
                    instance, server.id(), server.address(), raft, server.address(), "server", datacenter, meta));
        }

        @Override
        public ApiAnswer<List<Member>> members() {
            step();
            Map<String, String> tags = Map.of("role", "consul", "id", "raft-1");
            return new ApiAnswer.Ok<>(List.of(new Member("server", "10.0.0.1", 8301, Member.Status.ALIVE, tags)));
        }

        @Override
        public ApiAnswer<String> leader() {
            throw new UnsupportedOperationException();
        }

        @Override
        public ApiAnswer<?> takeSnapshot(Path to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<String> registeredInstance(Member server) {
            return Optional.empty();
        }

        @Override
        public Map<String, ApiAnswer<AgentReport>> ask(Collection<String> addresses, Duration within) {
            return Map.of();
        }

        @Override
        public DescribeInstancesResult tagged(Duration within) {
            return byIds(List.of(instance), within);
        }

        @Override
        public DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
            step();
            return new Instances(ids.stream()
                    .map(each -> Ec2Instances.of(
                            each, each.equals("i-dead0000") ? State.TERMINATED : State.RUNNING, Optional.empty()))
                    .toList());
        }

        @Override
        public List<String> ownData(ScratchDirectory scratch) {
            step();
            return List.copyOf(data);
        }

        @Override
        public boolean wasNeverReady() {
            step();
            return neverReady;
        }

        @Override
        public void save(Path archive) throws IOException {
            step();
            Files.writeString(archive, String.join(",", data));
            step();
        }

        @Override
        public void restore(Path archive) throws IOException {
            step();
            archives.add(archive);
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(archive)));
            assertTrue(data.isEmpty() || overwrite, "restored over data");
            data.clear();
            data.add("key app/one");
            id = Optional.of("lost");
            newClusterId = Optional.empty();
            restored++;
            step();
        }

        @Override
        public void audit(String text) {
            step();
            audit.add(text);
        }
    }

    private Result run(Cluster cluster, RecoveryMode mode) throws IOException, InterruptedException {
        return run(cluster, mode, store);
    }

    private Result run(Cluster cluster, RecoveryMode mode, SnapshotStore through)
            throws IOException, InterruptedException {
        Map<String, String> variables = Map.of(
                "CONSUL_SNAPSHOT_URL",
                "file://" + directory,
                "CONSUL_SNAPSHOT_INTERVAL",
                "1h",
                "CONSUL_SNAPSHOT_RESTORE",
                mode.name().toLowerCase(Locale.ROOT),
                "CONSUL_SNAPSHOT_OVERWRITE",
                Boolean.toString(overwrite),
                "TAG_KEY",
                "consul",
                "TAG_VALUE",
                "server",
                "TMPDIR",
                directory.toString());
        Settings settings = Settings.read(new Environment(variables));
        InstantSource clock = () -> now;
        ClusterObserver observer = new ClusterObserver(cluster.instance, cluster, cluster, clock);
        return new LostClusterRestore(settings, observer, cluster, through, this::sleep, clock, log.log()).run();
    }

    private void sleep(Duration time) {
        now = now.plus(time);
        try {
            meanwhile.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void restoresOnceWhereverALauncherIsKilled() throws Exception {
        for (int steps = 0; ; steps++) {
            Cluster cluster = new Cluster("i-00000001");
            cluster.steps = steps;
            boolean killed = false;
            try {
                assertTrue(run(cluster, RecoveryMode.AUTO).decided());
            } catch (Killed e) {
                killed = true;
            }
            boolean isBlank = cluster.id.isEmpty() && cluster.data.isEmpty();
            assertEquals(cluster.restored == 0, isBlank, "killed after " + steps + " steps");
            cluster.nextLauncher();

            assertTrue(run(cluster, RecoveryMode.AUTO).decided(), "killed after " + steps + " steps");

            assertEquals(1, cluster.restored, "killed after " + steps + " steps");
            assertEquals(Optional.of("lost"), cluster.id);
            if (!killed) {
                assertTrue(steps > 10, steps + " steps");
                return;
            }
        }
    }

    @Test
    void overwritesOnlyWhatItHasSavedWhereverALauncherIsKilled() throws Exception {
        overwrite = true;
        boolean killed = true;
        for (int steps = 0; killed; steps++) {
            Cluster cluster = new Cluster("i-00000001");
            cluster.data.add("key " + steps);
            cluster.steps = steps;
            try {
                run(cluster, RecoveryMode.AUTO);
                killed = false;
            } catch (Killed e) {
                cluster.nextLauncher();
                run(cluster, RecoveryMode.AUTO);
            }

            assertEquals(1, cluster.restored);
            List<Path> saved = Unchecked.list(store.directory()).stream()
                    .filter(file -> file.getFileName().toString().startsWith("replaced-"))
                    .toList();
            assertEquals(1, saved.size());
            assertEquals("key " + steps, Files.readString(saved.getFirst()));
            assertEquals(2, store.list().size());
        }
    }

    /// Launchers of two clusters may have the same directory for temporary files.
    @Test
    void readsEachSnapshotIntoAFileOfItsOwn() throws Exception {
        run(new Cluster("i-00000001"), RecoveryMode.AUTO);
        // By then the first claim has expired.
        now = now.plus(Duration.ofHours(2));
        run(new Cluster("i-00000002"), RecoveryMode.AUTO);

        assertEquals(2, Set.copyOf(archives).size(), archives::toString);
    }

    @Test
    void saysWhatItRestoresHowOldThatIsAndWhatIsInIt() throws Exception {
        run(new Cluster("i-00000001"), RecoveryMode.AUTO);

        String said = audit.getFirst();
        assertTrue(
                said.matches("restoring 20261217T113000Z_dc1_200_\\S+, taken 1803 s ago \\(.*\\), up to index 200:"
                        + " 1 \\w+, 1 \\w+"),
                said);
        log.assertHas(said);
    }

    @Test
    void givesOnlyAdviceIfToldTo() throws Exception {
        Cluster cluster = new Cluster("i-00000001");

        Result result = run(cluster, RecoveryMode.ADVISE);

        assertFalse(result.decided());
        assertTrue(
                result.text().contains("By hand: consul-launcher snapshot restore 20261217T113000Z_dc1_200_"),
                result.text());
        assertEquals(0, cluster.restored);
        assertEquals(List.of(), ClusterMarker.claimsIn(store));
    }

    @Test
    void namesADamagedSnapshotAndTakesTheNextOlder() throws Exception {
        StoredSnapshot torn = put(LOST.plusSeconds(60), 300);
        Path file = directory.resolve("store").resolve(torn.name().toString());
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length / 2));

        Result result = run(new Cluster("i-00000001"), RecoveryMode.AUTO);

        assertTrue(result.text().startsWith("restored 20261217T113000Z_dc1_200_"), result.text());
        log.assertHas("snapshot " + torn.name() + " is left out");
    }

    @Test
    void restoresIntoNeitherOfTwoNewClusters() throws Exception {
        Cluster one = new Cluster("i-00000001");
        Cluster other = new Cluster("i-00000002");
        // The first is held up, behind its claim.
        one.lockedBy = Optional.of("another launcher");
        run(one, RecoveryMode.AUTO);
        one.nextLauncher();

        Result second = run(other, RecoveryMode.AUTO);
        Result first = run(one, RecoveryMode.AUTO);

        assertTrue(second.text().contains("another new cluster wants to restore the same snapshots"), second.text());
        assertTrue(first.text().contains("another new cluster wants to restore the same snapshots"), first.text());
        assertEquals(0, one.restored + other.restored);
    }

    @Test
    void restoresAlthoughAnotherDatacenterHasTheSameStore() throws Exception {
        Cluster own = new Cluster("i-00000001");
        Cluster other = new Cluster("i-00000002");
        other.datacenter = "dc2";

        Result refused = run(other, RecoveryMode.AUTO);
        Result result = run(own, RecoveryMode.AUTO);

        assertTrue(refused.text().contains("the store has snapshots of another datacenter, dc1"), refused.text());
        assertEquals(0, other.restored);
        assertEquals(1, own.restored, result.text());
    }

    @Test
    void restoresIntoNeitherOfTwoNewClustersThatBeginAtOnce() throws Exception {
        Cluster one = new Cluster("i-00000001");
        Cluster other = new Cluster("i-00000002");
        meanwhile = () -> {
            meanwhile = () -> "";
            return run(other, RecoveryMode.AUTO);
        };

        run(one, RecoveryMode.AUTO);

        assertEquals(0, one.restored + other.restored);
    }

    @Test
    void doesNotRestoreIntoASecondClusterWhoseClaimWasSlowToArrive() throws Exception {
        Cluster slow = new Cluster("i-00000001");
        Cluster quick = new Cluster("i-00000002");
        InvocationHandler delaysWrites = (_, method, arguments) -> {
            if (method.getName().equals("writeText")) {
                run(quick, RecoveryMode.AUTO);
            }
            return method.invoke(store, arguments);
        };
        SnapshotStore slowStore = (SnapshotStore) Proxy.newProxyInstance(
                SnapshotStore.class.getClassLoader(), new Class<?>[] {SnapshotStore.class}, delaysWrites);

        Result result = run(slow, RecoveryMode.AUTO, slowStore);

        assertEquals(1, quick.restored);
        assertEquals(0, slow.restored);
        assertTrue(result.text().contains("wants to restore the same snapshots: that of i-00000002"), result.text());
    }

    @Test
    void restoresOnceWhereTheLaunchersOfTwoLeadersAreAtIt() throws Exception {
        Cluster cluster = new Cluster("i-00000001");
        List<Result> second = new ArrayList<>();
        meanwhile = () -> {
            Object first = cluster.launcher;
            cluster.launcher = new Object();
            second.add(run(cluster, RecoveryMode.AUTO));
            cluster.launcher = first;
            return second;
        };

        run(cluster, RecoveryMode.AUTO);

        assertTrue(second.getFirst().text().contains("another server's launcher holds the lock"), second.toString());
        assertEquals(1, cluster.restored);
    }

    /// A lock that isn't released outlives its round by half a minute.
    @Test
    void restoresInTheNextRoundWhatThisOneCouldNot() throws Exception {
        Cluster cluster = new Cluster("i-00000001");
        new ClusterMarker("other", now, Set.of("i-00000002")).claim(store);
        assertFalse(run(cluster, RecoveryMode.AUTO).decided());
        new ClusterMarker("other", now.minus(Duration.ofDays(1)), Set.of("i-00000002")).claim(store);
        cluster.launcher = new Object();

        assertTrue(run(cluster, RecoveryMode.AUTO).decided());
    }

    @Test
    void settlesANewClusterWhoseStoreIsEmpty() throws Exception {
        for (StoredSnapshot each : store.list()) {
            store.delete(each);
        }
        Cluster cluster = new Cluster("i-00000001");
        cluster.data.add("key app/one");

        assertTrue(run(cluster, RecoveryMode.AUTO).decided());

        assertEquals(Optional.of("new-i-00000001"), cluster.id);
        assertEquals(0, cluster.restored);
    }

    @ParameterizedTest
    @CsvSource({"AUTO, true, false", "AUTO, false, true", "ADVISE, true, true"})
    void leavesAClusterThatIsInUseAloneAndUndecidedWhileItHoldsApplicationsBack(
            RecoveryMode mode, boolean neverReady, boolean isDecided) throws Exception {
        Cluster cluster = new Cluster("i-00000001");
        cluster.neverReady = neverReady;
        cluster.data.add("key app/one");

        Result result = run(cluster, mode);

        assertTrue(result.text().contains("the new cluster has data of its own already: key app/one"), result.text());
        assertEquals(isDecided, result.decided());
        assertEquals(0, cluster.restored);
    }
}
