package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoveryMode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What the person on call reads of a routine recovery, and of a first start. The times are simulated.
final class RecoveryLogTest {

    private final Outage it = new Outage();

    @Test
    void saysOnceThatItWaitsForEc2() {
        recover();

        assertEquals(1, it.said.count("[INFO]  launcher: no recovery yet: "), it.said::toString);
        assertNotLogged("blocked", "Next:");
    }

    @Test
    void reportsTheWaitForEc2AsOneThatEndsByItself() throws IOException {
        InProcessLauncher launcher = it.calm(it.launcher());
        it.lose();

        assertTrue(it.pollUntil(launcher, () -> it.said.has("no recovery yet: EC2")), it.said::toString);

        assertTrue(OutageReport.read(it.files).orElseThrow().awaitsAnswer());
        assertFalse(OutageReport.read(it.files).orElseThrow().hasStep());
    }

    @Test
    void warnsOnlyOfThePlanAndItsLossInAnAutomaticRecovery() {
        recover();

        assertEquals(2, it.said.count("[WARN]"), it.said::toString);
        assertNotLogged("recovery apply", "peers.json");
        assertTrue(it.read("launcher/audit.log").contains("peers.json"));
    }

    @ParameterizedTest
    @EnumSource(names = {"ADVISE", "AUTO"})
    void logsTimesInWholeSeconds(RecoveryMode mode) {
        it.mode = mode;
        it.now = it.now.plusNanos(123_456_789);

        recover();

        it.said.assertHas("last compared its log");
        assertNotLogged("456789");
    }

    @Test
    void warnsOfANewServersWaitOnlyIfItLasts() {
        InProcessLauncher launcher = startWithTooFewServers();

        it.poll(launcher, 240);
        assertNotLogged("[WARN]", "blocked");
        assertTrue(it.read("launcher/report").contains("nobody holds raft state"));

        it.poll(launcher, 240);
        assertEquals(1, it.said.count("[WARN]  launcher: recovery blocked: "), it.said::toString);
    }

    @Test
    void doesNotCallTheFirstLeaderALeaderAgain() {
        InProcessLauncher launcher = startWithTooFewServers();
        it.poll(launcher, 480);

        it.raft("a", 1);
        it.leader(Scene.address("b"));
        it.poll(launcher, 10);

        assertNotLogged("leader again");
    }

    private void recover() {
        InProcessLauncher launcher = it.calm(it.launcher());
        it.lose();
        it.poll(launcher, 60);
    }

    private InProcessLauncher startWithTooFewServers() {
        it.defersBootstrap = true;
        it.leader("");
        List.of("a", "b", "c").forEach(letter -> it.raft(letter, AgentReport.NO_RAFT_DATA));
        it.members.removeLast();
        return it.launcher();
    }

    private void assertNotLogged(String... texts) {
        for (String text : texts) {
            assertFalse(it.said.has(text), it.said::toString);
        }
    }
}
