package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What a running client with TLS says between the loss of all servers and a restore by hand.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class LostServersConsulIT extends WithSnapshots {

    private static final Pattern NO_SERVER = Pattern.compile("no running instance|no server runs");

    @Test
    void namesTheLossOfAllServersAndWorksAgainAfterTheRestore() {
        prepare("");
        variables.put("CONSUL_SNAPSHOT_RESTORE", "off");
        variables.putAll(ClusterSecrets.all(cluster));
        cluster.useToken(variables.getOrDefault(ClusterSecrets.MANAGEMENT, ""));
        LocalAgent lost = startServer(1);
        LocalAgent client = startClient(3);
        client.awaitLog("healthy: the agent works");
        lost.awaitLog("saved snapshot");
        cluster.ask(lost, "snapshot", "save").exits(0);

        lose(lost, "terminate");
        LocalCluster.until(
                client::logTail, () -> NO_SERVER.matcher(client.log()).find());
        LocalAgent replacement = startServer(2);
        LocalCluster.until(replacement::logTail, replacement::isReady);
        client.awaitLog("not healthy: ");

        String health = cluster.ask(client, "health").exits(1).stdout();
        assertTrue(health.contains("all servers were replaced"), health);
        String doctor = cluster.ask(client, "doctor", "agent").stdout();
        assertTrue(doctor.contains("all servers were replaced"), doctor);
        assertTrue(client.log().contains("terminated or stopped, so no server runs"), client::log);
        assertFalse(client.log().contains("correct TAG_KEY"), client::log);

        cluster.ask(replacement, "snapshot", "restore", "--yes", "latest").exits(0);
        LocalCluster.until(client::logTail, () -> cluster.ask(client, "health").exitCode() == 0);
    }
}
