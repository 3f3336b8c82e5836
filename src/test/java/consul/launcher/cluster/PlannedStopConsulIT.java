package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What three servers do for their cluster before they stop or leave.
@Tag("slow")
final class PlannedStopConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final List<LocalAgent.Spec> SERVERS = List.of(
            LocalAgent.Spec.server("i-0ee00000000000021", SUBNET.address(21)),
            LocalAgent.Spec.server("i-0ee00000000000022", SUBNET.address(22)),
            LocalAgent.Spec.server("i-0ee00000000000023", SUBNET.address(23)));

    @AutoClose
    private LocalCluster cluster;

    private LocalAgent leader;
    private List<LocalAgent> followers;

    @BeforeEach
    void form(@TempDir Path directory) {
        cluster = LocalCluster.ofBuiltLauncher(
                directory, SERVERS.stream().map(LocalAgent.Spec::address).toList());
        SERVERS.forEach(cluster::start);
        cluster.awaitFormed();
        List<LocalAgent> servers = cluster.running();
        LocalCluster.until("all to be ready", () -> servers.stream().allMatch(LocalAgent::isReady));
        leader = LocalCluster.value(
                () -> "a leader",
                () -> servers.stream().filter(PlannedStopConsulIT::leads).findFirst());
        followers = servers.stream().filter(server -> server != leader).toList();
    }

    private static boolean leads(LocalAgent server) {
        return server.leader().orElse("").equals(server.spec().address() + ":8300");
    }

    @Test
    void handsLeadershipOverBeforeAStopWhereConsulCan() {
        String expected = leader.canTransferLeadership() ? "leadership handed over to " : "needs Consul 1.15";

        assertEquals(1, leader.stop(), leader::log);

        assertTrue(leader.log().contains(expected), leader::logTail);
    }

    /// A frozen server is as silent as the address of a container that has ended.
    @Test
    void endsWithoutWaitingForASilentServer() {
        ProcessHandle silent = followers.getFirst().processes("consul").getFirst();
        int earlier = leader.log().length();
        Running.send("STOP", Long.toString(silent.pid()));
        try {
            LocalCluster.until("a missed heartbeat", () -> leader.log().indexOf("failed to contact", earlier) >= 0);

            assertEquals(1, leader.stop(), leader::logTail);

            assertFalse(leader.log().contains("consul server down"), leader::logTail);
        } finally {
            silent.destroyForcibly();
        }
    }

    /// A server isn't ready while there is no leader, nor in the first second of a new cluster.
    @Test
    void endsWithoutWaitingForSilentServersThoughItIsNotReady() {
        List<ProcessHandle> silent = followers.stream()
                .map(follower -> follower.processes("consul").getFirst())
                .toList();
        silent.forEach(consul -> Running.send("STOP", Long.toString(consul.pid())));
        try {
            LocalCluster.until(leader::logTail, () -> !leader.isReady());

            assertEquals(1, leader.stop(), leader::logTail);

            assertFalse(leader.log().contains("consul server down"), leader::logTail);
        } finally {
            silent.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void keepsTheQuorumWhereTheLeaderAndAFollowerLeaveAtOnce() {
        List<LocalAgent> going = List.of(leader, followers.getFirst());
        LocalAgent last = followers.getLast();

        for (LocalAgent server : going) {
            cluster.ec2().command("notice", "kind=spot,id=" + server.spec().id());
        }

        for (LocalAgent server : going) {
            server.awaitLog("waiting for the end");
            String beforeGossip = server.log().split("server starting leave", -1)[0];
            assertTrue(beforeGossip.contains("out of the raft configuration now"), server::logTail);
        }
        last.awaitPeers(1);
        LocalCluster.until("a write", () -> last.put("/v1/kv/key", "value") == 200);
    }
}
