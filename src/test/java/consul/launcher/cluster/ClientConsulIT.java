package consul.launcher.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.SnapshotService;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.Answers;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What applications get from the client on their instance on an ordinary day.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class ClientConsulIT extends WithSnapshots {

    private static final String REGISTER = "/v1/agent/service/register";
    private static final int CLIENT = 4;

    private final List<Socket> connections = new ArrayList<>();

    @AfterEach
    void closeConnections() throws IOException {
        for (Socket connection : connections) {
            connection.close();
        }
    }

    @Test
    void staysInADeploymentAndServesItsApplicationsToTheEndOfItsInstance() {
        LocalAgent server = startSecureServer();
        variables.put("CONSUL_LEAVE", "with-instance");
        LocalAgent deployed = ready(startClient(CLIENT));
        register(deployed, "web");
        deployed.stop();
        assertTrue(deployed.log().contains("this agent stays a member"), deployed::logTail);

        LocalAgent client = ready(startClient(CLIENT));
        stopWithInstance(client);
        client.awaitLog("serves until these are deregistered: [web]");

        assertEquals(200, client.as("").put("/v1/agent/service/deregister/web", ""));
        client.process().await().exits(0);
        server.awaitStatus(client.spec().id(), "left");
        assertFalse(client.log().contains("nearly over"), client::logTail);
    }

    @Test
    void leavesWithItsInstanceThoughAnApplicationNeverDeregisters() {
        LocalAgent server = startPlainServer();
        variables.put("CONSUL_LEAVE", "with-instance");
        variables.put("CONSUL_STOP_TIMEOUT", "14s");
        LocalAgent client = ready(startClient(CLIENT));
        register(client, "web");

        stopWithInstance(client);

        client.awaitLog("still registered: [web]");
        server.awaitStatus(client.spec().id(), "left");
    }

    /// The standby has only the tag, and Consul can't search by it without the task's credentials.
    @Test
    void isTakenOverByAStandbyWhileTheEcsAgentIsDown() {
        startSecureServer();
        cluster.ec2().command("task", "id=client,network=host");
        variables.put("ECS_CONTAINER_METADATA_URI_V4", cluster.ec2().endpoint("127.0.0.1") + "/ecs/client");
        LocalAgent first = ready(startClient(CLIENT));
        register(first, "web");
        variables.put("CONSUL_LOCAL_CONFIG", "{}");
        variables.put("CONSUL_STANDBY", "true");
        variables.put("CONSUL_LEAVE", "with-instance");
        LocalAgent standby = startClient(CLIENT);
        standby.awaitLog("the servers for a takeover are");

        cluster.ec2().command("fault", "api=ecs,status=503,times=-1");
        cluster.ec2().command("fault", "api=ec2,status=503,times=-1");
        first.kill();

        Eventually.until(
                standby::logTail,
                () -> standby.get("/v1/health/service/web?passing").orElse("").contains("web"));
    }

    @Test
    void getsItsNodeBackFromAStandbyWithoutALeaveWhileItsInstanceIsDrained() {
        LocalAgent server = startPlainServer();
        variables.put("CONSUL_LEAVE", "with-instance");
        variables.put("CONSUL_STANDBY", "true");
        LocalAgent standby = ready(startClient(CLIENT));
        variables.remove("CONSUL_STANDBY");
        cluster.ec2().command("notice", "kind=autoscaling,id=" + standby.spec().id());

        LocalAgent client = cluster.start(standby.spec(), variables);

        standby.process().await();
        ready(client);
        assertFalse(server.log().contains("EventMemberLeave"), server::logTail);
    }

    @Test
    void getsNoServersFromAStandbySoThatAWrongTagStopsItsDeployment() {
        LocalAgent server = startSecureServer();
        variables.put("CONSUL_LEAVE", "with-instance");
        variables.put("CONSUL_STANDBY", "true");
        LocalAgent standby = ready(startClient(CLIENT));
        variables.remove("CONSUL_STANDBY");
        variables.put("CONSUL_LOCAL_CONFIG", "{}");
        variables.put("TAG_VALUE", "mistyped");

        LocalAgent client = startClient(CLIENT);
        standby.process().await();

        client.awaitLog("discover-aws");
        assertFalse(client.log().contains("-retry-join " + server.spec().address()), client::log);
        cluster.ask(client, "health").exits(1);
    }

    @Test
    void letsTheLauncherWorkWhileApplicationsHoldAllConnections() throws IOException {
        prepare("\"limits\": {\"http_max_conns_per_client\": 20}, ");
        variables.put("CONSUL_SNAPSHOT_INTERVAL", "5s");
        LocalAgent server = ready(startServer(1));
        server.awaitLog("saved snapshot");
        cluster.awaitVoter(server);

        // One more at each look, since a request of the launcher's may have had one of the places.
        holdConnections(server, 20);
        Eventually.until(server::logTail, () -> {
            if (cluster.consul().run(server.spec().address(), "members").exitCode() == 0) {
                holdConnections(server, 1);
            }
            return server.log().contains("raise that limit");
        });
        int snapshots = stored("").size();

        cluster.ask(server, "ready", "--voter").exits(0);
        cluster.ask(server, "snapshot", "save").exits(0);
        assertTrue(stored("").size() > snapshots);
        assertFalse(server.log().contains("no leader any more"), server::logTail);
    }

    @Test
    void takesAsManyConnectionsAsItsVariableSays() throws IOException {
        variables.put("CONSUL_MAX_CONNS_PER_CLIENT", "400");
        LocalAgent server = startPlainServer();

        holdConnections(server, 250);

        cluster.consul().run(server.spec().address(), "members").exits(0);
    }

    @Test
    void believesOnlyTheServersAboutSnapshots() {
        prepare("");
        LocalAgent server = startServer(1);
        server.awaitLog("saved snapshot");
        LocalAgent client = ready(startClient(CLIENT));
        client.put(REGISTER, "{\"Name\": \"consul-snapshot\", \"Meta\": {\"overdue\": \"2999-01-01T00:00:00Z\"}}");
        LocalCluster.until(
                "the client's service in the catalog",
                () -> server.get("/v1/catalog/service/consul-snapshot")
                        .orElseThrow()
                        .contains("2999"));

        Instant overdue = Answers.value(new SnapshotService(open(server), InstantSource.system()).overdueAt());
        assertTrue(overdue.isBefore(Instant.parse("2998-01-01T00:00:00Z")), overdue::toString);
    }

    /// Both servers' addresses stand for the one name that leads to whichever runs.
    @Test
    void joinsAgainWithoutATagWhenAllServersAreReplaced() {
        LocalAgent old = startPlainServer();
        variables.keySet().removeAll(List.of("TAG_KEY", "TAG_VALUE"));
        LocalAgent client = ready(startClient(CLIENT));

        lose(old, "terminate");
        LocalAgent replacement = startServer(2);

        Optional<String> leader = Optional.of(replacement.spec().address() + ":8300");
        Eventually.until(
                "the new leader", Duration.ofMinutes(2), () -> client.leader().equals(leader));
    }

    /// The template stands for any entry that only Consul's first join resolves, such as `provider=aws service=ecs`.
    @Test
    void saysThatItIsLostIfNothingCanFindItsServersAgain() {
        LocalAgent old = startPlainServer();
        variables.keySet().removeAll(List.of("TAG_KEY", "TAG_VALUE"));
        String join = "{{ \\\"" + old.spec().address() + "\\\" }}";
        variables.put("CONSUL_LOCAL_CONFIG", "{\"retry_join\": [\"" + join + "\"]}");
        LocalAgent client = startClient(CLIENT);
        client.awaitLog("healthy: the agent works");
        List<ProcessHandle> consul = client.processes("consul");

        lose(old, "terminate");

        client.awaitLog("so it is lost if they were replaced");
        String doctor = cluster.ask(client, "doctor").exits(1).stdout();
        assertTrue(doctor.contains("so it is lost if they were replaced"), doctor);
        cluster.ask(client, "health").exits(0);
        assertEquals(consul, client.processes("consul"));
    }

    private LocalAgent startPlainServer() {
        prepare("");
        variables.remove("CONSUL_SNAPSHOT_URL");
        return ready(startServer(1));
    }

    private LocalAgent startSecureServer() {
        prepare("");
        variables.remove("CONSUL_SNAPSHOT_URL");
        variables.putAll(ClusterSecrets.all(cluster));
        cluster.useToken(variables.getOrDefault(ClusterSecrets.MANAGEMENT, ""));
        return ready(startServer(1));
    }

    private static LocalAgent ready(LocalAgent agent) {
        Eventually.until(agent::logTail, () -> agent.isReady() && agent.leader().isPresent());
        return agent;
    }

    private static void register(LocalAgent client, String service) {
        Eventually.until(client::logTail, () -> client.as("").put(REGISTER, "{\"Name\": \"" + service + "\"}") == 200);
    }

    /// The stop follows the announcement at once, before the launcher's next poll.
    private void stopWithInstance(LocalAgent client) {
        cluster.ec2().command("notice", "kind=autoscaling,id=" + client.spec().id());
        client.process().signal("TERM");
    }

    /// Blocking queries for an index that never comes.
    private void holdConnections(LocalAgent agent, int count) throws IOException {
        byte[] query = "GET /v1/kv/key?index=999999999 HTTP/1.1\r\nHost: consul\r\n\r\n".getBytes(UTF_8);
        for (int i = 0; i < count; i++) {
            Socket connection = new Socket(agent.spec().address(), 8500);
            connections.add(connection);
            connection.getOutputStream().write(query);
        }
    }

    private static ConsulClient open(LocalAgent agent) {
        var settings = ConsulApiSettings.from(new Environment(Map.of()));
        var address = new ConsulApiSettings.Address.Tcp(false, agent.spec().address(), 8500);
        return Unchecked.io(() -> new ConsulClient(address, settings, Eventually.PATIENCE));
    }
}
