package consul.launcher.operator.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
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
        SnapshotStore store = storeIn(directory);

        String said = assertThrows(SnapshotException.class, () -> store.readText("cluster"))
                .getMessage();

        assertTrue(said.startsWith(directory + " hasn't answered for 2 s"), said);
        assertThrows(SnapshotException.class, () -> store.readText("other"));
        Eventually.until("another try", () -> read(store, "other").isPresent());
        Files.writeString(pipe, "the end of the hanging call");
    }

    @Test
    void beginsNoWriteWhileAnEarlierOneHangs() throws IOException {
        var files = new FileSnapshotStore(directory);
        var thaw = new CountDownLatch(1);
        InvocationHandler slowWrites = (_, method, arguments) -> {
            if (method.getName().equals("writeText") && arguments[1].equals("older")) {
                thaw.await();
            }
            return method.invoke(files, arguments);
        };
        var frozen = (SnapshotStore)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, slowWrites);
        SnapshotStore store = new StallLimitedStore(frozen, directory, LIMIT);
        files.writeText("note", "first");
        assertThrows(SnapshotException.class, () -> store.writeText("note", "older"));
        Eventually.until("reads that work again", () -> read(store, "note").isPresent());

        assertThrows(SnapshotException.class, () -> store.writeText("note", "newer"));

        assertEquals(Optional.of("first"), files.readText("note"));
        thaw.countDown();
        Eventually.until("the late write", () -> read(store, "note").equals(Optional.of("older")));
    }

    @Test
    void letsASlowListingTakeLongerThanTheLimit() throws IOException {
        for (int i = 0; i < 25; i++) {
            Files.createFile(directory.resolve("file-" + i));
        }
        var visited = new AtomicInteger();

        storeIn(directory).visitFiles((_, _) -> {
            LockSupport.parkNanos(LIMIT.dividedBy(20).toNanos());
            return visited.incrementAndGet() > 0;
        });

        assertEquals(25, visited.get());
    }

    @Test
    void passesTheStoresOwnFailureOn() {
        SnapshotStore store = storeIn(directory.resolve("missing"));

        String said = assertThrows(SnapshotException.class, store::list).getMessage();

        assertTrue(said.contains("mount it into the container"), said);
    }

    private static SnapshotStore storeIn(Path place) {
        return new StallLimitedStore(new FileSnapshotStore(place), place, LIMIT);
    }

    private static Optional<String> read(SnapshotStore store, String name) {
        try {
            return store.readText(name);
        } catch (SnapshotException e) {
            return Optional.empty();
        }
    }
}
