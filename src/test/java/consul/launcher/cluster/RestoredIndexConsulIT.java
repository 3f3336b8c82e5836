package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The raft index after a restore: above any that a client saw, and within 32 bits where that is possible.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class RestoredIndexConsulIT extends WithSnapshots {
    private static final String WARNING = "32 bits";

    /// As in a cluster that format 5 has restored, which derived it from the clock.
    private static final long RAISED_INDEX = 3_000_000_000_000L;

    @Test
    void risesWithin32BitsAtEachRestoreOfASnapshotThatIsADayOld() throws IOException {
        LocalAgent first = form("auto");
        backdateSnapshot(Duration.ofDays(1));
        long seen = nextIndex(first);

        LocalAgent second = replaceAndAwaitRestore(first, 2);
        seen = assertRisenWithin32Bits(second, seen);
        restoreByHand(second);
        seen = assertRisenWithin32Bits(second, seen);

        LocalAgent third = replaceAndAwaitRestore(second, 3);
        seen = assertRisenWithin32Bits(third, seen);

        lose(third, "terminate");
        variables.put("CONSUL_SNAPSHOT_RESTORE", "advise");
        LocalAgent fourth = startServer(4);
        fourth.awaitLog("restore blocked");
        restoreByHand(fourth);
        assertRisenWithin32Bits(fourth, seen);
        assertEquals(1, stored("").size(), "no further snapshot has told the index");
    }

    @Test
    void staysWithin32BitsIfAClientRestoresAnOldSnapshotIntoTheClusterThatTookIt() throws IOException {
        LocalAgent server = form("advise");
        SnapshotName snapshot = backdateSnapshot(Duration.ofDays(40));
        LocalAgent client = startClient(3);
        long seen = nextIndex(client);
        LocalCluster.until(server::logTail, () -> indexByAutopilot(server) >= snapshot.index());

        Running.Finished said = Command.launcher(List.of("snapshot", "restore", "--yes"))
                .with("CONSUL_SNAPSHOT_URL", "file://" + store())
                .with("CONSUL_HTTP_ADDR", client.spec().address() + ":8500")
                .run()
                .exits(0);

        assertRisenWithin32Bits(server, seen);
        assertFalse(said.stderr().contains(WARNING), said::toString);
    }

    @Test
    void goesOnRisingBeyond32BitsOnlyByHandAndWarns() throws IOException {
        LocalAgent first = form("auto");
        String raised = "20260101T000000Z_dc1_" + RAISED_INDEX + "_1.8.7_0123456789abcdef.snap";
        Files.createFile(store().resolve(raised));

        Running.Finished said = restoreByHand(first);
        long seen = nextIndex(first);
        assertTrue(seen > RAISED_INDEX);
        assertTrue(said.stderr().contains(WARNING), said::toString);

        Files.delete(store().resolve(raised));
        lose(first, "terminate");
        LocalAgent second = startServer(2);
        second.awaitLog("keep it in 32 bits");
        Running.Finished again = restoreByHand(second);
        assertTrue(nextIndex(second) > seen);
        assertTrue(again.stderr().contains(WARNING), again::toString);
    }

    /// The cluster takes one snapshot, and no other is due during the test.
    private LocalAgent form(String restoreMode) {
        prepare("");
        variables.put("CONSUL_SNAPSHOT_RESTORE", restoreMode);
        variables.put("CONSUL_SNAPSHOT_INTERVAL", "1200h");
        LocalAgent server = startServer(1);
        server.awaitLog("saved snapshot");
        return server;
    }

    private SnapshotName backdateSnapshot(Duration age) throws IOException {
        SnapshotName name = SnapshotName.parse(stored("").getFirst()).orElseThrow();
        var older = new SnapshotName(
                name.time().minus(age), name.datacenter(), name.index(), name.version(), name.digest());
        Files.move(store().resolve(name.toString()), store().resolve(older.toString()));
        return older;
    }

    private LocalAgent replaceAndAwaitRestore(LocalAgent lost, int number) {
        lose(lost, "terminate");
        LocalAgent server = startServer(number);
        server.awaitLog("launcher: restored ");
        return server;
    }

    private Running.Finished restoreByHand(LocalAgent server) {
        return cluster.ask(server, "snapshot", "restore", "--yes").exits(0);
    }

    /// Returns the index that a client sees now.
    private static long assertRisenWithin32Bits(LocalAgent server, long seen) {
        long index = nextIndex(server);
        assertTrue(seen < index && index <= Integer.MAX_VALUE, index + " after " + seen);
        return index;
    }

    private static long nextIndex(LocalAgent agent) {
        write(agent, "edited");
        return number(agent, "/v1/kv/edited", "/0/ModifyIndex");
    }

    private static long indexByAutopilot(LocalAgent server) {
        return number(server, "/v1/operator/autopilot/health", "/Servers/0/LastIndex");
    }

    private static long number(LocalAgent agent, String path, String pointer) {
        String answer = LocalCluster.value(agent::logTail, () -> agent.get(path));
        return Unchecked.io(() -> new ObjectMapper().readTree(answer))
                .at(pointer)
                .asLong();
    }
}
