package consul.launcher.agent.data;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.agent.data.RestoredSnapshot.State;
import consul.launcher.common.files.DirectoryListing;
import consul.launcher.common.json.Json;
import consul.launcher.common.log.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The restored snapshot in the raft directory, and what the launcher does with it by the [RestoreJournal].
final class RestoredSnapshotTest {

    private static final Optional<String> STORE = Optional.of("s3://bucket/prefix/");
    private static final Map<String, String> VOTERS = new TreeMap<>(Map.of("a", "10.0.0.1:8300", "b", "10.0.0.2:8300"));
    private static final Log LOG = new Log((_, _) -> {});

    @TempDir
    Path data;

    @BeforeEach
    void startConsulOnce() throws IOException {
        Files.createDirectories(snapshots());
    }

    @Test
    void writesRaftsFormatWithTermOneAndThisServerAsTheOnlyNonVoter() throws IOException {
        place();

        JsonNode meta = meta();
        assertEquals("restored", meta.path("ID").asText());
        assertEquals(List.of(1L, 500L, 9L), numbers(meta, "Term", "Index", "Size"));
        // The check value of CRC-64/XZ, 0x995DC9BBDF1939FA.
        assertEquals("mV3Ju98ZOfo=", snapshot().checksum());
        assertEquals(List.of("1", "0"), meta.findValuesAsText("Suffrage"));
        assertEquals(State.HELD_BACK, snapshot().state());
    }

    @Test
    void changesNothingButTheSuffrageAtThePromotion() throws IOException {
        place();
        String before = meta().toString();

        snapshot().promote();

        assertEquals(before.replace("\"Suffrage\":1", "\"Suffrage\":0"), meta().toString());
        assertEquals(State.PROMOTED, snapshot().state());
    }

    @Test
    void leavesNothingBehindIfTheStateCannotBeWritten() throws IOException {
        RestoredSnapshot.Content full = out -> {
            out.write(1);
            throw new IOException("No space left on device");
        };

        assertThrows(IOException.class, () -> snapshot().stage(full, 500, VOTERS, "a"));

        assertEquals(List.of(), DirectoryListing.of(snapshots()));
    }

    @Test
    void writesThroughNoLinkThatConsulsUserHasMade(@TempDir Path elsewhere) throws IOException {
        Files.delete(snapshots());
        Files.createSymbolicLink(snapshots(), elsewhere);

        assertThrows(IOException.class, this::place);

        assertEquals(List.of(), DirectoryListing.of(elsewhere));
    }

    @Test
    void takesOutASnapshotThatConsulGivesUpOn() throws IOException {
        place();

        assertTrue(journal().rollBackAfterExit(2, LOG));

        assertEquals(List.of(), DirectoryListing.of(snapshots()));
        assertEquals(
                Optional.of("Consul ended with exit code 2 while the snapshot was loaded"),
                journal().incident());
    }

    @Test
    void blamesTheSnapshotOnlyForTheSecondKill() throws IOException {
        place();

        assertFalse(journal().rollBackAfterExit(137, LOG));
        journal().cleanUpInterruptedRestore(STORE, LOG);
        assertEquals(State.HELD_BACK, snapshot().state());

        journal().cleanUpInterruptedRestore(STORE, LOG);
        assertEquals(State.ABSENT, snapshot().state());
        assertTrue(journal().incident().orElseThrow().contains("ended twice"));
    }

    @Test
    void neverBlamesASnapshotThatConsulHasLoadedOnce() throws IOException {
        place();
        journal().endTrial();

        assertFalse(journal().rollBackAfterExit(1, LOG));
        journal().cleanUpInterruptedRestore(STORE, LOG);
        journal().cleanUpInterruptedRestore(STORE, LOG);

        assertEquals(State.HELD_BACK, snapshot().state());
    }

    @Test
    void takesOutTheSnapshotAtAStartWithAnotherStore() throws IOException {
        place();

        journal().cleanUpInterruptedRestore(Optional.of("s3://bucket/other/"), LOG);

        assertEquals(State.ABSENT, snapshot().state());
        assertFalse(journal().exists());
    }

    @Test
    void keepsTheSnapshotUnderWhatTheRestoredClusterHasWrittenSince() throws IOException {
        place();
        Files.createDirectory(snapshots().resolve("2-600-1800000000000"));

        assertFalse(journal().rollBackAfterExit(1, LOG));
        journal().cleanUpInterruptedRestore(Optional.empty(), LOG);

        assertEquals(State.PROMOTED, snapshot().state());
    }

    private void place() throws IOException {
        journal().write(STORE.orElseThrow(), "{}");
        snapshot().stage(out -> out.write("123456789".getBytes(US_ASCII)), 500, VOTERS, "a");
        assertEquals(State.ABSENT, snapshot().state());
        journal().beginTrial();
        snapshot().place();
    }

    private JsonNode meta() throws IOException {
        return Json.objectOrMissing(Files.readString(snapshots().resolve("restored/meta.json")));
    }

    private static List<Long> numbers(JsonNode object, String... names) {
        return List.of(names).stream().map(name -> object.path(name).asLong()).toList();
    }

    private RestoredSnapshot snapshot() {
        return new RestoredSnapshot(new DataFiles(data));
    }

    private RestoreJournal journal() {
        return new RestoreJournal(new LauncherFiles(data));
    }

    private Path snapshots() {
        return data.resolve("raft/snapshots");
    }
}
