package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Three servers and a client that know of each other only what EC2 and `CONSUL_RETRY_JOIN` tell their launchers: how
/// they form a cluster, and what a reload, a stop and the end of an instance come to. The tests share the cluster,
/// which they take apart one after the other.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(6)
final class ClusterConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final List<LocalAgent.Spec> SERVERS = List.of(
            LocalAgent.Spec.server("i-0bb00000000000011", SUBNET.address(11)).inZone("eu-central-1a"),
            LocalAgent.Spec.server("i-0bb00000000000012", SUBNET.address(12)).inZone("eu-central-1b"),
            LocalAgent.Spec.server("i-0bb00000000000013", SUBNET.address(13)).inZone("eu-central-1c"));
    private static final LocalAgent.Spec CLIENT = LocalAgent.Spec.client("i-0bb00000000000014", SUBNET.address(14));

    private LocalCluster cluster;
    private LocalAgent client;

    @BeforeAll
    void form(@TempDir Path directory) {
        cluster = LocalCluster.ofBuiltLauncher(
                directory, SERVERS.stream().map(LocalAgent.Spec::address).toList());
        SERVERS.forEach(this::start);
        client = cluster.start(CLIENT);
        cluster.awaitFormed();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    /// Without Consul's own clean-up of failed servers: here it is seen what the launcher does.
    private void start(LocalAgent.Spec server) {
        cluster.start(
                server,
                Map.of(
                        "CONSUL_LOCAL_CONFIG",
                        "{\"performance\": {\"raft_multiplier\": 1}, \"retry_interval\": \"1s\","
                                + " \"autopilot\": {\"cleanup_dead_servers\": false}}"));
    }

    private LocalAgent server(int index) {
        return cluster.agent(SERVERS.get(index).id());
    }

    @Test
    @Order(1)
    void electsALeaderThatEverybodyKnows() {
        List<LocalAgent.Member> expected = List.of(
                new LocalAgent.Member("i-0bb00000000000011", SUBNET.address(11) + ":8301", "alive", "server"),
                new LocalAgent.Member("i-0bb00000000000012", SUBNET.address(12) + ":8301", "alive", "server"),
                new LocalAgent.Member("i-0bb00000000000013", SUBNET.address(13) + ":8301", "alive", "server"),
                new LocalAgent.Member("i-0bb00000000000014", SUBNET.address(14) + ":8301", "alive", "client"));
        // On a busy machine one may be taken for failed for a moment.
        LocalCluster.until(() -> expected + ", not " + client.members(), () -> expected.equals(client.members()));
        cluster.awaitFormed();
        LocalCluster.until("the catalog to have the node's metadata", () -> {
            String nodes = client.get("/v1/catalog/nodes?node-meta=instance-type:t3.small"
                            + "&node-meta=availability-zone:eu-central-1b")
                    .orElse("");
            return nodes.contains("\"i-0bb00000000000012\"") && !nodes.contains("\"i-0bb00000000000011\"");
        });
    }

    @Test
    @Order(2)
    void reloadsOnHup() throws IOException {
        assertEquals("{}", client.get("/v1/agent/services").orElseThrow().strip());
        Files.writeString(
                Path.of(client.environment().get("CONSUL_CONFIG_DIR"), "service.json"),
                "{\"service\": {\"name\": \"web\", \"port\": 80}}");

        client.process().signal("HUP");

        LocalCluster.until(
                "the new service",
                () -> client.get("/v1/agent/services").orElse("").contains("\"web\""));
    }

    /// In awsvpc mode, with a client as a container of each task.
    @Test
    @Order(3)
    void registersTheClientsOfTwoTasksOnOneInstance() {
        cluster.ec2().command("launch", "id=i-0bb00000000000016,address=" + SUBNET.address(16));
        List<LocalAgent> tasks = new ArrayList<>();
        for (int i = 7; i <= 8; i++) {
            LocalAgent.Spec task =
                    LocalAgent.Spec.client("158d1c8083dd49d6b527399fd6414f5" + i, SUBNET.address(10 + i));
            cluster.ec2().command("task", "id=" + task.id() + ",network=awsvpc,address=" + task.address());
            String metadata = cluster.ec2().endpoint(SUBNET.address(16));
            tasks.add(cluster.start(
                    task,
                    Map.of(
                            "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                            metadata,
                            "ECS_CONTAINER_METADATA_URI_V4",
                            metadata + "/ecs/" + task.id())));
        }
        cluster.awaitFormed();

        LocalCluster.until("both in the catalog, with their instance", () -> {
            String nodes = client.get("/v1/catalog/nodes?node-meta=instance-id:i-0bb00000000000016")
                    .orElse("");
            return tasks.stream()
                    .allMatch(task -> nodes.contains("\"" + task.spec().id() + "\""));
        });
        tasks.forEach(task -> assertEquals(0, task.stop(), task::log));
    }

    /// With the file that has the answer to health checks while it runs.
    @Test
    @Order(4)
    void letsAClientLeaveWhenItIsStopped() {
        Path ready = Path.of(client.environment().get("CONSUL_DATA_DIR"), ".launcher-ready");
        LocalCluster.until("the file", () -> Files.exists(ready));
        assertEquals(0, cluster.ask(client, "ready").exitCode());

        assertEquals(0, client.stop(), client::log);

        server(0).awaitStatus(CLIENT.id(), "left");
        assertTrue(Files.notExists(ready), "no agent, no file");
    }

    @Test
    @Order(5)
    void keepsAServerAMemberWhenItIsStoppedAndStartedAgain() throws IOException {
        LocalAgent third = server(2);
        Path nodeId = Path.of(third.environment().get("CONSUL_DATA_DIR"), "node-id");
        String before = Files.readString(nodeId);

        // Consul's own exit code for a server that TERM ends.
        assertEquals(1, third.stop(), third::log);

        server(0).awaitStatus(third.spec().id(), "failed");
        server(0).awaitPeers(3);
        start(third.spec());
        cluster.awaitFormed();
        assertEquals(before, Files.readString(nodeId));
    }

    /// While one of three servers is down, the two others are the quorum: a third that left would take it away. As
    /// soon as the cluster can bear it, it leaves.
    @Test
    @Order(6)
    void staysWhereTheClusterCannotBearALeave() {
        server(2).stop();
        server(0).awaitStatus(SERVERS.get(2).id(), "failed");
        // A new leader says nothing of any server at first.
        LocalCluster.until("autopilot to notice", () -> {
            String health = server(0).get("/v1/operator/autopilot/health", 429).orElse("");
            return health.split("\"Healthy\":false", -1).length == 3
                    && health.split("\"Healthy\":true", -1).length == 3;
        });
        LocalAgent going = server(1);

        cluster.ec2().command("notice", "id=" + going.spec().id() + ",kind=autoscaling");

        going.awaitLog("not leaving the cluster: only 1 of the 2 voters that would be left are healthy");
        assertTrue(going.log().contains("the autoscaling group takes this instance out"), going::log);
        assertFalse(going.log().contains("launcher: leaving the cluster: "), going::log);
        server(0).awaitPeers(3);

        start(SERVERS.get(2));

        server(0).awaitStatus(going.spec().id(), "left");
        assertEquals(0, going.stop(), going::log);
        server(0).awaitPeers(2);
    }

    /// A server comes back as a new instance, and then one whose Spot capacity is taken back leaves by itself, two
    /// minutes ahead.
    @Test
    @Order(7)
    void leavesOnANoticeAndWaitsToBeStopped() {
        cluster.ec2().command("notice", "id=" + SERVERS.get(1).id() + ",kind=none");
        start(SERVERS.get(1));
        cluster.awaitFormed();
        LocalCluster.until(
                "all servers to be healthy voters",
                () -> server(0).get("/v1/operator/autopilot/health").isPresent());
        LocalAgent going = server(2);

        cluster.ec2().command("notice", "id=" + going.spec().id() + ",kind=spot");

        server(0).awaitStatus(going.spec().id(), "left");
        server(0).awaitPeers(2);
        going.awaitLog("waiting for the end");
        assertTrue(going.process().isAlive(), "ended, it would be started again and join");
        assertTrue(going.log().contains("the Spot instance is to terminate at 20"), going::log);
        assertEquals(0, going.stop(), going::log);
    }
}
