package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.files.DirectoryListing;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.SmallDisk;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The raft snapshots that the launcher asks for, on a server with a large state or a nearly full disk.
@Tag("slow")
final class SnapshotRoomConsulIT {

    private static final LocalAgent.Spec SERVER =
            LocalAgent.Spec.server("i-0ee00000000000221", Subnet.reserve().address(1));

    private static final int MIB = 1 << 20;

    private final Map<String, String> variables = new HashMap<>();

    @AutoClose
    private LocalCluster cluster;

    private Path temporary;

    @BeforeEach
    void prepare(@TempDir Path directory) {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(SERVER.address()));
        temporary = cluster.share("tmp");
        variables.put("TMPDIR", temporary.toString());
    }

    @Test
    void takesASnapshotOfASmallStateBeforeAStop() throws IOException {
        LocalAgent server = startWithKeys(1);

        assertEquals(1, server.stop(), server::logTail);

        assertEquals(1, snapshotsIn(server.data()).size(), server::logTail);
        assertFalse(server.log().contains("stopping without a new raft snapshot"), server::logTail);
    }

    @Test
    void keepsTheFreeSpaceOfANearlyFullDiskAtAStop() throws IOException {
        try (SmallDisk disk = smallDisk()) {
            LocalAgent server = startWithKeys(8);
            disk.fill(4 * MIB);

            assertEquals(1, server.stop(), server::logTail);

            assertTrue(disk.freeBytes() > 3 * MIB, server::logTail);
            assertFalse(server.log().contains("no space left"), server::logTail);
            assertEquals(List.of(), snapshotsIn(disk.path()));
        }
    }

    @Test
    void takesASnapshotOfASmallStateWithALongLogBeforeAStop() throws IOException {
        LocalAgent server = start();
        String value = "x".repeat(MIB / 4);
        for (int i = 0; i < 4 * 66; i++) {
            LocalCluster.until(server::logTail, () -> server.put("/v1/kv/key", value) == 200);
        }

        assertEquals(1, server.stop(), server::logTail);

        assertEquals(1, snapshotsIn(server.data()).size(), server::logTail);
    }

    @Test
    void leavesNoPartOfTheSnapshotOfALargeStateAtAStop() throws IOException {
        LocalAgent server = startWithKeys(66);

        assertEquals(1, server.stop(), server::logTail);

        assertEquals(List.of(), unfinishedIn(server.data()));
        assertEquals(List.of(), DirectoryListing.of(temporary));
        LocalAgent again = start();
        assertTrue(again.get("/v1/kv/key-263").isPresent(), again::logTail);
    }

    /// The short timeout stands for a slow disk: the stop doesn't wait until Consul has compressed the snapshot.
    @Test
    void leavesNoPartOfASnapshotThatOutlastsTheStop() throws IOException {
        variables.put("CONSUL_STOP_TIMEOUT", "1500ms");
        LocalAgent server = startWithKeys(32);
        Path foreign = Files.writeString(temporary.resolve("snapshot123"), "of another program");

        assertEquals(1, server.stop(), server::logTail);

        assertEquals(List.of(), unfinishedIn(server.data()));
        assertEquals(List.of(foreign), DirectoryListing.of(temporary));
        LocalAgent again = start();
        assertTrue(again.get("/v1/kv/key-0").isPresent(), again::logTail);
    }

    @Test
    void getsTheSpaceBackAfterAScheduledSnapshotHasFilledTheDisk() throws IOException {
        try (SmallDisk disk = smallDisk()) {
            startWithKeys(8).kill();
            disk.fill(4 * MIB);
            variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("store"));

            LocalAgent server = cluster.start(SERVER, variables);

            LocalCluster.until(
                    server::logTail,
                    () -> server.log().lines().anyMatch(line -> line.matches(".*can't be asked.*failed to persist.*")));
            assertTrue(disk.freeBytes() > 3 * MIB, server::logTail);
            server.kill();
        }
    }

    @Test
    void deletesTheCopiesThatAKilledOperatorDidNotFinishAtTheNextStart() throws IOException {
        LocalAgent killed = start();
        killed.kill();
        List<String> finished = List.of("before-outage", "raft-before-0123456789ab", "raft-before-upgrade.part");
        List<String> unfinished = List.of("before-outage.part", "raft-before-ba9876543210.part");
        List<String> all = Stream.concat(finished.stream(), unfinished.stream()).toList();
        for (String name : all) {
            Files.writeString(Files.createDirectory(killed.data().resolve(name)).resolve("file"), "state");
        }

        Path data = start().data();

        assertEquals(
                finished,
                all.stream().filter(name -> Files.exists(data.resolve(name))).toList());
    }

    private SmallDisk smallDisk() {
        LocalAgent first = start();
        first.kill();
        return new SmallDisk(cluster, first);
    }

    private LocalAgent start() {
        LocalAgent server = cluster.start(SERVER, variables);
        LocalCluster.until(server::logTail, () -> server.leader().isPresent() && server.isReady());
        return server;
    }

    /// The values are random, so that compressing them takes time.
    private LocalAgent startWithKeys(int mebibytes) {
        LocalAgent server = start();
        var random = new Random(1);
        byte[] bytes = new byte[MIB / 4 * 3 / 4];
        for (int i = 0; i < 4 * mebibytes; i++) {
            random.nextBytes(bytes);
            String path = "/v1/kv/key-" + i;
            String value = Base64.getEncoder().encodeToString(bytes);
            LocalCluster.until(server::logTail, () -> server.put(path, value) == 200);
        }
        return server;
    }

    private static List<Path> snapshotsIn(Path data) throws IOException {
        return DirectoryListing.of(data.resolve("raft/snapshots"));
    }

    private static List<Path> unfinishedIn(Path data) throws IOException {
        return snapshotsIn(data).stream()
                .filter(path -> path.toString().endsWith(".tmp"))
                .toList();
    }
}
