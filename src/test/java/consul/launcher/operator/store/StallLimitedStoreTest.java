package consul.launcher.operator.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StallLimitedStoreTest {

    private static final Duration LIMIT = Duration.ofSeconds(2);

    @TempDir
    Path directory;

    /// The read of a pipe without a writer hangs, as does that of a file on an EFS that doesn't answer.
    @Test
    void givesUpOnACallThatHangsAndTriesAgainAfterAPause() throws IOException {
        Path pipe = directory.resolve("cluster");
        Command.of("mkfifo", pipe).run().exits(0);
        Files.writeString(directory.resolve("other"), "text");
        SnapshotStore store = new StallLimitedStore(directory, LIMIT);

        String said = assertThrows(SnapshotException.class, () -> store.readText("cluster"))
                .getMessage();

        assertTrue(said.startsWith(directory + " hasn't answered for 2 s"), said);
        assertThrows(SnapshotException.class, () -> store.readText("other"));
        Eventually.until("another try", () -> read(store, "other").isPresent());
        Files.writeString(pipe, "the end of the hanging call");
    }

    @Test
    void letsASlowListingTakeLongerThanTheLimit() throws IOException {
        for (int i = 0; i < 25; i++) {
            Files.createFile(directory.resolve("file-" + i));
        }
        var visited = new AtomicInteger();

        new StallLimitedStore(directory, LIMIT).visitFiles((_, _) -> {
            LockSupport.parkNanos(LIMIT.dividedBy(20).toNanos());
            return visited.incrementAndGet() > 0;
        });

        assertEquals(25, visited.get());
    }

    @Test
    void passesTheStoresOwnFailureOn() {
        SnapshotStore store = new StallLimitedStore(directory.resolve("missing"), LIMIT);

        String said = assertThrows(SnapshotException.class, store::list).getMessage();

        assertTrue(said.contains("mount it into the container"), said);
    }

    private static Optional<String> read(SnapshotStore store, String name) {
        try {
            return store.readText(name);
        } catch (SnapshotException e) {
            return Optional.empty();
        }
    }
}
