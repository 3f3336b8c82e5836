package consul.launcher.cluster;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The check of the service `consul-snapshot`, where the launcher has to show it.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class SnapshotCheckConsulIT extends WithSnapshots {

    /// With three servers, since of two the one that stays has no majority if the other leaves during an election.
    @Test
    void staysCriticalWhenTheStoreIsBrokenAndTheLeaderChanges() throws IOException {
        prepare("\"autopilot\": {\"server_stabilization_time\": \"1s\"}, ");
        variables.put("CONSUL_SNAPSHOT_INTERVAL", "5s");
        LocalAgent first = startServer(1);
        first.awaitLog("saved snapshot");
        variables.put("BOOTSTRAP_EXPECT", "");
        List<LocalAgent> others = List.of(startServer(2), startServer(3));
        Files.move(store(), directory.resolve("away"));
        LocalCluster.until(
                first::logTail, () -> cluster.running().stream().anyMatch(any -> showsCheck(any, "critical", "")));
        others.forEach(cluster::awaitVoter);

        first.put("/v1/agent/leave", "");

        LocalCluster.until(
                () -> "a critical check at the new leader: " + others.getFirst().logTail(),
                () -> others.stream().anyMatch(other -> showsCheck(other, "critical", "mount it into the container")));
    }

    @Test
    void passesSoonAfterARestoreByHand() {
        prepare("");
        variables.put("CONSUL_SNAPSHOT_RESTORE", "off");
        lose(formWithSnapshot(), "terminate");
        LocalAgent server = startServer(2);
        awaitCheck(server, "critical", "consul-launcher snapshot restore latest");

        cluster.ask(server, "snapshot", "restore", "--yes", "latest").exits(0);

        awaitCheck(server, "passing", "newest snapshot");
    }

    @Test
    void isCriticalWhereAWrongVariableKeepsEveryOperatorFromRunning() {
        prepare("");
        variables.put("CONSUL_SNAPSHOT_URL", "/backups");

        awaitCheck(startServer(1), "critical", "no round of snapshots has ended");
    }
}
