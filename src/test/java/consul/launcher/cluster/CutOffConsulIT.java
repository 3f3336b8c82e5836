package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.InstanceNetwork;
import consul.launcher.testkit.InstanceNetwork.Traffic;
import consul.launcher.testkit.IpStack;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What `health` makes of a restarted server whose packets to the other voters are dropped, as by a security group.
/// This class's [#main] plays it in a network namespace.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Needs({"nft", Needs.NAMESPACES})
final class CutOffConsulIT {

    private static final String SUBNET = "127.0.142.";
    private static final List<String> ADDRESSES = List.of(SUBNET + 11, SUBNET + 12, SUBNET + 13);

    private static final String CUT_OFF = "can't reach the other voters";
    private static final String SURVIVOR = "has lost its quorum";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "DUAL"})
    void takesNoTaskOfADeploymentForASurvivorUntilTheOthersAreTerminated(IpStack stack) {
        assertEquals(List.of(CUT_OFF, CUT_OFF, SURVIVOR), inOwnNetwork("deployment", stack));
    }

    @Test
    void takesATaskForASurvivorIfTheOneBeforeSawTheQuorumEnd() {
        assertEquals(List.of(SURVIVOR), inOwnNetwork("outage", IpStack.SINGLE));
    }

    private List<String> inOwnNetwork(String story, IpStack stack) {
        return OwnNetwork.run("true", CutOffConsulIT.class, story, directory, stack);
    }

    /// Prints what each new task of the first server takes itself for.
    ///
    /// @param args `deployment` or `outage`, a directory, and an [IpStack]
    public static void main(String[] args) {
        IpStack stack = IpStack.valueOf(args[2]);
        try (var network = new InstanceNetwork(SUBNET, stack != IpStack.SINGLE);
                LocalCluster cluster = LocalCluster.ofBuiltLauncher(Path.of(args[1]), ADDRESSES)) {
            cluster.useNetwork(network);
            List<LocalAgent> servers = ADDRESSES.stream()
                    .map(address -> start(cluster, serverAt(address).on(stack)))
                    .toList();
            LocalAgent first = servers.getFirst();
            List<LocalAgent> others = servers.subList(1, 3);
            first.awaitLog("healthy: the agent works");
            if (args[0].equals("deployment")) {
                deploy(cluster, network, first, others);
            } else {
                restartInOutage(cluster, network, first, others);
            }
            others.forEach(LocalAgent::kill);
        }
    }

    private static void deploy(
            LocalCluster cluster, InstanceNetwork network, LocalAgent first, List<LocalAgent> others) {
        first.stop();
        network.cutBetween(first.spec().address(), network.everyone(), Traffic.values());
        runTask(cluster);
        runTask(cluster);

        for (LocalAgent other : others) {
            other.kill();
            cluster.ec2().command("terminate", "id=" + other.spec().id());
        }
        runTask(cluster);
    }

    /// The other instances hang, and EC2 says that they run.
    private static void restartInOutage(
            LocalCluster cluster, InstanceNetwork network, LocalAgent first, List<LocalAgent> others) {
        network.cutBetween(first.spec().address(), network.everyone(), Traffic.values());
        others.forEach(LocalAgent::kill);
        LocalCluster.until(first::logTail, () -> Files.exists(first.data().resolve("launcher/quorum-lost")));
        first.kill();
        runTask(cluster);
    }

    private static void runTask(LocalCluster cluster) {
        LocalAgent first = cluster.agents().getFirst();
        Path answer = first.data().resolve(".launcher-health");
        Unchecked.delete(answer);
        LocalAgent task = start(cluster, first.spec());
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

    private static LocalAgent.Spec serverAt(String address) {
        return LocalAgent.Spec.server("i-0b80000000000000" + (ADDRESSES.indexOf(address) + 1), address);
    }

    private static LocalAgent start(LocalCluster cluster, LocalAgent.Spec spec) {
        Map<String, String> variables = cluster.variables("\"performance\": {\"raft_multiplier\": 1}, ", ADDRESSES);
        variables.put("CONSUL_QUORUM_RECOVERY", "off");
        variables.put("CONSUL_HTTP_ADDR", spec.at(8500));
        return cluster.start(spec, variables);
    }
}
