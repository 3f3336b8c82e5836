package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A real server and a real client that start together on one configuration directory.
final class SharedConfigConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final String MANAGEMENT = UUID.randomUUID().toString();
    private static final String AGENT = UUID.randomUUID().toString();

    /// The directory is shared for this many starts.
    private static final int STARTS = Integer.getInteger("shared.starts", 1);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"supervise", "exec"})
    void eachHasItsOwnSecretsAndOnlyThoseAlsoAfterAReload(String mode) throws IOException {
        for (int start = 0; start < STARTS; start++) {
            Path home = Files.createDirectory(directory.resolve("start-" + start));
            try (var cluster = LocalCluster.ofBuiltLauncher(home, List.of(SUBNET.address(1)))) {
                cluster.useToken(MANAGEMENT);
                startTogether(cluster, mode);
            }
        }
    }

    private void startTogether(LocalCluster cluster, String mode) {
        Map<String, String> ofClient = Map.of(
                "CONSUL_LAUNCHER_MODE",
                mode,
                "CONSUL_CONFIG_DIR",
                directory.resolve("config").toString(),
                "CONSUL_ACL_POLICY",
                "deny",
                "CONSUL_ACL_AGENT_TOKEN",
                AGENT);
        Map<String, String> ofServer = new HashMap<>(ofClient);
        ofServer.put("CONSUL_ACL_MANAGEMENT_TOKEN", MANAGEMENT);
        LocalAgent server = cluster.start(LocalAgent.Spec.server("i-0c200000000000001", SUBNET.address(1)), ofServer);
        LocalAgent client = cluster.start(LocalAgent.Spec.client("i-0c200000000000002", SUBNET.address(2)), ofClient);

        assertOnlyTheServerHasTheToken(server, client);
        for (LocalAgent agent : List.of(server, client)) {
            LocalCluster.until(agent::logTail, () -> agent.put("/v1/agent/reload", "") == 200);
        }
        assertOnlyTheServerHasTheToken(server, client);
    }

    private static void assertOnlyTheServerHasTheToken(LocalAgent server, LocalAgent client) {
        assertTrue(isConfiguredWithManagementToken(server), server::logTail);
        assertFalse(isConfiguredWithManagementToken(client), client::logTail);
    }

    /// Waits until the token works at this agent. Consul's API hides the tokens of its configuration.
    private static boolean isConfiguredWithManagementToken(LocalAgent agent) {
        LocalCluster.until(agent::logTail, () -> agent.get("/v1/acl/token/self").isPresent());
        String[] arguments =
                agent.processes("consul").getFirst().info().arguments().orElseThrow();
        return Stream.of(arguments)
                .filter(argument -> argument.matches("-config-(dir|file)=.*"))
                .map(argument -> Path.of(argument.split("=", 2)[1]))
                .flatMap(path -> Files.isDirectory(path) ? Unchecked.list(path).stream() : Stream.of(path))
                .anyMatch(file -> Unchecked.read(file).contains(MANAGEMENT));
    }
}
