package consul.launcher.operator.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.testkit.EarlierRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The store of snapshots that an earlier release wrote opens whole.
final class EarlierStoreTest {

    @TempDir
    private Path directory;

    @BeforeEach
    void fill() {
        EarlierRelease.copy("f3ecaa7/store", directory);
    }

    @Test
    void listsEverySnapshot() throws IOException {
        List<String> names = Files.readAllLines(directory.resolve("names"));
        for (String name : names) {
            Files.createFile(directory.resolve(name));
        }

        List<StoredSnapshot> listed = new FileSnapshotStore(directory).list();

        assertEquals(
                names.reversed(),
                listed.stream().map(it -> it.name().toString()).toList());
        assertEquals(
                new SnapshotName(Instant.parse("2026-12-25T01:28:30Z"), "dc1", 1502, "1.8.7", "1e5b3adfb648e2d9"),
                listed.getFirst().name());
    }

    @ParameterizedTest
    @ValueSource(strings = {ClusterMarker.OWNER, ClusterMarker.CLAIMS})
    void readsTheMarkersAndWritesThemTheSameWay(String name) throws IOException {
        Optional<String> text = new FileSnapshotStore(directory).readText(name);

        List<ClusterMarker> markers = ClusterMarker.read(text);

        assertEquals(
                3, markers.stream().mapToInt(marker -> marker.servers().size()).sum());
        assertEquals(text.orElseThrow(), ClusterMarker.text(markers));
    }
}
