package consul.launcher.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When `status` advises a restore, on one real server that takes snapshots at the default interval.
final class WaitingRestoreConsulIT {

    private static final String ADVICE = "a restore waits";

    private final String address = Subnet.reserve().address(11);

    @TempDir
    private Path directory;

    @AutoClose
    private LocalCluster cluster;

    private LocalAgent server;

    @BeforeEach
    void createCluster() {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address));
        cluster.share("store");
        server = start("i-0aa00000000000011");
        server.awaitLog("saved snapshot");
    }

    @Test
    void reportsNoRestoreAfterTheKeysWereDeletedOrAnotherClustersDataWasImported() {
        assertEquals(200, server.delete("/v1/kv/?recurse"));
        assertNothingWaits();

        importOwnState();
        assertNothingWaits();
    }

    @Test
    void reportsALostClusterAlsoAfterWritesButNotAfterAnImport() {
        replaceServer();
        LocalCluster.until(this::status, () -> status().contains(ADVICE));

        assertEquals(200, server.put("/v1/kv/written", "since"));
        assertTrue(status().contains(ADVICE), this::status);

        assertEquals(200, server.delete("/v1/kv/consul-launcher/?recurse"));
        importOwnState();
        assertFalse(status().contains(ADVICE), this::status);
    }

    @Test
    void reportsALostClusterButAdvisesNoRestoreWhileTheStoreIsOutOfReach() throws IOException {
        Path away = Files.move(store(), directory.resolve("away"));
        replaceServer();
        server.awaitLog("mount it into the container");

        String undecided = status();
        assertTrue(waits(undecided), undecided);
        assertFalse(undecided.contains(ADVICE), undecided);

        Files.move(away, store());
        LocalCluster.until(this::status, () -> status().contains(ADVICE));
    }

    /// The server gets no leader, which would register the service anew.
    @Test
    void forgetsTheDueTimeOfItsSnapshotsWithItsRaftData() throws IOException {
        server.kill();
        Files.move(server.data().resolve("raft"), directory.resolve("raft-damaged"));
        Map<String, String> variables = new TreeMap<>(server.environment());
        variables.put("BOOTSTRAP_EXPECT", "3");

        server = cluster.start(server.spec(), variables);

        String services = LocalCluster.value(server::logTail, () -> server.get("/v1/agent/services"));
        assertFalse(services.contains("consul-snapshot"), services);
    }

    private void assertNothingWaits() {
        String status = status();
        assertFalse(waits(status) || status.contains(ADVICE), status);
    }

    private static boolean waits(String status) {
        return status.replace(" ", "").contains("\"waiting\":true");
    }

    /// The state has no key of the launcher, like that of a cluster that ran without it.
    private void importOwnState() {
        String file = directory.resolve("old.snap").toString();
        cluster.consul().run(address, "snapshot", "save", file).exits(0);
        cluster.consul().run(address, "snapshot", "restore", file).exits(0);
    }

    private void replaceServer() {
        server.kill();
        cluster.ec2().command("terminate", "id=" + server.spec().id());
        server = start("i-0aa00000000000012");
        LocalCluster.until(server::logTail, server::isReady);
    }

    private LocalAgent start(String instance) {
        Map<String, String> variables = Map.of(
                "CONSUL_SNAPSHOT_URL", "file://" + store(),
                "CONSUL_SNAPSHOT_RESTORE", "advise",
                "CONSUL_HTTP_ADDR", address + ":8500");
        return cluster.start(LocalAgent.Spec.server(instance, address), variables);
    }

    private Path store() {
        return directory.resolve("store");
    }

    private String status() {
        return cluster.ask(server, "status", "--json").stdout();
    }
}
