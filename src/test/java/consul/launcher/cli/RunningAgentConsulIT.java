package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which agent `plan` and `doctor` describe if they get no arguments.
final class RunningAgentConsulIT {
    private static final Subnet SUBNET = Subnet.reserve();
    private static final String ADDRESS = SUBNET.address(11);
    private static final LocalAgent.Spec SPEC = LocalAgent.Spec.client("i-0aa00000000000217", ADDRESS);

    @TempDir
    private Path directory;

    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void open() {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(ADDRESS));
    }

    private LocalAgent startServer(String mode) {
        Map<String, String> variables = Map.of("BOOTSTRAP_EXPECT", "1", "CONSUL_LAUNCHER_MODE", mode);
        LocalAgent server = cluster.start(SPEC, variables, "-server");
        server.awaitLog("Synced node info");
        return server;
    }

    /// Runs a command where the server can be seen as a process, but not reached, and where its data isn't configured.
    private Running.Finished askFromAnotherNetwork(LocalAgent server, String command) {
        // The address tells this namespace from those of other tests.
        String ownAddress = "ip addr add " + SUBNET.address(99) + "/32 dev lo && exec \"$@\"";
        return Command.of("bin/lib/apart", "sh", "-c", ownAddress, "sh", cluster.launcher(), command)
                .without("")
                .with(server.environment())
                .with("CONSUL_DATA_DIR", directory.resolve("other"))
                .run();
    }

    @Test
    void planShowsTheFlagsOfTheRunningAgentWithTheirOrigins() {
        LocalAgent server = startServer("supervise");

        String plan = cluster.ask(server, "plan").exits(0).stdout();

        assertTrue(plan.matches("(?s).*mode +supervise\n.*-bootstrap-expect=1 +variable .*-server +argument.*"), plan);
    }

    @Test
    void planShowsTheFlagsOfAnAgentInExecMode() {
        LocalAgent server = startServer("exec");

        String plan = cluster.ask(server, "plan").exits(0).stdout();

        assertTrue(plan.contains("-node=" + SPEC.id()) && plan.contains("-server"), plan);
    }

    @Test
    void doctorAndPlanIgnoreAnAgentInAnotherNetwork() {
        LocalAgent server = startServer("supervise");

        String doctor = askFromAnotherNetwork(server, "doctor").stdout();
        Running.Finished plan = askFromAnotherNetwork(server, "plan").exits(0);

        assertTrue(doctor.contains("no agent runs here"), doctor);
        assertFalse(doctor.contains(server.data().toString()), doctor);
        assertTrue(plan.stdout().startsWith("command  consul\n"), plan::stdout);
        assertTrue(plan.stderr().contains("plan agent -server"), plan::stderr);
    }
}
