package consul.launcher.watch.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The settings that the start names for servers on Fargate.
@Tag("slow")
final class FargateConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();

    @Test
    void aDeploymentThatStartsAllNewTasksFirstLeavesThreeVotersWithTheData(@TempDir Path directory) {
        List<String> join = SUBNET.addresses(1, 2, 3);
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, join)) {
            List<LocalAgent> old = startTasks(cluster, 1);
            LocalCluster.until(old.getFirst()::logTail, () -> old.getFirst().put("/v1/kv/old", "value") == 200);
            List<LocalAgent> fresh = startTasks(cluster, 4);
            fresh.forEach(task -> task.awaitLog("healthy: the agent works"));

            old.forEach(task -> task.process().signal("TERM"));
            old.forEach(task -> task.process().await());

            // A leave by gossip alone loses the quorum only in some runs. One removal is enough to keep it.
            String removed = "this server is out of the raft configuration now";
            assertTrue(old.stream().anyMatch(task -> task.log().contains(removed)), old.getFirst()::log);
            LocalAgent task = fresh.getFirst();
            List<String> voters =
                    List.of(SUBNET.address(4) + ":8300", SUBNET.address(5) + ":8300", SUBNET.address(6) + ":8300");
            LocalCluster.until(task::log, () -> task.voters().equals(voters) && task.put("/v1/kv/new", "") == 200);
            assertEquals(Optional.of("value"), task.get("/v1/kv/old?raw&stale"));
        }
    }

    private static List<LocalAgent> startTasks(LocalCluster cluster, int first) {
        return IntStream.range(first, first + 3)
                .mapToObj(number -> startTask(cluster, number))
                .toList();
    }

    private static LocalAgent startTask(LocalCluster cluster, int number) {
        var spec = LocalAgent.Spec.server("i-0a47000000000002" + number, SUBNET.address(number));
        Map<String, String> variables = ServersOfWay.asFargateTask(cluster, spec);
        variables.put("CONSUL_LEAVE", "always");
        return cluster.start(spec, variables);
    }
}
