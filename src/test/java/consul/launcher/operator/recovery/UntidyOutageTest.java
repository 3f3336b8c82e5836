package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.Ec2Instance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Recoveries in which something is slow, full, or may lose much.
final class UntidyOutageTest {

    private final Outage it = new Outage();
    private final InProcessLauncher launcher = it.calm(it.launcher());

    @ParameterizedTest
    @CsvSource({"0, false", "150, false", "600, true"})
    void appliesAPlanAboveTheLimitOnlyForAnOrderThatAcceptsItsLoss(int acceptedSeconds, boolean applies)
            throws IOException {
        it.fail("b");
        it.fail("c");
        it.leader("");
        it.poll(launcher, 150);
        it.lose();
        it.poll(launcher, 200);
        assertEquals(List.of(), it.did);

        var order = new ApplyOrder(it.planned().orElseThrow(), Duration.ofSeconds(acceptedSeconds));
        it.files.write(LauncherFiles.ORDER, order.text());

        assertEquals(applies, it.pollUntil(launcher, it::hasLeader), it.said::toString);
    }

    @Test
    void decidesWhileTheSnapshotIsUnderWayAndStopsConsulOnlyAfterIt() throws IOException {
        it.mode = RecoveryMode.ADVISE;
        Queue<Runnable> snapshots = new ArrayDeque<>();
        it.background = snapshots::add;
        InProcessLauncher advising = it.calm(it.launcher());
        it.hasSplitEntry = true;
        it.lose();
        assertTrue(it.pollUntil(advising, () -> it.planned().isPresent()), it.said::toString);
        assertEquals(1, snapshots.size());

        it.files.write(LauncherFiles.ORDER, it.planned().orElseThrow());
        // The snapshot ends after more questions for the leader than a decision and a copy ask.
        AtomicInteger asked = new AtomicInteger();
        it.onAskedForLeader = () -> {
            if (asked.incrementAndGet() == 4) {
                snapshots.remove().run();
            }
        };

        assertTrue(it.pollUntil(advising, it::hasLeader), it.said::toString);
        assertEquals(0, it.panics);
    }

    @Test
    void warnsOfAStoppedInstanceWithTheTagWhileThereIsALeader() {
        InProcessLauncher launcher = it.calm(it.launcher());

        it.fail("c");
        it.instances.put(Scene.instance("c"), Ec2Instance.State.STOPPED);
        it.poll(launcher, 60);

        it.said.assertHas("would block a quorum recovery: " + Scene.instance("c"));
    }

    @Test
    void waitsForAConsulThatLoadsItsStateForMinutes() {
        it.starting = Duration.ofMinutes(5);
        it.lose();
        assertTrue(it.pollUntil(launcher, () -> it.did.contains("start")));
        it.reports.remove("a");

        it.poll(launcher, 320);

        it.said.assertHas("recovered by plan");
    }

    @Test
    void leavesConsulRunningIfItWouldHaveNoRoomForThePlan() {
        it.hasRoomForConsul = false;
        it.lose();

        it.poll(launcher, 100);

        assertEquals(List.of(), it.did);
        it.said.assertHas("Consul was not stopped, nothing was changed: no room for Consul");
    }

    @Test
    void reportsAPlanThatItMadeOnAFullDiskOnceThereIsRoom() {
        it.mode = RecoveryMode.ADVISE;
        InProcessLauncher advising = it.calm(it.launcher());
        it.disk.unwritable.add(LauncherFiles.REPORT);
        it.lose();
        assertTrue(it.pollUntil(advising, () -> it.said.has("consul-launcher recovery apply ")), it.said::toString);

        it.disk.unwritable.clear();

        assertTrue(it.pollUntil(advising, () -> it.planned().isPresent()));
    }

    @Test
    void appliesNoPlanThatLacksAServerWhichJoinedWhileTheRaftDirectoryWasCopied() {
        it.copying = Duration.ofSeconds(30);
        it.lose();
        Member untagged = Scene.member(Scene.instance("d"), Scene.id("d"), Scene.address("d"), Member.Status.ALIVE);
        it.onAskedForLeader = () -> {
            if (it.planned().isPresent() && !it.members.contains(untagged)) {
                it.members.add(untagged);
            }
        };

        assertTrue(it.pollUntil(launcher, () -> it.did.contains("start")), it.said::toString);

        assertEquals(List.of("stop", "start"), it.did);
    }

    @Test
    void reportsAPlanAsAppliedThatConsulStoredBeforeItDied() {
        it.starting = Duration.ofHours(1);
        it.lose();
        assertTrue(it.pollUntil(launcher, () -> it.did.contains("start")));

        it.raft("a", Scene.raft(3, 102, Scene.server("a", true)));
        it.leader(Scene.address("a"));
        assertTrue(launcher.consulDied(1));
        it.poll(launcher, 5);

        it.said.assertHas("recovered by plan");
        assertFalse(it.said.has("old state"), it.said::toString);
    }

    @Test
    void namesATaggedInstanceWithoutAnAgentOnceItHasHadTheTimeToBoot() {
        Outage beside = new Outage();
        beside.instances.put(Scene.instance("d"), Ec2Instance.State.RUNNING);
        InProcessLauncher server = beside.launcher();
        String warning = "would block a quorum recovery: " + Scene.instance("d");

        beside.poll(server, 240);
        assertFalse(beside.said.has(warning), beside.said::toString);

        assertTrue(beside.pollUntil(server, () -> beside.said.has(warning)), beside.said::toString);
    }

    @Test
    void namesATaggedInstanceWithoutAnAgentAlthoughEc2FailedAtFirst() {
        Outage beside = new Outage();
        beside.instances.put(Scene.instance("d"), Ec2Instance.State.RUNNING);
        beside.failure = Optional.of(new AwsFailure(AwsFailure.Kind.THROTTLED, "Throttling", "EC2 throttles"));
        InProcessLauncher server = beside.launcher();
        beside.poll(server, 60);

        beside.failure = Optional.empty();
        beside.poll(server, 600);

        beside.said.assertHas("would block a quorum recovery: " + Scene.instance("d"));
    }

    @ParameterizedTest
    @EnumSource(names = {"ADVISE", "AUTO"})
    void restartsABlankConsulThatRemembersALostServerBeforeItFoundsACluster(RecoveryMode mode) {
        Outage blank = new Outage();
        blank.mode = mode;
        blank.raft("a", AgentReport.NO_RAFT_DATA);
        blank.leader("");
        InProcessLauncher replacement = blank.launcher();
        blank.poll(replacement, 600);
        assertEquals(List.of(), blank.did);

        blank.fail("b");
        blank.poll(replacement, 10);

        assertEquals(List.of("stop", "start"), blank.did);
    }

    /// They have seen the survivor's peers, and so found nothing until they are restarted.
    @Test
    void restartsBlankServersThatAreEnoughForAClusterOnlyWhenNobodyHoldsData() {
        Outage blank = new Outage();
        List.of("a", "b", "c").forEach(letter -> blank.raft(letter, AgentReport.NO_RAFT_DATA));
        blank.raft("d", 100);
        blank.members.add(Scene.member(Scene.instance("d"), Scene.id("d"), Scene.address("d"), Member.Status.ALIVE));
        blank.instances.put(Scene.instance("d"), Ec2Instance.State.RUNNING);
        blank.leader("");
        InProcessLauncher replacement = blank.launcher();
        blank.poll(replacement, 60);

        blank.fail("d");
        blank.poll(replacement, 300);
        assertEquals(List.of(), blank.did);

        blank.instances.put(Scene.instance("d"), Ec2Instance.State.TERMINATED);
        assertTrue(blank.pollUntil(replacement, () -> !blank.did.isEmpty()), blank.said::toString);
        assertEquals(List.of("stop", "start"), blank.did);
    }
}
