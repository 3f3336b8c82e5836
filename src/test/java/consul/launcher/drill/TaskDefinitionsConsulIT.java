package consul.launcher.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.drill.stage.ServiceTemplate;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Real agents with ACLs and TLS, and with the variables and the health check of the shipped task definitions.
@Tag("nightly")
@Order(3)
@Execution(ExecutionMode.CONCURRENT)
final class TaskDefinitionsConsulIT {

    @TempDir
    private Path directory;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each test forms it on addresses of its own
    private LocalCluster cluster;

    private final Subnet subnet = Subnet.reserve();
    private List<String> addresses = List.of();
    private final Map<String, String> secrets = new TreeMap<>();

    @Test
    void admitOnlyAServerThatVotes() {
        List<LocalAgent> servers = form(3);
        LocalAgent stays = servers.getFirst();
        LocalAgent deployed = servers.getLast();
        deployed.stop();

        LocalAgent foreign = start(deployed.spec(), ClusterSecrets.certificates(cluster));
        awaitFailure(foreign, "locked out");
        foreign.kill();

        awaitHealthy(start(deployed.spec(), Map.of()));
        String raft = stays.get("/v1/operator/raft/configuration").orElseThrow();
        assertEquals(
                3, Pattern.compile("\"Voter\":true").matcher(raft).results().count(), raft);
    }

    @Test
    void keepTheSurvivorAndTheClientThroughAnOutage() {
        List<LocalAgent> servers = form(3);
        LocalAgent survivor = servers.getFirst();
        LocalAgent client = startClient(Map.of());
        awaitService(client);
        LocalCluster.until(
                "the survivor to have the service",
                () -> survivor.get("/v1/health/service/web?stale&passing")
                        .orElse("")
                        .contains(client.spec().id()));

        servers.subList(1, 3).forEach(LocalAgent::kill);
        LocalCluster.until("nobody to be ready", () -> !survivor.isReady() && !client.isReady());
        check(survivor).exits(0);
        check(client).exits(0);
        // Only until the survivor restarts: a server that hasn't seen a leader since its start serves no stale read.
        LocalCluster.until(
                "DNS to find the service", () -> Dns.resolve("web", client).isPresent());

        survivor.kill();
        awaitHealthy(start(survivor.spec(), Map.of()));
        check(client).exits(0);
    }

    @Test
    void keepAStoppedClientsServicesForItsNextTaskButNotForDays() {
        LocalAgent server = form(1).getFirst();
        LocalAgent client = startClient(Map.of());
        awaitService(client);
        boolean hasTimeout = server.get("/v1/agent/members").orElseThrow().contains("\"rc_tm\":\"15m0s\"");
        assertEquals(!cluster.consul().version().startsWith("Consul v1.8."), hasTimeout);

        client.stop();

        server.awaitStatus(client.spec().id(), "failed");
        assertTrue(server.get("/v1/catalog/service/web")
                .orElseThrow()
                .contains(client.spec().id()));
    }

    /// Its certificate is of the new cluster's own authority, which the restore replaces.
    @Test
    void replaceAClientThatARestoreHasLockedOut() {
        LocalAgent lost = form(1).getFirst();
        String snapshot = directory.resolve("snapshot").toString();
        startClient(Map.of()).kill();
        runSnapshot(lost, "save", snapshot);
        lost.kill();
        Unchecked.delete(lost.data());
        LocalAgent server = start(lost.spec(), Map.of());
        LocalAgent client = startClient(Map.of());

        runSnapshot(server, "restore", snapshot);
        server.stop();
        start(server.spec(), Map.of());

        // Now and then Consul has renewed the certificate in time.
        BooleanSupplier works = () -> client.get("/v1/catalog/nodes").isPresent();
        LocalCluster.until(
                "the client to fail, or to work",
                () -> check(client).stdout().contains("locked out") || works.getAsBoolean());
        if (!works.getAsBoolean()) {
            client.stop();
            startClient(Map.of());
        }
        awaitService(client);
    }

    private void runSnapshot(LocalAgent server, String command, String file) {
        String token = "-token=" + secrets.get(ClusterSecrets.MANAGEMENT);
        cluster.consul()
                .run(server.spec().address(), "snapshot", command, token, file)
                .exits(0);
    }

    @Test
    void workInExecMode() {
        LocalAgent server = form(1).getFirst();
        LocalAgent client = startClient(Map.of("CONSUL_LAUNCHER_MODE", "exec"));

        server.kill();
        cluster.ask(client, "ready").exits(1);
        check(client).exits(0);

        client.kill();
        check(client).exits(1);
    }

    private List<LocalAgent> form(int count) {
        addresses = IntStream.range(11, 11 + count).mapToObj(subnet::address).toList();
        cluster = LocalCluster.ofBuiltLauncher(directory, addresses);
        secrets.putAll(ClusterSecrets.all(cluster));
        cluster.useToken(secrets.getOrDefault(ClusterSecrets.MANAGEMENT, ""));
        List<LocalAgent> servers = new ArrayList<>();
        for (String address : addresses) {
            servers.add(start(LocalAgent.Spec.server("i-0ec0000000000000" + servers.size(), address), Map.of()));
        }
        servers.forEach(this::awaitHealthy);
        return servers;
    }

    private LocalAgent startClient(Map<String, String> more) {
        LocalAgent client = start(LocalAgent.Spec.client("i-0ec00000000000041", subnet.address(41)), more);
        // Without a container, a check before Consul's start would take the server for this agent.
        LocalCluster.until(client::logTail, client::answers);
        awaitHealthy(client);
        return client;
    }

    private LocalAgent start(LocalAgent.Spec spec, Map<String, String> more) {
        Map<String, String> variables = new TreeMap<>(template(spec).environment());
        variables.put("CONSUL_HTTP_ADDR", spec.address() + ":8500");
        variables.putAll(secrets);
        variables.putAll(more);
        if (spec.role() == LocalAgent.Role.CLIENT) {
            variables.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        }
        return cluster.start(spec, variables);
    }

    private static void awaitService(LocalAgent client) {
        String service = "{\"Name\": \"web\"}";
        LocalCluster.until("the registration", () -> client.as("").put("/v1/agent/service/register", service) == 200);
        LocalCluster.until("DNS to find it", () -> Dns.resolve("web", client).isPresent());
    }

    private void awaitHealthy(LocalAgent agent) {
        LocalCluster.until(
                () -> agent + " to pass: " + check(agent), () -> check(agent).exitCode() == 0);
    }

    private void awaitFailure(LocalAgent agent, String why) {
        LocalCluster.until(
                () -> "'" + why + "' of " + agent,
                () -> check(agent).exits(1).stdout().contains(why));
    }

    private Running.Finished check(LocalAgent agent) {
        return cluster.shell(agent, template(agent.spec()).check());
    }

    private ServiceTemplate template(LocalAgent.Spec spec) {
        return ServiceTemplate.of(cluster.launcher(), spec.role());
    }
}
