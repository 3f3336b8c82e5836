package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What `health` makes of a restarted server whose packets to the other voters are dropped, as by a security group.
/// This class's [#main] plays it in a network namespace.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class CutOffConsulIT {

    private static final List<String> ADDRESSES = List.of("127.0.142.1", "127.0.142.2", "127.0.142.3");
    private static final String OTHERS = "127.0.142.2/31";

    /// Longer than the cluster itself waits, so that its story is told.
    private static final Duration PATIENCE = Duration.ofMinutes(6);

    private static final String CUT_OFF = "can't reach the other voters";
    private static final String SURVIVOR = "has lost its quorum";

    @TempDir
    private Path directory;

    @Test
    void takesNoTaskOfADeploymentForASurvivorUntilTheOthersAreTerminated() {
        assertEquals(List.of(CUT_OFF, CUT_OFF, SURVIVOR), inOwnNetwork("deployment"));
    }

    @Test
    void takesATaskForASurvivorIfTheOneBeforeSawTheQuorumEnd() {
        assertEquals(List.of(SURVIVOR), inOwnNetwork("outage"));
    }

    private List<String> inOwnNetwork(String story) {
        Running.Finished allowed = Command.of("bin/lib/apart", "iptables", "-L").run();
        assumeTrue(allowed.exitCode() == 0, "this machine allows no firewall in a namespace: " + allowed.stderr());
        Running.Finished finished = Command.of(
                        "bin/lib/apart",
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        List.of("-cp", System.getProperty("java.class.path")),
                        "-Dlauncher.directory=" + Command.LAUNCHER,
                        List.of(CutOffConsulIT.class.getName(), story, directory))
                .with("CONSUL_BINARY", RealConsul.find().binary())
                .run(PATIENCE)
                .exits(0);
        return finished.stdout().lines().toList();
    }

    /// Prints what each new task of the first server takes itself for.
    ///
    /// @param args `deployment` or `outage`, and a directory
    public static void main(String[] args) {
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(Path.of(args[1]), ADDRESSES)) {
            List<LocalAgent> servers =
                    ADDRESSES.stream().map(address -> start(cluster, address)).toList();
            LocalAgent first = servers.getFirst();
            List<LocalAgent> others = servers.subList(1, 3);
            first.awaitLog("healthy: the agent works");
            if (args[0].equals("deployment")) {
                deploy(cluster, first, others);
            } else {
                restartInOutage(cluster, first, others);
            }
            others.forEach(LocalAgent::kill);
        }
    }

    private static void deploy(LocalCluster cluster, LocalAgent first, List<LocalAgent> others) {
        first.stop();
        dropPacketsToOthers();
        runTask(cluster);
        runTask(cluster);

        for (LocalAgent other : others) {
            other.kill();
            cluster.ec2().command("terminate", "id=" + other.spec().id());
        }
        runTask(cluster);
    }

    /// The other instances hang, and EC2 says that they run.
    private static void restartInOutage(LocalCluster cluster, LocalAgent first, List<LocalAgent> others) {
        dropPacketsToOthers();
        others.forEach(LocalAgent::kill);
        LocalCluster.until(first::logTail, () -> Files.exists(first.data().resolve("launcher/quorum-lost")));
        first.kill();
        runTask(cluster);
    }

    /// The two still reach each other.
    private static void dropPacketsToOthers() {
        Command.of("iptables", "-A", "INPUT", "-d", OTHERS, "!", "-s", OTHERS, "-j", "DROP")
                .run()
                .exits(0);
    }

    private static void runTask(LocalCluster cluster) {
        Path answer = cluster.agents().getFirst().data().resolve(".launcher-health");
        Unchecked.delete(answer);
        LocalAgent task = start(cluster, ADDRESSES.getFirst());
        LocalCluster.until(task::logTail, () -> Files.exists(answer));
        System.out.println(LocalCluster.value(task::logTail, () -> verdict(cluster.ask(task, "health"))));
        task.kill();
    }

    /// A survivor is named while it waits for its confirmation time, and passes afterwards.
    private static Optional<String> verdict(Running.Finished health) {
        if (health.exitCode() == 0 || health.stdout().contains(SURVIVOR)) {
            return Optional.of(SURVIVOR);
        }
        return Optional.of(CUT_OFF).filter(health.stdout()::contains);
    }

    private static LocalAgent start(LocalCluster cluster, String address) {
        Map<String, String> variables = cluster.variables("\"performance\": {\"raft_multiplier\": 1}, ", ADDRESSES);
        variables.put("CONSUL_QUORUM_RECOVERY", "off");
        variables.put("CONSUL_HTTP_ADDR", address + ":8500");
        String id = "i-0b80000000000000" + (ADDRESSES.indexOf(address) + 1);
        return cluster.start(LocalAgent.Spec.server(id, address), variables);
    }
}
