package consul.launcher.agent.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.json.Json;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CheckCopiesTest {

    private final Path data;
    private final SyncedFiles files;
    private final CheckCopies copies;
    private final List<StoredCheck> checks = new ArrayList<>();

    CheckCopiesTest(@TempDir Path data) throws IOException {
        this.data = data;
        this.files = new SyncedFiles(data);
        this.copies = new CheckCopies(files);
        Files.createDirectory(data.resolve("checks"));
        for (int i = 0; i < 50; i++) {
            checks.add(new StoredCheck("a" + i, Json.newObject()));
            Files.writeString(original(checks.getLast()), "stored");
        }
    }

    @Test
    void syncsAllCopiesAtOnce() throws IOException {
        copies.keep(checks);

        assertEquals(List.of("state 50", "launcher 100"), files.syncs);
    }

    @Test
    void syncsAllStoredChecksAtOnceBeforeItSyncsTheRemovalOfTheCopies() throws IOException {
        copies.keep(checks);
        for (StoredCheck check : checks) {
            Files.delete(original(check));
        }
        assertTrue(copies.areOriginalsGone());
        files.syncs.clear();

        copies.putBack();

        assertEquals(List.of("checks 51", "launcher 0"), files.syncs);
    }

    /// A killed launcher may have linked them without a sync.
    @Test
    void syncsStoredChecksThatAreAlreadyBack() throws IOException {
        copies.keep(checks);
        files.syncs.clear();

        copies.putBack();

        assertEquals(List.of("checks 51", "launcher 0"), files.syncs);
    }

    @Test
    void syncsNothingWithoutCopies() throws IOException {
        copies.putBack();

        assertEquals(List.of(), files.syncs);
    }

    @Test
    void withdrawsACheckWhoseDeregistrationEndsWhileItIsStored() throws IOException {
        Path mark = data.resolve("checks/state/a0");
        copies.keep(checks);
        Files.delete(original(checks.getFirst()));
        var deregistering = new DataFiles(data) {
            @Override
            void sync(HeldDirectory directory) throws IOException {
                Files.deleteIfExists(mark);
            }
        };

        new CheckCopies(deregistering).putBack();

        assertFalse(Files.exists(original(checks.getFirst())));
    }

    /// Consul's user may have access only by the mode.
    @Test
    void givesTheDirectoryOfTheStatesTheModeOfItsParent() throws IOException {
        var mode = PosixFilePermissions.fromString("rwxrwxrwx");
        Files.setPosixFilePermissions(data.resolve("checks"), mode);

        copies.keep(checks);

        assertEquals(mode, Files.getPosixFilePermissions(data.resolve("checks/state")));
    }

    @Test
    void spendsNoRoomOnAMarkUntilEachCheckHasItsCopy() throws IOException {
        Files.delete(original(checks.getLast()));

        assertThrows(IOException.class, () -> copies.keep(checks));

        assertFalse(Files.exists(data.resolve("launcher/marked-a0")));
    }

    /// As after a power failure before the sync.
    @Test
    void keepsAnOriginalWhoseMarkIsLost() throws IOException {
        copies.keep(checks);
        Files.delete(data.resolve("checks/state/a0"));

        copies.putBack();

        assertEquals("stored", Files.readString(original(checks.getFirst())));
    }

    @Test
    void followsNoLinkToTheStatesAndStoresChecksWithoutMarks(@TempDir Path elsewhere) throws IOException {
        Files.createSymbolicLink(data.resolve("checks/state"), elsewhere);
        copies.keep(checks);
        assertEquals(List.of(), Unchecked.list(elsewhere));
        Files.delete(original(checks.getFirst()));

        copies.putBack();

        assertEquals("stored", Files.readString(original(checks.getFirst())));
    }

    /// Format 8 has added `marked-HASH`. Consul deletes the link in `checks/state` when the check is deregistered.
    @ParameterizedTest
    @CsvSource({
        "launcher/check-a0, true",
        "launcher/check-a0 launcher/marked-a0 checks/state/a0, true",
        "launcher/check-a0 launcher/marked-a0, false"
    })
    void finishesTheHandoverOfEachFormat(String links, boolean isStoredAgain) throws IOException {
        Path check = original(checks.getFirst());
        Files.createDirectory(data.resolve("launcher"));
        Files.createDirectory(data.resolve("checks/state"));
        for (String link : links.split(" ", -1)) {
            Files.createLink(data.resolve(link), check);
        }
        Files.delete(check);

        copies.putBack();

        assertEquals(isStoredAgain, Files.exists(check));
        assertEquals(List.of(), Unchecked.list(data.resolve("launcher")));
    }

    @Test
    void removesTheMarksWhoseCopiesAreGone() throws IOException {
        copies.keep(checks);
        for (StoredCheck check : checks) {
            Files.delete(data.resolve("launcher/check-" + check.file()));
        }

        copies.putBack();

        assertEquals(List.of(), Unchecked.list(data.resolve("launcher")));
        assertEquals(List.of(), Unchecked.list(data.resolve("checks/state")));
    }

    @Test
    void aNewDefaultTokenDoesNotEndTheHandoverEarly() throws IOException {
        copies.keep(checks);
        Files.writeString(original(checks.getFirst()), "{\"Token\": \"former\"}");
        for (StoredCheck check : checks.subList(1, checks.size())) {
            Files.delete(original(check));
        }

        assertThrows(IOException.class, () -> new StoredRegistrations(files).removeTokens("former"::equals));

        assertFalse(copies.areOriginalsGone());
    }

    private Path original(StoredCheck check) {
        return data.resolve("checks").resolve(check.file());
    }
}
