package consul.launcher.agent.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import consul.launcher.common.files.DirectoryListing;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotPartsTest {

    private static final Set<String> SNAPSHOTS = Set.of("2-6-999.tmp", "2-7-1000", "2-8-1001.tmp", "notes.tmp");

    @TempDir
    private Path data;

    @TempDir
    private Path temporary;

    private Path snapshots;
    private SnapshotParts parts;

    @BeforeEach
    void fill() throws IOException {
        snapshots = data.resolve("raft/snapshots");
        for (String name : SNAPSHOTS) {
            Files.writeString(Files.createDirectories(snapshots.resolve(name)).resolve("state.bin"), "state");
        }
        parts = new SnapshotParts(new DataFiles(data), Instant.ofEpochMilli(1000));
    }

    @Test
    void deletesOnlyUnfinishedSnapshotsOfItsOwnTime() throws IOException {
        parts.deleteUnfinished();

        assertEquals(Set.of("2-6-999.tmp", "2-7-1000", "notes.tmp"), namesIn(snapshots));
    }

    @Test
    void keepsTheContentOfAFileThatHasAnotherName() throws IOException {
        Path other = Files.createLink(data.resolve("other"), snapshots.resolve("2-8-1001.tmp/state.bin"));

        parts.deleteUnfinished();

        assertEquals("state", Files.readString(other));
    }

    @Test
    void followsNoLinkToAnotherDirectory() throws IOException {
        Path other = Files.move(snapshots, data.resolve("other"));
        Files.createSymbolicLink(snapshots, other);

        assertThrows(IOException.class, parts::deleteUnfinished);

        assertEquals(SNAPSHOTS, namesIn(other));
    }

    @Test
    void deletesOnlyConsulsArchivesOfThisServersSnapshots() throws IOException {
        writeArchive("snapshot1", "2-7-1000");
        writeArchive("snapshot2", "2-7-10001");
        writeArchive("snapshot3.snap", "2-7-1000");
        Files.writeString(temporary.resolve("snapshot4"), "\"ID\":\"2-7-1000\"");

        parts.deleteArchives(temporary);

        assertEquals(Set.of("snapshot2", "snapshot3.snap", "snapshot4"), namesIn(temporary));
    }

    private void writeArchive(String name, String id) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(temporary.resolve(name)))) {
            out.write(new byte[512]);
            out.write(("{\"Version\":1,\"ID\":\"" + id + "\"}").getBytes(StandardCharsets.UTF_8));
        }
    }

    private static Set<String> namesIn(Path directory) throws IOException {
        return DirectoryListing.of(directory).stream()
                .map(path -> path.getFileName().toString())
                .collect(Collectors.toSet());
    }
}
