package consul.launcher.cluster;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The check of the service `consul-snapshot`, where the launcher has to show it.
@Execution(ExecutionMode.CONCURRENT)
final class SnapshotCheckConsulIT extends WithSnapshots {

    @Test
    void staysCriticalWhenTheStoreIsBrokenAndTheLeaderChanges() throws IOException {
        prepare("127.0.84.", "\"autopilot\": {\"server_stabilization_time\": \"1s\"}, ");
        variables.put("CONSUL_SNAPSHOT_INTERVAL", "5s");
        LocalAgent first = startServer(1);
        first.awaitLog("saved snapshot");
        variables.put("BOOTSTRAP_EXPECT", "");
        LocalAgent second = startServer(2);
        Files.move(store(), directory.resolve("away"));
        awaitCheck(first, "critical", "");
        LocalCluster.until(
                second::logTail, () -> cluster.ask(second, "ready", "--voter").exitCode() == 0);

        first.put("/v1/agent/leave", "");

        awaitCheck(second, "critical", "mount it into the container");
    }

    @Test
    void isCriticalWhereAWrongVariableKeepsEveryOperatorFromRunning() {
        prepare("127.0.84.1", "");
        variables.put("CONSUL_SNAPSHOT_URL", "/backups");

        awaitCheck(startServer(1), "critical", "no round of snapshots has ended");
    }
}
