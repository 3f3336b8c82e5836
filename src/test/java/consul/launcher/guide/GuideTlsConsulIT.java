package consul.launcher.guide;

import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// docs/tls.md on three servers and a client. Commands, configuration and steps are read from
/// the page.
@Order(8)
@Tag("slow")
final class GuideTlsConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final List<String> SERVERS = SUBNET.addresses(1, 2, 3);
    private static final List<LocalAgent.Spec> AGENTS = List.of(
            LocalAgent.Spec.server("i-0dd00000000000251", SERVERS.get(0)),
            LocalAgent.Spec.server("i-0dd00000000000252", SERVERS.get(1)),
            LocalAgent.Spec.server("i-0dd00000000000253", SERVERS.get(2)),
            LocalAgent.Spec.client("i-0dd00000000000254", SUBNET.address(4)));

    private final RealConsul consul = RealConsul.find();
    private final String page = Unchecked.read(Path.of("docs/tls.md"));

    @TempDir
    private Path directory;

    @AutoClose
    private LocalCluster cluster;

    private int writes;

    @BeforeEach
    void makeCertificates() {
        cluster = LocalCluster.ofBuiltLauncher(directory, SERVERS);
        Command.of("sh", "-ec", block(0))
                .in(directory)
                .before(consul.binary().resolveSibling(""))
                .run()
                .exits(0);
    }

    @Test
    void formsANewCluster() {
        String configuration = configuration();
        for (LocalAgent.Spec spec : AGENTS) {
            start(spec, configuration);
        }

        awaitReplication();

        Command.launcher("wait", "--timeout", "50s")
                .with("CONSUL_HTTP_ADDR", "https://" + SERVERS.getFirst() + ":8501")
                .with("CONSUL_TLS_SERVER_NAME", "localhost")
                .with("CONSUL_CACERT", directory.resolve("consul-agent-ca.pem"))
                .with("CONSUL_CLIENT_CERT", directory.resolve("dc1-client-consul-0.pem"))
                .with("CONSUL_CLIENT_KEY", directory.resolve("dc1-client-consul-0-key.pem"))
                .run()
                .exits(0);
    }

    @Test
    void keepsALivingClusterWholeAfterEachRestart() {
        List<String> deployments = deployments();
        assertFalse(deployments.isEmpty(), page);
        assertEquals(configuration(), deployments.getLast());
        for (LocalAgent.Spec spec : AGENTS) {
            start(spec, "{}");
        }
        awaitReplication();

        for (String configuration : deployments) {
            for (LocalAgent.Spec spec : AGENTS) {
                cluster.agent(spec.id()).stop();
                start(spec, configuration);
                awaitReplication();
            }
        }
    }

    private void start(LocalAgent.Spec spec, String ofServers) {
        String certificate = spec.role() == LocalAgent.Role.SERVER ? "dc1-server" : "dc1-client";
        String text = ofServers.replace("dc1-server", certificate).replace("/consul/tls", directory.toString());
        Path file = cluster.share(spec.id() + "/config").resolve("tls.json");
        io(() -> Files.writeString(file, text));
        cluster.start(spec, Map.of("CONSUL_QUORUM_RECOVERY", "off"));
    }

    /// Waits until each agent has taken a write, and each has the last one.
    private void awaitReplication() {
        String value = "write " + ++writes;
        for (LocalAgent agent : cluster.running()) {
            LocalCluster.until(
                    () -> value + " through " + agent + "\n" + agent.logTail(),
                    () -> agent.put("/v1/kv/tls", value) == 200);
        }
        for (LocalAgent agent : cluster.running()) {
            LocalCluster.until(
                    () -> value + " to reach " + agent + "\n" + agent.logTail(),
                    () -> agent.get("/v1/kv/tls?stale&raw").equals(Optional.of(value)));
        }
    }

    /// The page's configuration for this version of Consul.
    private String configuration() {
        boolean isBefore112 = consul.version().matches("Consul v?1\\.(\\d|10|11)\\..*");
        return block(isBefore112 ? 2 : 1);
    }

    /// The configuration for each row of the page's table, whose head names the keys.
    private List<String> deployments() {
        List<String> table = page.lines()
                .dropWhile(line -> !line.startsWith("| deployment "))
                .filter(line -> line.startsWith("| "))
                .toList();
        return table.stream()
                .skip(1)
                .map(row -> deployment(table.getFirst(), row))
                .toList();
    }

    private String deployment(String head, String row) {
        String[] keys = cells(head);
        String[] values = cells(row);
        String configuration = configuration();
        for (int i = 1; i < keys.length; i++) {
            String key = "\"" + keys[i] + "\": ";
            configuration = configuration.replace(key + "true", key + values[i]);
        }
        return configuration;
    }

    private static String[] cells(String row) {
        return row.replaceAll("[|`]", "").strip().split(" +", -1);
    }

    private String block(int index) {
        return page.split("```\\w*\n", -1)[2 * index + 1];
    }
}
