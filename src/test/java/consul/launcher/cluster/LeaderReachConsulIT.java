package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Readiness needs an answer of the leader, and not only its name.
@Tag("slow")
final class LeaderReachConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final LocalAgent.Spec LEADER = LocalAgent.Spec.server("i-0ee00000000000011", SUBNET.address(11));
    private static final LocalAgent.Spec FOLLOWER = LocalAgent.Spec.server("i-0ee00000000000012", SUBNET.address(12));

    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void open(@TempDir Path directory) {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(LEADER.address()));
    }

    /// With a gossip key of its own, a server hears the leader by raft, but doesn't find it among its members.
    @Test
    void isNotReadyOnAServerThatNamesALeaderAndCannotReachIt() {
        cluster.start(LEADER, Map.of(), "-hcl=autopilot { cleanup_dead_servers = false }");
        LocalAgent joined = startFollower("");
        cluster.awaitFormed();
        LocalCluster.until("the follower to be ready", joined::isReady);
        joined.stop();

        LocalAgent apart = startFollower("LeaderReach0LeaderReach1Leader23");
        LocalCluster.until("the leader's name", () -> apart.leader().isPresent());

        // Until the restarted server has caught up, its raft log is the reason that it gives.
        LocalCluster.until(
                apart::logTail,
                () -> cluster.ask(apart, "ready").exits(1).stdout().contains("can't reach it"));
        Running.Finished doctor = cluster.ask(apart, "doctor", "agent").exits(1);
        assertTrue(doctor.stdout().contains("can't reach it"), doctor::toString);
        cluster.ask(apart, "wait", "--timeout", "1s").exits(1);
        apart.awaitLog("can't reach it");
        assertFalse(apart.isReady());
    }

    /// Its slow timing keeps it from winning an election.
    private LocalAgent startFollower(String gossipKey) {
        Map<String, String> variables = Map.of(
                "BOOTSTRAP_EXPECT", "3", "CONSUL_ENCRYPT", gossipKey, "CONSUL_HTTP_ADDR", FOLLOWER.address() + ":8500");
        return cluster.start(FOLLOWER, variables, "-hcl=performance { raft_multiplier = 10 }");
    }

    @Test
    void isReadyWithoutATokenAndWithoutErrorsInConsulsLog() {
        LocalAgent server = cluster.start(
                LEADER,
                Map.of("CONSUL_HTTP_ADDR", LEADER.address() + ":8500"),
                "-hcl=acl { enabled = true, default_policy = \"deny\" }");
        server.awaitLog("member joined, marking health alive");
        LocalCluster.until("the server to be ready", server::isReady);
        int logged = server.log().length();

        cluster.ask(server, "wait").exits(0);

        assertFalse(server.log().substring(logged).contains("consul-launcher-none"), server::log);
    }
}
