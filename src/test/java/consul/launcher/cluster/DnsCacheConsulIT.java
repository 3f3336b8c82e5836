package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A client with `CONSUL_STALE_LOOKUPS` answers no worse than one without the DNS cache.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Needs("curl")
final class DnsCacheConsulIT extends WithSnapshots {

    private static final String RESTART = "restarting Consul";

    @Test
    void aPreparedQueryFollowsItsService() {
        prepareWithCache("");
        startServer(1);
        LocalAgent client = startClient(3);
        register(client, "192.0.2.1");
        String query = "{\"Name\": \"web\", \"Service\": {\"Service\": \"web\"}}";
        LocalCluster.until(client::logTail, () -> client.post("/v1/query", query) == 200);
        awaitAddress(client, "web.query.consul", "192.0.2.1");

        register(client, "192.0.2.2");

        awaitAddress(client, "web.query.consul", "192.0.2.2");
    }

    /// Before 1.10 Consul's cache needs no streams, so that client must be left alone.
    @Test
    void answersIfTheServersServeNoStreams() {
        boolean hasStreaming = !RealConsul.find().isBefore(1, 10);
        prepareWithCache(hasStreaming ? "\"rpc\": {\"enable_streaming\": false}, " : "");
        LocalAgent server = startServer(1);
        // While the client's Consul doesn't run, `wait` would ask another agent of this machine.
        variables.put("CONSUL_HTTP_ADDR", subnet.address(3) + ":8500");
        LocalAgent client = startClient(3);
        cluster.ask(client, "wait", "--timeout", "3m").exits(0);
        List<ProcessHandle> consulWhenReady = client.processes("consul");

        register(client, "192.0.2.1");

        awaitAddress(client, "web.service.consul", "192.0.2.1");
        assertEquals(consulWhenReady, client.processes("consul"), client::log);
        awaitAddress(server, "web.service.consul", "192.0.2.1");
        String doctor = cluster.ask(client, "doctor").stdout();
        assertEquals(hasStreaming, client.log().contains(RESTART), client::log);
        assertEquals(hasStreaming, client.log().contains("rpc.enable_streaming"), client::log);
        assertEquals(hasStreaming, doctor.contains("rpc.enable_streaming"), doctor);
    }

    /// The restarted server makes the client open new connections, which need a certificate of the restored authority.
    @Test
    void aClientThatStartedBesideTheEmptyClusterGetsACertificateOfTheRestoredOne() {
        prepareWithCache("\"ports\": {\"https\": 8501}, ");
        variables.putAll(ClusterSecrets.all(cluster));
        cluster.useToken(variables.getOrDefault(ClusterSecrets.MANAGEMENT, ""));
        LocalAgent lost = formWithSnapshot();
        lose(lost, "terminate");
        LocalAgent server = startServer(2);
        LocalAgent client = startClient(3);
        client.awaitLog("healthy: the agent works");
        String emptyClusters = issuerOf(client);

        cluster.ask(server, "snapshot", "restore", "--yes", "latest").exits(0);

        Eventually.until(client::logTail, () -> !issuerOf(client).equals(emptyClusters));
        server.stop();
        cluster.start(server.spec(), variables);
        register(client, "192.0.2.1");
        awaitAddress(client, "web.service.consul", "192.0.2.1");
        assertTrue(has(client, "old"));
        assertFalse(client.log().contains(RESTART), client::log);
    }

    private void prepareWithCache(String configuration) {
        prepare(configuration);
        variables.put("CONSUL_STALE_LOOKUPS", "true");
    }

    /// Of the certificate that the client shows at its HTTPS port, which is the one that it shows the servers.
    private static String issuerOf(LocalAgent client) {
        String url = "https://" + client.spec().address() + ":8501/";
        String chain = Command.of("curl", "--silent", "--insecure", "--noproxy", "*", "--write-out", "%{certs}", url)
                .run()
                .exits(0)
                .stdout();
        return chain.lines()
                .filter(line -> line.startsWith("Issuer:"))
                .findFirst()
                .orElseThrow();
    }

    private static void register(LocalAgent client, String address) {
        String body = "{\"Name\": \"web\", \"Address\": \"" + address + "\"}";
        LocalCluster.until(client::logTail, () -> client.put("/v1/agent/service/register", body) == 200);
    }

    private static void awaitAddress(LocalAgent agent, String name, String address) {
        Eventually.until(
                () -> name + " to be " + address + ", not " + resolve(agent, name) + "\n" + agent.logTail(),
                () -> resolve(agent, name).equals(List.of(address)));
    }

    /// None if the lookup fails.
    private static List<String> resolve(LocalAgent agent, String name) {
        try {
            return Dns.addressesOf(name, Dns.portOf(agent), Duration.ofSeconds(2));
        } catch (IOException e) {
            return List.of();
        }
    }
}
