package consul.launcher.operator.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.restore.RestoreIndex.Target;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedFormat;
import consul.launcher.testkit.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The index of a restore, from what a store and the running cluster know.
final class IndexHistoryTest {
    private static final Target NEW_CLUSTER = new Target(20, /* ownsStore= */ false);

    @TempDir
    private Path directory;

    private final RecordedLog log = new RecordedLog();
    private Instant now = Instant.parse("2026-12-17T12:00:00Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # snapshot's index | its age | running index | owns the store | restored index | warns
            100           | P1D    | 20            | false | 91400100      | false
            100           | P1D    | 500           | false | 91400100      | false
            100           | P1D    | 0             | true  | 91400100      | false
            100           | P90D   | 100           | true  | 5000100       | false
            100           | P25D   | 20            | false | 2165000100    | true
            100           | PT-30S | 20            | false | 5000100       | false
            100           | P-1D   | 20            | false | 5000100       | false
            3000000000000 | PT1S   | 20            | false | 3000005001000 | true
            100           | P1D    | 3000000000000 | true  | 3000005000000 | true
            100           | P1D    | 3000000000000 | false | 3000005000000 | true
            """)
    void addsAMarginAndTheWritesThatNobodyKnows(
            long stored, Duration age, long running, boolean ownsStore, long expected, boolean warns)
            throws IOException {
        SnapshotName snapshot = store("dc1", age, stored);

        assertEquals(expected, history().nextIndex(snapshot, new Target(running, ownsStore)));
        assertEquals(warns, log.has("32 bits"));
    }

    @Test
    void beginsAtTheDatacentersNewestSnapshotWhicheverIsRestored() throws IOException {
        SnapshotName old = store("dc1", Duration.ofDays(90), 100);
        store("dc1", Duration.ofSeconds(10), 700);
        store("dc2", Duration.ZERO, 900_000);

        assertEquals(5_000_710, history().nextIndex(old, NEW_CLUSTER));
    }

    /// The cluster writes a burst and 1,000 entries a second, and is lost again and again, mostly without a snapshot.
    @Test
    void putsTheIndexAheadOfAnyThatTheClusterHasReached() throws IOException {
        Random random = new Random(1);
        SnapshotName first = store("dc1", Duration.ZERO, 1);
        long index = 1;
        for (int restore = 0; restore < 100; restore++) {
            int seconds = random.nextInt(1 << random.nextInt(20));
            now = now.plusSeconds(seconds);
            long reached = index + 4_000_000 + 1000L * seconds;
            if (random.nextInt(3) == 0) {
                store("dc1", Duration.ZERO, reached);
            }

            index = history().nextIndex(first, NEW_CLUSTER);
            history().noteRestore(index);

            assertTrue(index > reached, "restore " + restore);
        }
    }

    @Test
    void forgetsARehearsalInAnotherClusterAtTheNextSnapshot() throws IOException {
        history().noteRestore(3_000_000_000_000L);
        now = now.plus(Duration.ofHours(1));
        SnapshotName snapshot = store("dc1", Duration.ZERO, 100);

        assertEquals(5_000_100, history().nextIndex(snapshot, NEW_CLUSTER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "7 yesterday", "7 ÿþ", "99999999999999999999 2026-12-17T12:00:00Z"})
    void onlyWarnsOfADamagedNote(String text) throws IOException {
        SnapshotName snapshot = store("dc1", Duration.ZERO, 100);
        Files.writeString(directory.resolve(IndexHistory.TEXT), text, ISO_8859_1);

        assertEquals(5_000_100, history().nextIndex(snapshot, NEW_CLUSTER));
        log.assertHas("is ignored");
    }

    @Test
    void givesNoIndexWhileTheNoteCannotBeRead() throws IOException {
        SnapshotName snapshot = store("dc1", Duration.ZERO, 100);
        Files.createDirectory(directory.resolve(IndexHistory.TEXT));

        assertThrows(SnapshotException.class, () -> history().nextIndex(snapshot, NEW_CLUSTER));
    }

    @Test
    void givesNoIndexWhileThatOfTheRunningClusterCannotBeRead() throws IOException {
        SnapshotName snapshot = store("dc1", Duration.ZERO, 100);
        try (var agent = new FakeAgent("1", 1)) {
            agent.down = true;

            assertThrows(SnapshotException.class, () -> history().nextIndex(snapshot, agent.open(), false));
        }
    }

    @Test
    void staysAheadOfTheRunningClusterAtAClientThatMayNotAskAutopilot() throws IOException {
        SnapshotName snapshot = store("dc1", Duration.ZERO, 100);
        try (var client = new FakeAgent("1", 1)) {
            client.isServer = false;
            client.denied.add("/v1/operator/");
            client.index = 90_000_000;

            assertEquals(95_000_000, history().nextIndex(snapshot, client.open(), false));
        }
    }

    @Test
    void onlyWarnsIfTheNoteCannotBeWritten() throws IOException {
        Files.createDirectory(directory.resolve(IndexHistory.TEXT));

        history().noteRestore(100);

        log.assertHas("until the next snapshot");
    }

    /// Formats before 6 have no note, so their newest snapshot counts.
    @ParameterizedTest
    @MethodSource(RecordedFormat.SINCE_4)
    void goesOnAboveTheRestoredIndexOfEachFormat(int format) throws IOException {
        RecordedFormat.copy(format + "/store", directory);
        SnapshotName newest = new FileSnapshotStore(directory).list().getFirst().name();
        Path note = directory.resolve("restored-index");
        long noted = Files.exists(note) ? Long.parseLong(Files.readString(note).split(" ", -1)[0]) : 0;
        now = newest.time();

        long next = history().nextIndex(newest, NEW_CLUSTER);

        assertEquals(Math.max(noted, newest.index()) + 5_000_000, next);
        assertEquals("", log.toString());
    }

    private SnapshotName store(String datacenter, Duration age, long index) throws IOException {
        var name = new SnapshotName(now.minus(age), datacenter, index, "1.8.7", "0123456789abcdef");
        Files.createFile(directory.resolve(name.toString()));
        return name;
    }

    private IndexHistory history() {
        return new IndexHistory(new FileSnapshotStore(directory), InstantSource.fixed(now), log.log());
    }
}
