package consul.launcher.watch.stop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.SnapshotParts;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Unchecked;
import consul.launcher.watch.context.Threads;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotBeforeStopTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final RecordedLog log = new RecordedLog();

    @TempDir
    private Path directory;

    private boolean mayKill = true;

    private void write(String name, int mebibytes) {
        Path path = directory.resolve("raft").resolve(name);
        Unchecked.io(() -> {
            Files.createDirectories(path.resolveSibling(""));
            try (var file = new RandomAccessFile(path.toFile(), "rw")) {
                file.setLength((long) mebibytes << 20);
            }
            return path;
        });
    }

    @Test
    void hasConsulKilledIfTheSnapshotGrowsTooLarge() {
        write("raft.db", 65);
        Threads consulWrites = (_, _) -> write("snapshots/2-9-1.tmp/state.bin", 33);

        assertTrue(snapshot().run(consulWrites, Eventually.PATIENCE));

        log.assertHas("Consul is killed");
    }

    @Test
    void letsConsulFinishASmallSnapshotOnASlowDisk() {
        write("raft.db", 65);
        Threads consulWrites = (_, _) -> write("snapshots/2-9-1.tmp/state.bin", 20);

        assertFalse(snapshot().run(consulWrites, Duration.ofMillis(10)));
    }

    @Test
    void asksForNoSnapshotIfTheLastOneWasLarge() {
        write("raft.db", 32);
        write("snapshots/2-9-1/state.bin", 33);

        assertFalse(snapshot().run((_, _) -> fail("Consul was asked"), Eventually.PATIENCE));
    }

    @Test
    void asksForNoSnapshotThatMayBeLargeIfConsulMayHaveToLeave() {
        write("raft.db", 65);
        mayKill = false;

        assertFalse(snapshot().run((_, _) -> fail("Consul was asked"), Eventually.PATIENCE));
    }

    private SnapshotBeforeStop snapshot() {
        return new SnapshotBeforeStop(
                agent.open(), new SnapshotParts(new DataFiles(directory), Instant.EPOCH), mayKill, log.log());
    }

    @Test
    void letsTheStopGoOnAtItsLimit() {
        Threads neverRun = (_, _) -> {};

        snapshot().run(neverRun, Duration.ofMillis(10));

        log.assertHas("no answer within 10 ms");
    }

    @Test
    void namesTheRuleThatItsTokenLacks() {
        agent.denied.add("/v1/snapshot");

        snapshot().run(Threads.DAEMON, Eventually.PATIENCE);

        log.assertHas("acl = \"write\"");
    }
}
