package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.StateClient;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.contract.NeedsRoot;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.StallingDisk;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The status line, `status` and `doctor` in a cluster whose leader answers reads, but takes no write.
@Tag("slow")
final class WriteOutageConsulIT {
    private static final List<String> ADDRESSES = Subnet.reserve().addresses(11, 12, 13);

    /// Sends the log through a pipe, as Docker does.
    private static final String PIPED_LOG = """
            [[ $1 != run ]] || exec > >(exec cat) 2>&1
            exec "$launcher" "$@"
            """;

    private final List<LocalAgent.Spec> instances = IntStream.range(0, 3)
            .mapToObj(number -> LocalAgent.Spec.server("i-0aa0000000000001" + number, ADDRESSES.get(number)))
            .toList();
    private final Map<LocalAgent.Spec, StallingDisk> disks = new HashMap<>();

    private LocalCluster cluster;

    @SuppressWarnings("NullAway.Init") // set by form
    private LocalAgent leader;

    private List<LocalAgent> followers = List.of();

    @BeforeEach
    void createCluster(@TempDir Path directory) {
        cluster = LocalCluster.ofBuiltLauncher(directory, ADDRESSES);
    }

    @AfterEach
    void endCluster() {
        disks.values().forEach(StallingDisk::close);
        cluster.running().forEach(LocalAgent::kill);
        cluster.close();
    }

    @NeedsRoot
    @Test
    void namesTheLeaderAndItsDiskIfThatStalls() {
        mountDisks();
        Map<String, String> secrets = ClusterSecrets.all(cluster);
        cluster.useToken(Objects.requireNonNull(secrets.get(ClusterSecrets.MANAGEMENT)));
        form(secrets);

        diskOf(leader.spec()).stall();

        try (Running doctor = cluster.command(leader, "doctor").start()) {
            assertOutage(followers.getFirst(), "look at the leader's disk and its log driver");
            assertTrue(doctor.await().exits(1).stdout().contains("a disk has stalled"), doctor::toString);
        }
        awaitStatusLines(cluster.running(), 0);
        String status = cluster.ask(leader, "status", "--json", "--timeout=15s")
                .exits(2)
                .stdout();
        assertTrue(status.contains("this agent's disk"), status);
        cluster.ask(followers.getFirst(), "ready").exits(0);
        cluster.ask(followers.getFirst(), "health").exits(0);

        diskOf(leader.spec()).resume();
        awaitStatusLines(cluster.running(), 1);
    }

    @NeedsRoot
    @Test
    void namesBothFollowersIfTheirDisksStall() {
        mountDisks();
        form(Map.of());

        followers.forEach(follower -> diskOf(follower.spec()).stall());

        String names = followers.getFirst().spec().id() + ", "
                + followers.getLast().spec().id();
        assertOutage(leader, "keep the leader running, and look at the disks of " + names);
        awaitStatusLines(cluster.running(), 0);
        assertReadsOutlastHangingWrites();
    }

    @Test
    void namesTheLeaderIfItsLogBlocksAtASnapshot() {
        instances.forEach(instance -> cluster.wrapLauncher(instance, PIPED_LOG));
        form(Map.of());
        String reader = Long.toString(leader.processes("cat").getFirst().pid());

        Running.send("STOP", reader);
        Command.of("dd", "if=/dev/zero", "of=/proc/" + reader + "/fd/0", "bs=1", "oflag=nonblock")
                .run()
                .exits(1);
        LocalCluster.until("a snapshot to block the writes", () -> {
            leader.get("/v1/snapshot", 200, 1000);
            return leader.put("/v1/kv/key", "value", 3000) == 0;
        });

        assertOutage(followers.getFirst(), "look at the leader's disk and its log driver");
        awaitStatusLines(followers, 0);

        Running.send("CONT", reader);
        awaitStatusLines(cluster.running(), 1);
    }

    private StallingDisk diskOf(LocalAgent.Spec instance) {
        return Objects.requireNonNull(disks.get(instance));
    }

    private void mountDisks() {
        instances.forEach(instance -> disks.put(instance, new StallingDisk(cluster, instance)));
    }

    private void form(Map<String, String> secrets) {
        List<LocalAgent> servers =
                instances.stream().map(instance -> start(instance, secrets)).toList();
        cluster.awaitFormed();
        for (LocalAgent server : servers) {
            LocalCluster.until(
                    server::logTail, () -> cluster.ask(server, "health").exitCode() == 0);
        }
        awaitStatusLines(servers, 1);
        String address = servers.getFirst().leader().orElseThrow();
        leader = servers.get(ADDRESSES.indexOf(address.replace(":8300", "")));
        followers = servers.stream().filter(server -> server != leader).toList();
    }

    /// With Consul's default timing, so that a busy machine causes no election.
    private LocalAgent start(LocalAgent.Spec instance, Map<String, String> secrets) {
        Map<String, String> variables = cluster.variables("", ADDRESSES);
        variables.putAll(secrets);
        variables.put("CONSUL_HTTP_ADDR", instance.at(8500));
        variables.put("CONSUL_STATUS_LOG", "own");
        variables.put("CONSUL_LAUNCHER_JVM_OPTIONS", "-Dconsul.launcher.statusSeconds=5");
        if (disks.containsKey(instance)) {
            variables.put("CONSUL_DATA_DIR", diskOf(instance).data().toString());
        }
        return cluster.start(instance, variables);
    }

    private void assertOutage(LocalAgent asked, String remedy) {
        try (Running status = cluster.command(asked, "status").start();
                Running doctor = cluster.command(asked, "doctor").start()) {
            for (Running.Finished said :
                    List.of(status.await().exits(2), doctor.await().exits(1))) {
                assertTrue(
                        said.stdout().contains("the leader " + leader.spec().id() + " takes no write"), said::toString);
                assertTrue(said.stdout().contains(remedy), said::toString);
            }
        }
    }

    /// As many runs of `status` would, this leaves more writes open than the 200 connections that Consul allows.
    private void assertReadsOutlastHangingWrites() {
        var address = new ConsulApiSettings.Address.Tcp(false, leader.spec().address(), 8500);
        var settings = ConsulApiSettings.from(new Environment(Map.of()));
        var state = new StateClient(Unchecked.io(() -> new ConsulClient(address, settings, Eventually.PATIENCE)));
        for (int run = 0; run < 250; run++) {
            state.writeNothing(Duration.ofMillis(30));
        }
        // A new connection, which this JVM's pool wouldn't make.
        cluster.shell(leader, "consul catalog nodes -stale").exits(0);
    }

    private static void awaitStatusLines(List<LocalAgent> servers, int hasLeader) {
        for (LocalAgent server : servers) {
            LocalCluster.until(server::logTail, () -> lastStatusLine(server).contains("\"leader\":" + hasLeader));
        }
    }

    private static String lastStatusLine(LocalAgent server) {
        return server.log().lines().filter(line -> line.contains("\"mark\":")).reduce("", (_, later) -> later);
    }
}
