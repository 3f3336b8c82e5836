package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A client's certificate after a restore.
@Tag("slow")
@Needs("curl")
final class RestoredCertificateConsulIT extends WithSnapshots {

    /// The restarted server makes the client open new connections, which need a certificate of the restored authority.
    @Test
    void aClientThatStartedBesideTheEmptyClusterGetsACertificateOfTheRestoredOne() {
        prepare("\"ports\": {\"https\": 8501}, ");
        variables.putAll(ClusterSecrets.all(cluster));
        variables.put("CONSUL_SNAPSHOT_RESTORE", "off");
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
        assertFalse(client.log().contains("restarting Consul"), client::log);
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
