package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class SnapshotBeforeStopTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final RecordedLog log = new RecordedLog();

    @Test
    void letsTheStopGoOnAtItsLimit() {
        Threads neverRun = (_, _) -> {};

        boolean hasAnswered = new SnapshotBeforeStop(agent.open(), log.log()).run(neverRun, Duration.ofMillis(10));

        assertFalse(hasAnswered);
        log.assertHas("no answer within 10 ms");
    }

    @Test
    void namesTheRuleThatItsTokenLacks() {
        agent.denied.add("/v1/snapshot");

        new SnapshotBeforeStop(agent.open(), log.log()).run(Threads.DAEMON, Eventually.PATIENCE);

        log.assertHas("acl = \"write\"");
    }
}
