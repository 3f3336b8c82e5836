package consul.launcher.cli.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `snapshot save` while raft takes no snapshot.
@Tag("slow")
final class ManualSaveConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final String FIRST = SUBNET.address(1);

    /// The leader adds that server again within a minute.
    private static final String REMOVE_SECOND =
            "consul operator raft remove-peer -http-addr=" + FIRST + ":8500 -address=" + SUBNET.address(2) + ":8300";

    /// Without coordinates little is written after a change of the servers, which is also a recovery's last step.
    private static final Map<String, String> VARIABLES = Map.of("CONSUL_LOCAL_CONFIG", """
            {"performance": {"raft_multiplier": 1}, "retry_interval": "1s", "disable_coordinates": true}""");

    @Test
    void explainsThatRaftWantsAWriteAfterAChangeOfTheServersAndItsRemedyWorks(@TempDir Path directory) {
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(FIRST))) {
            LocalAgent first = cluster.start(LocalAgent.Spec.server("i-0ad00000000000001", FIRST), VARIABLES);
            cluster.awaitFormed();
            String save = "CONSUL_SNAPSHOT_URL=file://" + cluster.share("store") + " consul-launcher snapshot save";
            // The first one writes the cluster's id.
            cluster.shell(first, save).exits(0);
            cluster.start(
                    LocalCluster.Entrypoint.SCRIPT,
                    LocalAgent.Spec.server("i-0ad00000000000002", SUBNET.address(2)),
                    VARIABLES,
                    List.of("-server", "-node=second", "-retry-join=" + FIRST));
            first.awaitPeers(2);

            // Any other write ends that state, so the servers are changed until a snapshot comes right after it.
            Running.Finished refused = LocalCluster.value(first::logTail, () -> {
                cluster.shell(first, REMOVE_SECOND);
                return Optional.of(cluster.shell(first, save)).filter(saved -> saved.exitCode() != 0);
            });

            assertTrue(refused.stderr().contains("until something is written"), refused::toString);
            assertEquals(200, first.put("/v1/kv/any", "value"));
            cluster.shell(first, save).exits(0);
        }
    }
}
