package consul.launcher.operator.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.HeldSnapshots;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedFormat;
import consul.launcher.testkit.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Which snapshots are deleted from a store after a new one was saved.
final class SnapshotExpiryTest {

    private static final Instant NOW = Instant.parse("2026-12-17T12:00:00Z");

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    @TempDir
    private Path scratch;

    private FileSnapshotStore store;

    @BeforeEach
    void openStore(@TempDir Path directory) {
        store = new FileSnapshotStore(directory);
    }

    @Test
    void deletesAllButTheNewestSnapshotsTheOldestFirst() throws IOException {
        StoredSnapshot oldest = put("dc1", 4);
        StoredSnapshot old = put("dc1", 3);
        StoredSnapshot recent = put("dc1", 2);
        StoredSnapshot newest = put("dc1", 1);

        assertEquals(List.of(oldest, old), expireAllBut(2));
        assertEquals(List.of(newest, recent), store.list());
    }

    @Test
    void neitherDeletesNorCountsTheSnapshotsOfAnotherDatacenter() throws IOException {
        StoredSnapshot olderOfOther = put("dc2", 4);
        StoredSnapshot expired = put("dc1", 3);
        StoredSnapshot kept = put("dc1", 2);
        StoredSnapshot newerOfOther = put("dc2", 1);

        assertEquals(List.of(expired), expireAllBut(1));
        assertEquals(List.of(newerOfOther, kept, olderOfOther), store.list());
    }

    @Test
    void keepsAllSnapshotsIfRetainIsZero() throws IOException {
        StoredSnapshot old = put("dc1", 2);
        StoredSnapshot newest = put("dc1", 1);

        assertEquals(List.of(), expireAllBut(0));
        assertEquals(List.of(newest, old), store.list());
    }

    @Test
    void keepsTheSnapshotsFromBeforeARecentRestore() throws IOException {
        StoredSnapshot beforeRestore = put("dc1", 4);
        HeldSnapshots.hold(store, daysAgo(3));
        StoredSnapshot expired = put("dc1", 2);
        StoredSnapshot newest = put("dc1", 1);

        assertEquals(List.of(expired), expireAllBut(1));
        assertEquals(List.of(newest, beforeRestore), store.list());
    }

    @Test
    void deletesTheSnapshotsFromBeforeARestoreAfterAWeek() throws IOException {
        StoredSnapshot beforeRestore = put("dc1", 8);
        HeldSnapshots.hold(store, daysAgo(7));
        put("dc1", 1);

        assertEquals(List.of(beforeRestore), expireAllBut(1));
    }

    @ParameterizedTest
    @MethodSource(RecordedFormat.SINCE_4)
    void holdsTheHeldSnapshotOfEachFormat(int format, @TempDir Path directory) throws IOException {
        RecordedFormat.copy(format + "/store", directory);
        store = new FileSnapshotStore(directory);
        SnapshotName oldest = store.list().getLast().name();

        HeldSnapshots held = HeldSnapshots.read(store);

        assertTrue(held.holds(oldest, oldest.time().plus(Duration.ofDays(6))));
        assertFalse(held.holds(oldest, oldest.time().plus(Duration.ofDays(8))));
    }

    private List<StoredSnapshot> expireAllBut(int retain) throws IOException {
        var saver = new SnapshotSaver(agent.open(), store, retain, scratch, InstantSource.fixed(NOW), (_, _) -> {});
        return saver.expire(store.list(), "dc1");
    }

    private StoredSnapshot put(String datacenter, int ageInDays) throws IOException {
        Path file = SnapshotFile.write(scratch.resolve("a.snap"), 10, SnapshotFile.state(2));
        return store.put(SnapshotName.of(SnapshotArchive.read(file), daysAgo(ageInDays), datacenter, "1.21.0"), file);
    }

    private static Instant daysAgo(int days) {
        return NOW.minus(Duration.ofDays(days));
    }
}
