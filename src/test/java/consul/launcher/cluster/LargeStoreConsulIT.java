package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A store whose snapshots never expire, with the heaps of the real processes.
@Tag("slow")
final class LargeStoreConsulIT extends WithSnapshots {

    @Test
    void refusesToListPastTheLimitButGoesOnSavingAndRestoring() throws IOException {
        prepare("");
        variables.put("CONSUL_SNAPSHOT_RETAIN", "0");
        LocalAgent lost = formWithSnapshot();
        int taken = stored("").size();
        addOldSnapshots(taken, SnapshotStore.MOST_LISTED);
        String all = cluster.ask(lost, "snapshot", "list", "--json").exits(0).stdout();
        assertEquals(SnapshotStore.MOST_LISTED, new ObjectMapper().readTree(all).size());
        cluster.ask(lost, "snapshot", "list").exits(0);

        addOldSnapshots(SnapshotStore.MOST_LISTED, 250_000);

        String refusal =
                cluster.ask(lost, "snapshot", "list", "--json").exits(1).stderr();
        assertTrue(refusal.contains("CONSUL_SNAPSHOT_RETAIN"), refusal);
        write(lost, "later");
        cluster.ask(lost, "snapshot", "save").exits(0);
        lose(lost, "terminate");
        LocalAgent server = startServer(2);
        LocalCluster.until(server::logTail, server::isReady);
        assertTrue(has(server, "later"), server::log);
    }

    private void addOldSnapshots(int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            var name = new SnapshotName(Instant.EPOCH.plusSeconds(3600L * i), "dc1", 1, "1.8.7", "0123456789abcdef");
            Files.createFile(store().resolve(name.toString()));
        }
    }
}
