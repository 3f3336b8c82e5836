package consul.launcher.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// What the manual says of a cluster's servers, shown by three that are replaced: first one after the other, then
/// two at once. The tests share the cluster.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("nightly")
@Order(5)
final class GuideServersConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();

    private LocalCluster cluster;
    private int launched;

    @BeforeAll
    void form(@TempDir Path directory) {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address(0), address(1), address(2)));
        for (int i = 0; i < 3; i++) {
            launch(address(0));
        }
        cluster.awaitFormed();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    /// @param join an agent of the cluster
    private LocalAgent launch(String join) {
        int number = launched++;
        return cluster.start(
                LocalAgent.Spec.server("i-0dd0000000000002" + number, address(number)),
                Map.of("CONSUL_QUORUM_RECOVERY", "off", "CONSUL_RETRY_JOIN", join));
    }

    private static String address(int number) {
        return SUBNET.address(20 + number);
    }

    @Test
    @Order(1)
    void replacesAllServersOneByOneAndKeepsTheData() {
        assertEquals(200, cluster.running().getFirst().put("/v1/kv/colour", "blue"));
        for (LocalAgent going : cluster.running()) {
            awaitHealthyVoters();
            LocalAgent staying = cluster.running().stream()
                    .filter(server -> !server.equals(going))
                    .findFirst()
                    .orElseThrow();

            cluster.ec2().command("notice", "id=" + going.spec().id() + ",kind=autoscaling");
            staying.awaitStatus(going.spec().id(), "left");
            going.stop();
            cluster.ec2().command("terminate", "id=" + going.spec().id());
            launch(staying.spec().address());

            cluster.awaitFormed();
        }
        awaitHealthyVoters();
        assertEquals(Optional.of("blue"), cluster.running().getFirst().get("/v1/kv/colour?raw"));
    }

    /// A newcomer is no voter for its first ten seconds, and its loss no loss for the quorum.
    private void awaitHealthyVoters() {
        LocalCluster.until("three healthy voters", () -> {
            LocalAgent by = cluster.running().getFirst();
            return by.get("/v1/operator/autopilot/health").isPresent()
                    && by.get("/v1/operator/raft/configuration").orElse("").split("\"Voter\":true", -1).length == 4;
        });
    }

    @Test
    @Order(2)
    void hasNoLeaderThoughTwoReplacementsForTwoLostServersHaveJoined() {
        LocalAgent survivor = cluster.running().getFirst();
        for (LocalAgent lost : cluster.running()) {
            if (!lost.equals(survivor)) {
                lost.kill();
                cluster.ec2().command("terminate", "id=" + lost.spec().id());
            }
        }
        // A server that is slow to die could still take the first of the replacements in.
        LocalCluster.until("the quorum to be lost", () -> survivor.leader().isEmpty());
        LocalAgent first = launch(survivor.spec().address());
        LocalAgent second = launch(survivor.spec().address());
        survivor.awaitStatus(first.spec().id(), "alive");
        survivor.awaitStatus(second.spec().id(), "alive");

        // With all of them there it tries again and again.
        long before = elections(survivor);
        LocalCluster.until("three more elections", () -> elections(survivor) >= before + 3);

        for (LocalAgent server : List.of(survivor, first, second)) {
            assertEquals(Optional.empty(), server.leader(), server::logTail);
        }
        // Its launcher notices at its next poll.
        LocalCluster.until(
                "it not to be ready", () -> cluster.ask(first, "ready").exitCode() == 1);
        assertEquals(Optional.empty(), survivor.get("/v1/kv/colour"));
        assertEquals(Optional.of("blue"), survivor.get("/v1/kv/colour?stale&raw"));
    }

    private static long elections(LocalAgent server) {
        return server.log().split("entering candidate state", -1).length - 1L;
    }
}
