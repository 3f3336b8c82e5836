package consul.launcher.watch;

import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotBeforeStopTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final RecordedLog log = new RecordedLog();

    @TempDir
    private Path directory;

    private SnapshotBeforeStop snapshot() {
        return new SnapshotBeforeStop(agent.open(), directory, directory, log.log());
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
