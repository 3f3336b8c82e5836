package consul.launcher.cluster;

import static consul.launcher.testkit.Unchecked.io;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An election with the templates' `raft_multiplier` on slow disks. Each vote takes several syncs, and a candidate
/// that waits too briefly for them starts one election after another.
@Tag("nightly")
@Needs("strace")
final class SlowDiskConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final List<String> ADDRESSES = SUBNET.addresses(1, 2, 3);
    private static final String SYNCS = "fsync,fdatasync";

    @Test
    void replacesADeadLeaderWhileEachSyncTakes300Milliseconds(@TempDir Path directory) {
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, ADDRESSES)) {
            List<LocalAgent> servers =
                    ADDRESSES.stream().map(address -> start(cluster, address)).toList();
            LocalCluster.until("all to be ready", () -> servers.stream().allMatch(LocalAgent::isReady));
            LocalAgent leader = LocalCluster.value(
                    () -> "a leader",
                    () -> servers.stream().filter(SlowDiskConsulIT::leads).findFirst());
            List<LocalAgent> others =
                    servers.stream().filter(server -> server != leader).toList();

            try (Running _ = slowDownSyncs(others.getFirst());
                    Running _ = slowDownSyncs(others.getLast())) {
                leader.kill();

                LocalCluster.until("a write", () -> others.getFirst().put("/v1/kv/key", "value") == 200);
            }
        }
    }

    private static LocalAgent start(LocalCluster cluster, String address) {
        String timing = "\"performance\": {\"raft_multiplier\": " + multiplierOfTemplates() + "}, ";
        LocalAgent.Spec server = LocalAgent.Spec.server("i-0d00000000000000" + ADDRESSES.indexOf(address), address);
        return cluster.start(server, cluster.variables(timing, ADDRESSES));
    }

    private static String multiplierOfTemplates() {
        JsonNode task = io(() -> new ObjectMapper().readTree(new File("docs/examples/server-task.json")));
        return task.requiredAt("/containerDefinitions/0/environment")
                .valueStream()
                .filter(variable -> variable.required("name").asText().equals("CONSUL_RAFT_MULTIPLIER"))
                .map(variable -> variable.required("value").asText())
                .findFirst()
                .orElseThrow();
    }

    private static boolean leads(LocalAgent server) {
        return server.leader().orElse("").equals(server.spec().address() + ":8300");
    }

    /// Lasts until the result is closed. Needs the right to trace another process, which root has.
    private static Running slowDownSyncs(LocalAgent server) {
        long pid = server.processes("consul").getFirst().pid();
        String delay = "inject=" + SYNCS + ":delay_exit=300ms";
        Running strace = Command.of("strace", "-f", "-p", pid, "-e", "trace=" + SYNCS, "-e", delay)
                .start();
        LocalCluster.until(
                () -> "strace to attach: " + strace.stderrSoFar(),
                () -> strace.stderrSoFar().contains(" attached"));
        return strace;
    }
}
