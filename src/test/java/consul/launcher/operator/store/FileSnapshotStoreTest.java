package consul.launcher.operator.store;

import static consul.launcher.testkit.Unchecked.list;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.testkit.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileSnapshotStoreTest {

    private static final Instant NOON = Instant.parse("2026-12-17T12:00:00Z");

    @TempDir
    private Path home;

    private Path directory;
    private FileSnapshotStore store;

    @BeforeEach
    void make() throws IOException {
        directory = Files.createDirectory(home.resolve("store"));
        store = new FileSnapshotStore(directory);
    }

    private StoredSnapshot put(Instant time, long index) throws IOException {
        Path file = SnapshotFile.write(home.resolve("a.snap"), index, SnapshotFile.state(2));
        SnapshotArchive archive = SnapshotArchive.read(file);
        return store.put(SnapshotName.of(archive, time, "dc1", "1.21.0+ent"), file);
    }

    @Test
    void keepsSnapshotsTheNewestFirst() throws IOException {
        StoredSnapshot second = put(NOON, 9);
        StoredSnapshot first = put(NOON.minusSeconds(1), 10);
        StoredSnapshot third = put(NOON, 10);

        assertEquals(List.of(third, second, first), store.list());
        assertTrue(third.name().toString().startsWith("20261217T120000Z_dc1_10_1.21.0-ent_"));
        assertEquals(Optional.of(third.name()), SnapshotName.parse(third.name().toString()));
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(
                        directory.resolve(third.name().toString()))));

        store.delete(second.name().toString());

        assertEquals(List.of(third, first), store.list());
    }

    @Test
    void givesASnapshotBackUnlessItIsDamaged() throws IOException {
        StoredSnapshot snapshot = put(NOON, 9);
        Path stored = directory.resolve(snapshot.name().toString());
        Path copy = home.resolve("copy");

        store.get(snapshot.name(), copy);

        assertArrayEquals(Files.readAllBytes(stored), Files.readAllBytes(copy));

        Files.writeString(stored, "other");

        SnapshotException damaged = assertThrows(SnapshotException.class, () -> store.get(snapshot.name(), copy));
        assertTrue(damaged.isDamaged());
        assertTrue(damaged.getMessage().startsWith("snapshot " + snapshot.name() + " is damaged"), damaged::getMessage);
    }

    @Test
    void neitherShowsNorTouchesOtherFiles() throws IOException {
        Files.writeString(directory.resolve("backup.snap"), "the operator's");
        Files.writeString(directory.resolve("20269917T120000Z_dc1_9_1.21.0_0123456789abcdef.snap"), "no time");
        Path torn = Files.writeString(directory.resolve(".x.snap-1.consul-launcher-part"), "being written");
        Path old = Files.writeString(directory.resolve(".y.snap-1.consul-launcher-part"), "left behind");
        Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofHours(25))));

        StoredSnapshot snapshot = put(NOON, 9);

        assertEquals(List.of(snapshot), store.list());
        assertTrue(Files.exists(torn));
        assertFalse(Files.exists(old), "a killed launcher's");
        assertEquals(4, list(directory).size());
    }

    @Test
    void keepsTextsBesideThem() throws IOException {
        assertEquals(Optional.empty(), store.readText("cluster"));

        store.writeText("cluster", "one");
        store.writeText("cluster", "zwei ü");

        assertEquals(Optional.of("zwei ü"), store.readText("cluster"));
        assertEquals(List.of(), store.list());
    }

    /// Made here, it could be in a container's own file system.
    @Test
    void asksForTheDirectory() throws IOException {
        Files.delete(directory);

        String expected = " (no such file or directory): create " + directory + ", or mount it into the container";
        assertEquals("can't list " + directory + expected, message(store::list));
        assertEquals("can't read " + directory + "/cluster" + expected, message(() -> store.readText("cluster")));
        assertTrue(message(() -> put(NOON, 9)).endsWith(expected));
    }

    @Test
    void asksForADirectoryWhereAFileIs() throws IOException {
        Files.delete(directory);
        Files.createFile(directory);

        assertEquals(
                "can't list " + directory + " (not a directory): set CONSUL_SNAPSHOT_URL to a directory",
                message(store::list));
    }

    private static String message(org.junit.jupiter.api.function.Executable operation) {
        return assertThrows(SnapshotException.class, operation).getMessage();
    }
}
