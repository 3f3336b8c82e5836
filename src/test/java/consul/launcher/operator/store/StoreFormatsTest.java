package consul.launcher.operator.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.testkit.RecordedFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The store of snapshots opens whole in each format.
final class StoreFormatsTest {

    /// The instances of the cluster that restored a snapshot from a recorded store.
    private static final Set<String> LAST_SERVERS =
            Set.of("i-0dd00000000000016", "i-0dd00000000000017", "i-0dd00000000000018");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "2/store, 2026-12-25T01:28:30Z, 1502, 1.8.7, 1e5b3adfb648e2d9",
        "3/store, 2026-12-25T22:50:03Z, 880, 1.23.0, d93db2dc2baa4d96"
    })
    void listsEverySnapshot(String store, Instant time, long index, String version, String checksum)
            throws IOException {
        RecordedFormat.copy(store, directory);
        List<String> names = Files.readAllLines(directory.resolve("names"));
        for (String name : names) {
            Files.createFile(directory.resolve(name));
        }

        List<StoredSnapshot> listed = new FileSnapshotStore(directory).list();

        assertEquals(
                names.reversed(),
                listed.stream().map(it -> it.name().toString()).toList());
        assertEquals(
                new SnapshotName(time, "dc1", index, version, checksum),
                listed.getFirst().name());
    }

    @ParameterizedTest
    @CsvSource({"2/store, cluster", "2/store, restore", "3/store, cluster"})
    void readsTheMarkersAndWritesThemTheSameWay(String store, String name) throws IOException {
        RecordedFormat.copy(store, directory);
        Optional<String> text = new FileSnapshotStore(directory).readText(name);

        List<ClusterMarker> markers = ClusterMarker.read(text);

        assertEquals(
                3, markers.stream().mapToInt(marker -> marker.servers().size()).sum());
        assertEquals(text.orElseThrow(), ClusterMarker.text(markers));
    }

    @ParameterizedTest
    @MethodSource(RecordedFormat.SINCE_4)
    void readsTheOwnerOfARecordedStore(int format) throws IOException {
        RecordedFormat.copy(format + "/store", directory);
        FileSnapshotStore store = new FileSnapshotStore(directory);
        String written = Files.readString(directory.resolve("cluster"));

        StoreOwner owner = StoreOwner.read(store).orElseThrow();
        owner.write(store);

        assertEquals(LAST_SERVERS, owner.marker().servers());
        assertEquals(3, owner.raftIds().size());
        assertEquals(written, Files.readString(directory.resolve("cluster")));
    }
}
