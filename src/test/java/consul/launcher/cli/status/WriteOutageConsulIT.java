package consul.launcher.cli.status;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.StateClient;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.contract.NeedsRoot;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import consul.launcher.testkit.WithStallingServers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The status line, `status` and `doctor` in a cluster whose leader answers reads, but takes no write.
@Tag("slow")
final class WriteOutageConsulIT extends WithStallingServers {
    @NeedsRoot
    @Test
    void namesTheLeaderAndItsDiskIfThatStalls() {
        mountDisks();
        formWithStatusLines(secrets());

        diskOf(leader).stall();

        try (Running doctor = cluster.command(leader, "doctor").start()) {
            assertOutage(followers.getFirst(), "look at the leader's disk and its log driver");
            assertTrue(doctor.await().exits(1).stdout().contains("a disk has stalled"), doctor::toString);
        }
        awaitStatusLines(cluster.running(), 0);
        String status = cluster.ask(leader, "status", "--json", "--timeout=15s")
                .exits(2)
                .stdout();
        assertTrue(status.contains("this agent's disk"), status);
        cluster.ask(followers.getFirst(), "ready").exits(0);
        cluster.ask(followers.getFirst(), "health").exits(0);

        diskOf(leader).resume();
        awaitStatusLines(cluster.running(), 1);
    }

    @NeedsRoot
    @Test
    void namesTheDiskOfALeaderThatWasKilledForItButNotToAnotherAgent() {
        mountDisks();
        variables.put("CONSUL_DISK_STALL_TIMEOUT", "15s");
        form();

        diskOf(leader).stall();
        LocalCluster.until(leader::logTail, () -> followers.getFirst().put("/v1/kv/key", "value", 3000) == 200);

        String said = cluster.ask(leader, "doctor").exits(1).stdout();
        assertTrue(said.contains("a disk has stalled"), said);
        assertTrue(said.contains("TMPDIR"), said);

        Map<String, String> another = Map.of("CONSUL_DATA_DIR", leader.data() + "-of-another-agent");
        String toAnother = cluster.command(leader, "doctor").with(another).run().stdout();
        assertFalse(toAnother.contains("a disk has stalled"), toAnother);
    }

    @NeedsRoot
    @Test
    void namesBothFollowersIfTheirDisksStall() {
        mountDisks();
        formWithStatusLines(Map.of());

        followers.forEach(follower -> diskOf(follower).stall());

        String names = followers.getFirst().spec().id() + ", "
                + followers.getLast().spec().id();
        assertOutage(leader, "keep the leader running, and look at the disks of " + names);
        awaitStatusLines(cluster.running(), 0);
        assertReadsOutlastHangingWrites();
    }

    @Test
    void namesTheLeaderIfItsLogBlocksAtASnapshot() {
        pipeLogs();
        formWithStatusLines(Map.of());
        String reader = blockLog(leader);
        LocalCluster.until("a snapshot to block the writes", () -> {
            leader.get("/v1/snapshot", 200, 1000);
            return leader.put("/v1/kv/key", "value", 3000) == 0;
        });

        assertOutage(followers.getFirst(), "look at the leader's disk and its log driver");
        awaitStatusLines(followers, 0);

        Running.send("CONT", reader);
        awaitStatusLines(cluster.running(), 1);
    }

    private void formWithStatusLines(Map<String, String> secrets) {
        variables.putAll(secrets);
        variables.put("CONSUL_STATUS_LOG", "own");
        variables.put("CONSUL_LAUNCHER_JVM_OPTIONS", "-Dconsul.launcher.statusSeconds=5");
        form();
        awaitStatusLines(cluster.running(), 1);
    }

    private void assertOutage(LocalAgent asked, String remedy) {
        try (Running status = cluster.command(asked, "status").start();
                Running doctor = cluster.command(asked, "doctor").start()) {
            for (Running.Finished said :
                    List.of(status.await().exits(2), doctor.await().exits(1))) {
                assertTrue(
                        said.stdout().contains("the leader " + leader.spec().id() + " takes no write"), said::toString);
                assertTrue(said.stdout().contains(remedy), said::toString);
            }
        }
    }

    /// As many runs of `status` would, this leaves more writes open than the 200 connections that Consul allows.
    private void assertReadsOutlastHangingWrites() {
        var address = new ConsulApiSettings.Address.Tcp(false, leader.spec().address(), 8500);
        var settings = ConsulApiSettings.from(new Environment(Map.of()));
        var state = new StateClient(Unchecked.io(() -> new ConsulClient(address, settings, Eventually.PATIENCE)));
        for (int run = 0; run < 250; run++) {
            state.writeNothing(Duration.ofMillis(30));
        }
        // A new connection, which this JVM's pool wouldn't make.
        cluster.shell(leader, "consul catalog nodes -stale").exits(0);
    }

    private static void awaitStatusLines(List<LocalAgent> servers, int hasLeader) {
        for (LocalAgent server : servers) {
            LocalCluster.until(server::logTail, () -> lastStatusLine(server).contains("\"leader\":" + hasLeader));
        }
    }

    private static String lastStatusLine(LocalAgent server) {
        return server.log().lines().filter(line -> line.contains("\"mark\":")).reduce("", (_, later) -> later);
    }
}
