package consul.launcher.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `status` and the status line, on real servers with and without a leader.
final class StatusConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final List<String> ADDRESSES = SUBNET.addresses(11, 12, 13);

    @Test
    void showsAHealthyClusterAndThenItsLostQuorum(@TempDir Path directory) {
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, ADDRESSES)) {
            List<LocalAgent> servers = IntStream.range(0, 3)
                    .mapToObj(number -> start(cluster, number))
                    .toList();
            LocalAgent survivor = servers.getFirst();
            cluster.awaitFormed();

            JsonNode healthy = LocalCluster.value(
                    () -> "a status with all servers",
                    () -> Optional.of(status(cluster, survivor))
                            .filter(status -> status.path("failureTolerance").asInt() == 1
                                    && status.path("survivesZone").asBoolean()));
            assertEquals(List.of("eu-central-1a", "eu-central-1b", "eu-central-1c"), healthy.findValuesAsText("zone"));
            assertEquals(1, Collections.frequency(healthy.findValuesAsText("vote"), "leader"));
            survivor.awaitLog("\"mark\":\"own\",\"leader\":");

            servers.subList(1, 3).forEach(LocalAgent::kill);
            LocalCluster.until("no leader", () -> survivor.leader().isEmpty());
            String text = cluster.ask(survivor, "status").exits(2).stdout();
            assertTrue(text.contains("critical: this agent knows no leader"), text);
            assertTrue(text.contains("survives     unknown"), text);
            survivor.kill();
            String silent = cluster.ask(survivor, "status").exits(2).stdout();
            assertTrue(silent.contains("leader       unknown"), silent);
        }
    }

    @Test
    void findsNothingToDoOnTheOneServerThatIsExpected(@TempDir Path directory) {
        String address = SUBNET.address(21);
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address))) {
            var spec = LocalAgent.Spec.server("i-0aa00000000000021", address);
            LocalAgent server = cluster.start(spec, Map.of("CONSUL_METADATA", "none"));
            cluster.awaitVoter(server);

            String text = cluster.ask(server, "status").stdout();

            // The disk of the machine that runs the test may be nearly full.
            assertTrue(text.contains("leader       yes"), text);
            assertFalse(text.contains("no-tolerance") || text.contains("not-working"), text);
        }
    }

    @Test
    void checksWritesWithoutChangingAKeyOrMakingConsulLogADenial(@TempDir Path directory) {
        String address = SUBNET.address(22);
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address))) {
            var spec = LocalAgent.Spec.server("i-0aa00000000000022", address);
            LocalAgent server = ClusterSecrets.startServer(cluster, spec, ClusterSecrets.all(cluster));

            String allowed = cluster.ask(server, "doctor").stdout();
            String denied = cluster.command(server, "status")
                    .with(Map.of(ClusterSecrets.MANAGEMENT, ""))
                    .run()
                    .stdout();

            assertTrue(allowed.contains("a write goes through raft"), allowed);
            assertTrue(denied.contains("writes       not checked: the token lacks key_prefix"), denied);
            assertEquals(Optional.of("[]"), server.get("/v1/kv/?keys").map(String::strip));
            assertFalse(server.log().contains("/v1/txn"), server::log);
        }
    }

    private static LocalAgent start(LocalCluster cluster, int number) {
        var spec = LocalAgent.Spec.server("i-0aa0000000000001" + number, ADDRESSES.get(number));
        Map<String, String> variables = cluster.variables("\"performance\": {\"raft_multiplier\": 1}, ", ADDRESSES);
        variables.put("CONSUL_HTTP_ADDR", spec.address() + ":8500");
        variables.put("CONSUL_STATUS_LOG", "own");
        return cluster.start(spec.inZone("eu-central-1" + "abc".charAt(number)), variables);
    }

    private static JsonNode status(LocalCluster cluster, LocalAgent server) throws IOException {
        return new ObjectMapper()
                .readTree(cluster.ask(server, "status", "--json").stdout());
    }
}
