package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The launcher finds the API of a real agent, however its address and port are written.
final class ApiAddressConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final String ADDRESS = SUBNET.address(1);
    private static final String TEMPLATE = "{{ printf `" + ADDRESS.replaceFirst("1$", "%d") + "` 1 }}";

    @TempDir
    private Path directory;

    @Test
    void watchesAsksAndSavesAnAgentWhoseAddressIsATemplate() {
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(ADDRESS))) {
            Map<String, String> variables =
                    Map.of("CONSUL_CLIENT", TEMPLATE, "CONSUL_SNAPSHOT_URL", "file://" + cluster.share("snapshots"));
            LocalAgent agent = cluster.start(LocalAgent.Spec.server("i-0dd00000000000441", ADDRESS), variables);
            // Before its Consul runs, `wait` would ask another agent of this machine.
            agent.awaitLog("Starting Consul agent");

            cluster.ask(agent, "wait", "-timeout", "45s").exits(0);
            LocalCluster.until(agent::logTail, agent::isReady);
            // The operator takes the first snapshot.
            LocalCluster.until(
                    agent::logTail,
                    () -> cluster.ask(agent, "snapshot", "inspect").exitCode() == 0);
            cluster.ask(agent, "snapshot", "save").exits(0);
            String report = cluster.ask(agent, "doctor").stdout();
            assertTrue(report.contains("answers at http://" + ADDRESS + ":8500"), report);
        }
    }

    static List<String> configurations() {
        return List.of(
                "addresses { http = \"" + TEMPLATE + "\" } ports { http = 0x2135 }",
                "client_addr = \"\\n" + SUBNET.address(1) + "\\t" + SUBNET.address(2)
                        + "\\n\" ports { http = 8.501e3 }");
    }

    @ParameterizedTest
    @MethodSource("configurations")
    void findsTheAddressAndPortOfTheConfiguration(String hcl) {
        List<String> flags =
                List.of("-dev", "-bind=" + ADDRESS, "-client=" + SUBNET.address(3), "-data-dir=" + directory);
        try (Running _ = RealConsul.find().command("agent", flags, "-hcl", hcl).start()) {
            Command.launcher("wait", "-timeout", "45s")
                    .with("CONSUL_DATA_DIR", directory)
                    .run()
                    .exits(0);
        }
    }
}
