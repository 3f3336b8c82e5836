package consul.launcher.agent.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotRoomTest {

    private static final long MIB = 1 << 20;

    @TempDir
    private Path data;

    /// A file of zeros, but for single bytes at these positions.
    private void write(String name, long length, long... used) throws IOException {
        Path path = data.resolve("raft").resolve(name);
        Files.createDirectories(path.resolveSibling(""));
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(length);
            for (long position : used) {
                file.seek(position);
                file.write(1);
            }
        }
    }

    @Test
    void countsTheLogAndTheLargestSnapshot() throws IOException {
        write("raft.db", 1000);
        write("snapshots/2-6-1/state.bin", 200);
        write("snapshots/2-9-2/state.bin", 30);

        assertEquals(1200, SnapshotRoom.measure(data).mostBytes());
    }

    @Test
    void countsOnlyTheUsedPartOfTheNewestSegment() throws IOException {
        write("wal/00000000000000000001-0000000000000000.wal", 64 * MIB, 0);
        write("wal/00000000000000000900-0000000000000001.wal", 64 * MIB, 0, 2 * MIB - 1, 2 * MIB + 5);

        assertEquals(67 * MIB, SnapshotRoom.measure(data).mostBytes());
    }

    @Test
    void findsNoRoomForAStateThatFitsTheDiskOnlyOnce() {
        var room = new SnapshotRoom(data, 0, data.toFile().getUsableSpace() * 3 / 4);

        assertTrue(room.lackInData().orElseThrow().contains(" MiB in " + data));
    }

    @Test
    void countsTheSegmentThatARestoreBegins() throws IOException {
        write("wal/00000000000000000001-0000000000000000.wal", 64 * MIB);

        String lack =
                SnapshotRoom.measure(data).lackInDataBeside(1_000_000_000 * MIB).orElseThrow();

        assertTrue(lack.contains("up to 2000000064 MiB"), lack);
    }

    @Test
    void findsNoRoomBesideARestoredStateThatFitsTheDiskOnlyOnce() {
        var room = new SnapshotRoom(data, 0, 0);

        assertTrue(room.lackInDataBeside(data.toFile().getUsableSpace() * 3 / 4).isPresent());
    }
}
