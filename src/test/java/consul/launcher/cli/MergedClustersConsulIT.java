package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What `doctor` and `status` say when two clusters without a gossip key have merged in gossip.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class MergedClustersConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final String NO_KEY = ", and no gossip key (CONSUL_ENCRYPT) keeps the clusters apart";

    @TempDir
    private Path directory;

    @Test
    void namesAServerWithARaftOfItsOwn() {
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(SUBNET.address(11)))) {
            LocalAgent own = form(cluster, SUBNET.address(11)).getFirst();
            LocalAgent other = form(cluster, SUBNET.address(12)).getFirst();
            assertFalse(cluster.ask(own, "doctor").exits(0).stdout().contains("another cluster"));

            merge(own, other);

            String ownData = "so each has formed a cluster with its own data";
            String doctor = cluster.ask(own, "doctor").exits(1).stdout();
            assertTrue(doctor.contains(ownData), doctor);
            String status = cluster.ask(own, "status").stdout();
            assertTrue(status.contains("another cluster (" + other.spec().id() + "): the servers "), status);
        }
    }

    @Test
    void namesTheServersThatOneLeaderHasTakenOverWithTheirData() {
        List<String> addresses = SUBNET.addresses(21, 22);
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, addresses)) {
            List<LocalAgent> own = form(cluster, SUBNET.address(21), SUBNET.address(22));
            List<LocalAgent> other = form(cluster, SUBNET.address(23), SUBNET.address(24));

            merge(own.getFirst(), other.getFirst());
            LocalCluster.until(
                    own.getFirst()::logTail, () -> own.getFirst().voters().size() == 4);

            assertNamed(
                    cluster,
                    own.getFirst(),
                    other.getFirst().spec().id() + ", " + other.getLast().spec().id());
        }
    }

    private static List<LocalAgent> form(LocalCluster cluster, String... addresses) {
        Map<String, String> variables =
                Map.of("CONSUL_RETRY_JOIN", String.join(" ", addresses), "CONSUL_LOCAL_CONFIG", """
                {"performance": {"raft_multiplier": 1}, "retry_interval": "1s", "connect": {"enabled": true},
                 "autopilot": {"server_stabilization_time": "1s"}}""");
        List<LocalAgent> servers = Stream.of(addresses)
                .map(address -> cluster.start(spec(address), variables))
                .toList();
        for (LocalAgent server : servers) {
            LocalCluster.until(
                    server::logTail,
                    () -> server.get("/v1/connect/ca/roots?stale").orElse("").contains("BEGIN CERTIFICATE"));
        }
        return servers;
    }

    private static LocalAgent.Spec spec(String address) {
        return LocalAgent.Spec.server("i-0ae000000000000" + address.substring(address.length() - 2), address);
    }

    /// As gossip does when it tries the address of a failed member again.
    private static void merge(LocalAgent own, LocalAgent other) {
        assertEquals(200, own.put("/v1/agent/join/" + other.spec().address(), ""));
    }

    private static void assertNamed(LocalCluster cluster, LocalAgent own, String names) {
        String expected = "gossip has servers of another cluster (" + names + ")" + NO_KEY;
        String doctor = cluster.ask(own, "doctor").exits(1).stdout();
        assertTrue(doctor.contains("problem  " + expected), doctor);
        String status = cluster.ask(own, "status").stdout();
        assertTrue(status.contains("warning: " + expected), status);
    }
}
