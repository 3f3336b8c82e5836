package consul.launcher.operator.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.StateClient;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.operator.task.Step;
import consul.launcher.testkit.DutyDriver;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.TaggedInstances;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Rounds on a real server that end without a snapshot, or find the cluster changed.
@Execution(ExecutionMode.CONCURRENT)
final class SnapshotRoundConsulIT {

    /// The ways to stop the snapshots of a running schedule, with what the check then says.
    enum Fault {
        STORE_GONE("mount it into the container"),
        STORE_OF_ANOTHER_CLUSTER("the store has those of another cluster"),
        DAMAGED_MARKER("is damaged"),
        NO_TEMPORARY_DIRECTORY("set TMPDIR"),
        UPLOAD_FAILS("can't write");

        private final String note;

        Fault(String note) {
            this.note = note;
        }
    }

    private final String address = Subnet.reserve().address(11);
    private final RecordedLog log = new RecordedLog();
    private final Step step = DutyDriver.firstStep(Duty.SNAPSHOT, log.log());
    private final Map<String, String> variables = new HashMap<>();

    @TempDir
    private Path home;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each test starts it with flags of its own
    private Running server;

    @SuppressWarnings("NullAway.Init")
    private ConsulClient agent;

    @ParameterizedTest
    @EnumSource
    void turnsTheCheckCriticalAndNamesTheCause(Fault fault) throws IOException {
        start("1s");
        round();
        assertEquals(1, snapshots().size(), log::toString);

        cause(fault);

        Eventually.until(() -> "a critical check, not " + check(), () -> {
            round();
            return isCheck("critical", fault.note);
        });
    }

    @Test
    void turnsTheCheckCriticalIfConsulGivesNoSnapshot() throws IOException {
        start("1h", "-hcl=http_config { block_endpoints = [\"/v1/snapshot\"] }");
        variables.put("CONSUL_SNAPSHOT_RESTORE", "off");

        round();

        assertTrue(isCheck("critical", "http_config.block_endpoints forbids the request"), this::check);
    }

    /// As when the operator hangs, or can't be started.
    @Test
    void turnsTheCheckCriticalWithoutAnotherRound() throws IOException {
        start("1s");

        round();

        Eventually.until(() -> "a critical check, not " + check(), () -> isCheck("critical", "newest snapshot"));
    }

    @Test
    void letsTheCheckPassForTwoIntervalsFromTheNewestSnapshotWhateverFailsMeanwhile() throws IOException {
        start("1h");
        round();
        Instant overdue = snapshots().getFirst().time().plus(Duration.ofHours(2));

        cause(Fault.STORE_GONE);
        round();

        assertTrue(isCheck("passing", Fault.STORE_GONE.note), this::check);
        String service = ask("GET", "/v1/agent/service/consul-snapshot", "");
        assertTrue(service.contains(overdue.toString()), service);
    }

    @Test
    void takesASnapshotThoughOneIsDatedInTheFuture() throws IOException {
        start("1h");
        variables.put("CONSUL_SNAPSHOT_RESTORE", "off");
        Files.createFile(store().resolve("29990101T000000Z_dc1_1_1.8.7_0123456789abcdef.snap"));

        round();

        assertEquals(2, snapshots().size(), log::toString);
    }

    @Test
    void takesSnapshotsLessAndLessOftenWhileUploadsFail() throws IOException {
        start("1h");
        cause(Fault.UPLOAD_FAILS);

        assertEquals(new Next.After(Duration.ofSeconds(5)), round());
        for (int i = 0; i < 7; i++) {
            round();
        }
        assertEquals(new Next.After(Duration.ofMinutes(15)), round());
    }

    @Test
    void goesOnAfterItsKeysWereDeleted() throws IOException {
        start("1s");
        round();
        String id = ask("GET", "/v1/kv/consul-launcher/cluster?raw", "");

        ask("DELETE", "/v1/kv/consul-launcher/?recurse", "");

        awaitSnapshotAfter(snapshots().getFirst());
        assertEquals(id, ask("GET", "/v1/kv/consul-launcher/cluster?raw", ""));
    }

    /// The marker names two more servers, of which EC2 can't be asked.
    @Test
    void goesOnAsTheOnlySurvivorOnceTheStoreIsQuiet() throws IOException {
        start("1s");
        round();
        addToMarker(" other-1 other-2", "");

        awaitSnapshotAfter(snapshots().getFirst());
    }

    @Test
    void leavesAQuietStoreAloneAsTheFormerServerOfAClusterWithAnotherTag() throws IOException {
        start("1s");
        round();
        addToMarker(" other-1 other-2", "");
        Files.writeString(store().resolve(ClusterMarker.OWNER), "scope=tag:Role%3Dother\n", StandardOpenOption.APPEND);
        var before = snapshots();
        Instant quiet = Instant.now().plusSeconds(2);
        Eventually.until(() -> "two intervals", () -> Instant.now().isAfter(quiet));

        round();

        assertEquals(before, snapshots());
    }

    @Test
    void takesTheStoreOfAnOwnerThatGotItByHandWithAnEarlierSnapshotsId() throws IOException {
        start("1s");
        round();
        addToMarker(" other-1 other-2", "@2026-12-17T12:00:00Z");

        awaitSnapshotAfter(snapshots().getFirst());
    }

    private void addToMarker(String servers, String toId) throws IOException {
        Path marker = store().resolve(ClusterMarker.OWNER);
        List<String> lines = Files.readAllLines(marker).subList(0, 2);
        Files.write(
                marker,
                lines.stream()
                        .map(line -> line.replaceFirst(" ", toId + " ") + servers)
                        .toList());
    }

    @Test
    void goesOnAfterAnImportAndKeepsTheEarlierSnapshots() throws IOException {
        start("1s");
        variables.put("CONSUL_SNAPSHOT_RETAIN", "1");
        ask("PUT", "/v1/kv/imported", "yes");
        Path file = home.resolve("import.snap");
        RealConsul.find().run(address, "snapshot", "save", file.toString()).exits(0);
        ask("DELETE", "/v1/kv/imported", "");
        round();
        SnapshotName earlier = snapshots().getFirst();

        RealConsul.find().run(address, "snapshot", "restore", file.toString()).exits(0);

        SnapshotName newest = earlier;
        for (int i = 0; i < 3; i++) {
            newest = awaitSnapshotAfter(newest);
        }
        assertEquals(earlier, snapshots().getLast());
        assertTrue(snapshots().size() < 4, "later ones expire");
        assertEquals("yes", ask("GET", "/v1/kv/imported?raw", ""));
        assertEquals(0, log.count("restore latest"), log::toString);
    }

    private void cause(Fault fault) throws IOException {
        Path marker = store().resolve(ClusterMarker.OWNER);
        switch (fault) {
            case STORE_GONE -> Files.move(store(), home.resolve("away"));
            case STORE_OF_ANOTHER_CLUSTER -> Files.writeString(marker, "other 2026-01-01T00:00:00Z i-00000009\n");
            case DAMAGED_MARKER -> Files.writeString(marker, "some other text\n");
            case NO_TEMPORARY_DIRECTORY ->
                variables.put("TMPDIR", home.resolve("none").toString());
            case UPLOAD_FAILS -> {
                // An upload begins by deleting abandoned parts. Permissions wouldn't stop root.
                Path part = store().resolve("abandoned.consul-launcher-part");
                Files.createDirectories(part.resolve("content"));
                Files.setLastModifiedTime(part, FileTime.from(Instant.EPOCH));
            }
        }
    }

    private void start(String interval, String... flags) throws IOException {
        Files.createDirectory(store());
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + store());
        variables.put("CONSUL_SNAPSHOT_INTERVAL", interval);
        variables.put("CONSUL_SNAPSHOT_RESTORE", "auto");
        variables.put("TMPDIR", home.toString());
        String newServer = "-node-meta=" + AgentSelf.EMPTY_SINCE + ":" + Instant.now();
        server = RealConsul.find()
                .command("agent", "-dev", "-bind=" + address, "-client=" + address, newServer, List.of(flags))
                .start();
        agent = new ConsulClient(
                new ConsulApiSettings.Address.Tcp(false, address, 8500),
                settings().consulApi(),
                Eventually.PATIENCE);
        Eventually.until(
                () -> "a write: " + server, () -> new StateClient(agent).write("first", "") instanceof ApiAnswer.Ok);
    }

    private Settings settings() {
        return Settings.read(new Environment(variables));
    }

    private Next round() {
        TaggedInstances ec2 = () -> {
            throw new AssertionError("EC2 is asked without a tag");
        };
        ClusterObserver observer =
                new ClusterObserver(Optional.empty(), new ConsulAgents(agent, agent::at), ec2, InstantSource.system());
        return new SnapshotTask(settings(), agent, observer, new LauncherFiles(home), log.log()).run(step);
    }

    private SnapshotName awaitSnapshotAfter(SnapshotName last) throws IOException {
        Eventually.until(() -> "another snapshot: " + log, () -> {
            round();
            return !snapshots().getFirst().equals(last);
        });
        return snapshots().getFirst();
    }

    private Path store() {
        return home.resolve("store");
    }

    /// The newest first.
    private List<SnapshotName> snapshots() throws IOException {
        return new FileSnapshotStore(store())
                .list().stream().map(StoredSnapshot::name).toList();
    }

    private String check() {
        return ask("GET", "/v1/health/checks/consul-snapshot", "");
    }

    private boolean isCheck(String status, String note) {
        JsonNode check =
                Unchecked.io(() -> new ObjectMapper().readTree(check())).path(0);
        return check.path("Status").asText().equals(status)
                && check.path("Notes").asText().contains(note);
    }

    private String ask(String method, String path, String body) {
        return Unchecked.io(() -> {
            URI uri = URI.create("http://" + address + ":8500" + path);
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
            connection.setRequestMethod(method);
            if (!body.isEmpty()) {
                connection.setDoOutput(true);
                connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            }
            try (InputStream answer = connection.getInputStream()) {
                return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
            }
        });
    }
}
