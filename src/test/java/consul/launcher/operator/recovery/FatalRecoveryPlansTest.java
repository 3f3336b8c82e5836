package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.data.FatalRecoveryPlans;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.settings.RecoveryMode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Recovery with a raft log that Consul dies of, unless a snapshot covers it.
final class FatalRecoveryPlansTest {

    /// Of the plan for an [Outage].
    private static final String HASH = "b8ff16ce997b";

    private final Outage it = new Outage();

    private InProcessLauncher lost() {
        InProcessLauncher launcher = it.calm(it.launcher());
        it.hasSplitEntry = true;
        it.lose();
        return launcher;
    }

    @Test
    void takesASnapshotLongBeforeConsulIsStopped() {
        InProcessLauncher launcher = lost();
        it.poll(launcher, 9);
        assertTrue(it.hasSplitEntry, "not for an ordinary election");
        it.poll(launcher, 2);
        assertFalse(it.hasSplitEntry);

        assertTrue(it.pollUntil(launcher, it::hasLeader), it.said::toString);
        assertFalse(it.said.has("took no snapshot"));
    }

    @Test
    void saysWhatTheTokenLacksAndAsksAgainBeforeTheStop() throws IOException {
        it.mode = RecoveryMode.ADVISE;
        it.maySnapshot = false;
        InProcessLauncher launcher = lost();
        it.poll(launcher, 200);
        assertEquals(1, it.said.count("the token needs acl = \"write\""), it.said::toString);
        assertTrue(it.read("launcher/report").contains("consul snapshot save -stale"), "for who reads the plan");

        it.maySnapshot = true;
        it.files.write(LauncherFiles.ORDER, HASH);

        assertTrue(it.pollUntil(launcher, it::hasLeader), it.said::toString);
    }

    @Test
    void takesTheSnapshotBeforeTheStopIfTheDiskHasGotRoomMeanwhile() throws IOException {
        it.mode = RecoveryMode.ADVISE;
        it.disk.hasRoom = false;
        InProcessLauncher launcher = lost();
        it.poll(launcher, 200);
        assertTrue(it.said.has("took no snapshot for this recovery (no room)"), it.said::toString);

        it.disk.hasRoom = true;
        it.files.write(LauncherFiles.ORDER, HASH);

        assertTrue(it.pollUntil(launcher, it::hasLeader), it.said::toString);
    }

    @Test
    void recoversAnOrdinaryLogWithoutASnapshot() {
        it.maySnapshot = false;
        InProcessLauncher launcher = lost();
        it.hasSplitEntry = false;

        assertTrue(it.pollUntil(launcher, it::hasLeader), it.said::toString);
    }

    @Test
    void appliesNoPlanAgainThatConsulDiedOfUntilAPersonAllowsIt() throws IOException {
        it.maySnapshot = false;
        it.poll(lost(), 400);
        InProcessLauncher restarted = it.launcher();
        it.poll(restarted, 200);
        it.files.write(LauncherFiles.ORDER, HASH);
        it.poll(restarted, 10);

        assertEquals(1, it.panics);
        assertEquals(List.of("stop", "start"), it.did, "with the old state");
        it.said.assertHas("Consul ended with exit code 2 while it applied recovery plan " + HASH);
        assertTrue(it.read("launcher/report").contains("delete /consul/data/launcher/fatal-" + HASH));

        it.hasSplitEntry = false;
        it.files.delete("launcher/fatal-" + HASH);
        assertTrue(it.pollUntil(restarted, it::hasLeader), it.said::toString);
    }

    @Test
    void blamesNoPlanThatConsulHasTakenIn() {
        assertTrue(it.pollUntil(lost(), it::hasLeader));

        assertFalse(new FatalRecoveryPlans(it.files, it.log).rollBackAfterExit(HASH, 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void blamesAPlanThatTheWholeContainerEndedWithTwice(int times) throws IOException {
        lost();
        for (int i = 0; i < times; i++) {
            it.files.journal().writePlan(HASH, "[]");
            it.files.journal().cleanUpInterruptedRecovery(it.log);
        }

        assertEquals(times == 1, it.pollUntil(it.launcher(), it::hasLeader), it.said::toString);
    }
}
