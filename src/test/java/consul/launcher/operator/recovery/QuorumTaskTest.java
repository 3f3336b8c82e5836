package consul.launcher.operator.recovery;

import static consul.launcher.operator.recovery.Scene.address;
import static consul.launcher.operator.recovery.Scene.id;
import static consul.launcher.operator.recovery.Scene.instance;
import static consul.launcher.operator.recovery.Scene.server;
import static consul.launcher.testkit.Requests.assertRepeatedAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.watch.health.AgentObservation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class QuorumTaskTest {

    private final Outage it = new Outage();

    /// Two of three servers are lost, and the log was complete just before.
    private InProcessLauncher lost() {
        InProcessLauncher launcher = it.calm(it.launcher());
        it.lose();
        return launcher;
    }

    private void assertRecovers(InProcessLauncher launcher) {
        assertTrue(it.pollUntil(launcher, it::hasLeader), it.said::toString);
    }

    private void assertStartsAgain(InProcessLauncher launcher) {
        assertTrue(it.pollUntil(launcher, () -> it.did.contains("start")), it.said::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoversBesideALeaderOfAnotherDatacenterWithTheSameTag(boolean refusesToken) {
        InProcessLauncher launcher = lost();
        it.launchOtherDatacenter();
        if (refusesToken) {
            it.refusals.put("d", "agent = \"read\"");
        }

        assertRecovers(launcher);
    }

    @Test
    void recoversTheOnlySurvivorOfThree() {
        InProcessLauncher launcher = lost();
        Instant lost = it.now;

        assertRecovers(launcher);
        launcher.poll(it.status());
        launcher.poll(it.status());

        assertEquals(List.of("stop", "start", """
                took in [
                  {"id": "id-a", "address": "10.0.0.10:8300", "non_voter": false}
                ]
                """), it.did);
        String audit = it.read("launcher/audit.log");
        assertTrue(audit.contains("applying plan ") && audit.contains(" is verified: there is a leader"), audit);
        it.said.assertHas("[WARN]  launcher: recovered by plan ");
        assertEquals("", it.read("launcher/journal") + it.read("launcher/peers.json") + it.read("launcher/report"));
        assertEquals(
                1,
                it.disk.texts.keySet().stream()
                        .filter(name -> name.startsWith("raft-before-"))
                        .count());
        // Two answers of EC2, 30 s apart.
        assertTrue(Duration.between(lost, it.now).toSeconds() < 40, it.now::toString);
    }

    /// All that it joined were lost before it was a voter, and before its log was seen to be complete. Without an entry
    /// that names it, there may be more that it lacks.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recoversANewcomerThatIsLeftAlone(boolean named) {
        RaftServer[] others = {server("b", true), server("c", true)};
        it.raft("a", Scene.raft(2, 100, named ? new RaftServer[] {others[0], others[1], server("a", false)} : others));
        it.disk.texts.put("node-id", id("a"));
        it.disk.idMade = it.now;
        it.isNewNode = true;
        InProcessLauncher launcher = it.launcher();
        it.poll(launcher, 1);
        it.lose();

        assertEquals(named, it.pollUntil(launcher, it::hasLeader), it.said::toString);
        assertEquals(!named, it.said.has("this server's log was never known to be complete"), it.said::toString);
    }

    /// After `cp -r`, or with `disable_host_node_id=false` on an emptied disk, the file is younger than the id.
    @Test
    void statesNoBoundByTheTimeOfANodeIdThatItDidNotSeeMade() {
        it.disk.texts.put("launcher/owner", Scene.instance("a"));

        it.poll(launcherThatNeverSeesALeader(), 120);

        assertEquals(List.of(), it.did);
        it.said.assertHas("this server's log was never known to be complete");
    }

    /// The leader was lost before the launcher's next poll.
    @Test
    void recoversANewcomerWhoseLauncherNeverSawALeader() {
        it.defersBootstrap = true;
        it.isNewNode = true;

        assertRecovers(launcherThatNeverSeesALeader());
        assertEquals("i-0000000a\n", it.read("launcher/owner"));
    }

    /// The data may be an outdated copy.
    @Test
    void leavesDataWithoutOwnerToAPersonIfTheServerStartedWithIt() {
        it.poll(launcherThatNeverSeesALeader(), 120);

        assertEquals(List.of(), it.did);
        it.said.assertHas("the data directory does not say which instance wrote it");
    }

    @Test
    void showsANewcomersPlanIfItsOwnerCantBeWritten() {
        it.defersBootstrap = true;
        it.disk.unwritable.add("launcher/owner");

        it.poll(launcherThatNeverSeesALeader(), 120);

        it.said.assertHas("the data directory does not say which instance wrote it");
    }

    private InProcessLauncher launcherThatNeverSeesALeader() {
        it.raft("a", Scene.raft(2, 100, server("b", true), server("c", true), server("a", false)));
        it.disk.texts.put("node-id", id("a"));
        it.disk.idMade = it.now;
        it.lose();
        return it.launcher();
    }

    /// All three were lost, and this one came while others lived that had no quorum any more.
    @ParameterizedTest
    @EnumSource(names = {"ADVISE", "AUTO"})
    void restartsAServerWithoutDataThatRemembersDeadOnes(RecoveryMode mode) {
        it.mode = mode;
        it.onStop = () -> it.members.removeIf(member -> !member.isLiveServer());
        it.raft("a", AgentReport.NO_RAFT_DATA);
        it.lose();

        it.poll(it.launcher(), 600);

        assertEquals(List.of("stop", "start"), it.did, it.said::toString);
    }

    /// Consul logs each refusal as an error.
    @Test
    void seldomAsksAnAgentThatRefuses() {
        InProcessLauncher launcher = it.launcher();
        AgentObservation withLeader = it.status();
        it.refusals.put("a", "agent = \"read\"");

        for (int poll = 0; poll < 150; poll++) {
            it.pass(Duration.ofSeconds(4));
            launcher.poll(withLeader);
        }

        assertRepeatedAtMost(20, it.askedSelf);
    }

    @Test
    void asksEc2OnceForTheServersAndOftenOnlyWhenOneHasFailed() {
        InProcessLauncher launcher = it.calm(it.launcher());
        it.poll(launcher, 600);
        assertEquals(1, it.given.size());

        it.given.clear();
        it.fail("c");
        it.poll(launcher, 600);
        // After at most 20 seconds, then after 5, 10, 20, 40 seconds, then every minute. By tag and by id.
        assertEquals(2 * 13, it.given.size(), 2);
    }

    @Test
    void asksEc2EveryFiveSecondsUntilTheConfirmationTimeIsOver() {
        InProcessLauncher launcher = lost();
        List<Instant> asked = new ArrayList<>();
        it.onEc2 = () -> asked.add(it.now);
        it.poll(launcher, 10);
        assertEquals(2, asked.stream().distinct().count());
    }

    @Test
    @DisplayName("status tells of the missing leader after a second, and of what was decided later")
    void tellsOfTheMissingLeaderAtOnce() throws IOException {
        it.mode = RecoveryMode.ADVISE;
        InProcessLauncher launcher = lost();
        Instant lost = it.now;
        it.now = lost.plusNanos(123456789);

        launcher.poll(it.status());

        it.pass(Duration.ofSeconds(1));
        launcher.poll(it.status());
        RecoveryStatusText status = new RecoveryStatusText(it.files, () -> lost.plusSeconds(4));
        assertEquals(
                "as of " + lost.plusSeconds(4) + "\nthere has been no leader for at least 4 s, since " + lost
                        + "\nin 7 s, at "
                        + lost.plusSeconds(11) + ", the launcher decides what can be done, if it sees no leader until"
                        + " then (CONSUL_QUORUM_RECOVERY_CONFIRM)\n",
                status.current(OutageReport.read(it.files)));
        assertTrue(status.directory(Enum::name).contains("not proven yet  " + instance("b")));
        it.poll(launcher, 120);
        String decided = status.current(OutageReport.read(it.files));
        assertTrue(decided.contains("\nthere has been no leader for at least 4 s, since " + lost + "\n"), decided);
        assertTrue(decided.contains("consul-launcher recovery apply "), decided);
    }

    @Test
    void statesOnlyTheLeastTimeWithoutALeaderAfterARestart() throws IOException {
        it.mode = RecoveryMode.ADVISE;
        it.poll(lost(), 600);

        it.poll(it.launcher(), 60);

        String status = new RecoveryStatusText(it.files, it).current(OutageReport.read(it.files));
        assertTrue(status.contains("there has been no leader for at least 60 s"), status);
    }

    @Test
    void advisesAndAppliesWhatAPersonOrders() throws IOException {
        it.mode = RecoveryMode.ADVISE;
        InProcessLauncher launcher = lost();
        it.poll(launcher, 120);
        assertEquals(List.of(), it.did);
        assertEquals(1, it.said.count("consul-launcher recovery apply "), it.said::toString);
        String planned = it.planned().orElseThrow();

        it.files.write(LauncherFiles.ORDER, "0123456789ab");
        it.poll(launcher, 120);
        assertEquals(List.of(), it.did, "another plan than the ordered one");

        it.files.write(LauncherFiles.ORDER, planned);
        assertRecovers(launcher);
        assertEquals("", it.read("launcher/order"));
    }

    @Test
    void forgetsWhatAnEarlierLauncherWasOrdered() throws IOException {
        it.files.write(LauncherFiles.ORDER, "0123456789ab");
        it.launcher().poll(it.status());
        assertEquals("", it.read("launcher/order"));
        assertFalse(it.said.has("was ordered by"), it.said::toString);
    }

    private void survivor(String letter, long index) {
        it.instances.put(instance(letter), State.RUNNING);
        it.raft(
                letter,
                Scene.raft(2, index, server("a", true), server("b", true), server("c", true), server("d", true)));
    }

    @Test
    void recoversAsTheOneOfSeveralSurvivorsThatBecomesTheVoter() {
        InProcessLauncher launcher = lost();
        survivor("d", 99);
        assertTrue(it.pollUntil(launcher, () -> it.did.size() == 3), it.said::toString);
        assertTrue(it.did.getLast().contains("\"id\": \"id-d\", \"address\": \"10.0.0.13:8300\", \"non_voter\": true"));
    }

    @Test
    void leavesThePlanToTheSurvivorThatBecomesTheVoter() {
        InProcessLauncher launcher = lost();
        survivor("d", 101);
        it.poll(launcher, 300);
        assertEquals(List.of(), it.did);
        it.said.assertHas("in mode auto by the launcher of i-0000000d; this server then follows it");
    }

    @Test
    void hasAPlanAsSoonAsTheProofAllowsIfEc2SaysTerminatedOnlyAfterMinutes() {
        it.mode = RecoveryMode.ADVISE;
        InProcessLauncher launcher = lost();
        it.instances.put(instance("b"), State.SHUTTING_DOWN);
        it.instances.put(instance("c"), State.SHUTTING_DOWN);
        it.poll(launcher, 155);

        it.lose();
        Instant terminated = it.now;

        assertTrue(it.pollUntil(launcher, () -> it.planned().isPresent()), it.said::toString);
        assertEquals(33, (double) Duration.between(terminated, it.now).toSeconds(), 3.0);
    }

    @Test
    void decidesLessAndLessOftenAfterTenMinutesAndSaysTheSameOnce() {
        InProcessLauncher launcher = lost();
        it.instances.replaceAll((_, _) -> State.RUNNING);
        List<Instant> decided = new ArrayList<>();
        it.onEc2 = () -> decided.add(it.now);
        it.poll(launcher, 900);

        List<Long> pauses = new ArrayList<>(Collections.nCopies(121, 5L));
        pauses.addAll(List.of(10L, 20L, 40L, 60L, 60L, 60L));
        assertEquals(pauses, Outage.pauses(decided));
        assertEquals(1, it.said.count("recovery blocked: "), it.said::toString);

        it.leader(address("b"));
        launcher.poll(it.status());
        launcher.poll(it.status());
        assertEquals(1, it.said.count("[INFO]  launcher: there is a leader again"), it.said::toString);
    }

    // ---- with Consul stopped

    private static Arguments interruption(String said, Consumer<Outage> what) {
        return Arguments.of(said, what);
    }

    /// What is said, and what goes wrong while Consul is stopped.
    static Stream<Arguments> interruptions() {
        String unwritten = "the plan could not be written, Consul runs with the old state";
        return Stream.of(
                interruption(
                        "an instance that could hold raft state did not answer",
                        it -> it.instances.put(instance("d"), State.RUNNING)),
                // However right the plan still is: meanwhile blank servers may have founded a cluster of their own.
                interruption(
                        "the second check took longer than 20 s with Consul stopped",
                        it -> it.onEc2 = () -> it.pass(Duration.ofSeconds(20))),
                interruption(
                        "a bug in the recovery, please report it: java.lang.IllegalStateException",
                        it -> it.onEc2 = () -> {
                            throw new IllegalStateException("a bug");
                        }),
                interruption(unwritten, it -> it.disk.broken.add("launcher/audit.log")),
                interruption(unwritten, it -> it.disk.broken.add("launcher/peers.json")),
                interruption(unwritten, it -> it.disk.broken.add("launcher/journal")),
                interruption("can't start Consul", it -> it.broken = "can't start Consul"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("interruptions")
    void startsConsulAsItWasIfSomethingGoesWrongMeanwhile(String said, Consumer<Outage> what) {
        InProcessLauncher launcher = lost();
        it.onStop = () -> what.accept(it);

        assertStartsAgain(launcher);

        assertEquals(List.of("stop", "start"), it.did, "without a plan");
        assertTrue(it.runs);
        assertEquals("", it.read("raft/peers.json") + it.read("launcher/journal"));
        it.said.assertHas(said);
    }

    @Test
    void recoversAlthoughTheRaftDirectoryTakesMinutesToCopy() {
        InProcessLauncher launcher = lost();
        it.copying = Duration.ofMinutes(2);
        assertRecovers(launcher);

        assertEquals(List.of("stop", "start"), it.did.subList(0, 2));
    }

    @Test
    void startsConsulAsItWasIfAnotherSurvivorHasAnotherLogWhileItIsStopped() {
        InProcessLauncher launcher = lost();
        survivor("d", 98);
        it.onStop = () -> survivor("d", 99);

        assertStartsAgain(launcher);

        assertEquals(List.of("stop", "start"), it.did);
    }

    @Test
    void stopsConsulEverLessOftenForNothing() {
        InProcessLauncher launcher = lost();
        List<Instant> stops = new ArrayList<>();
        it.onStop = () -> {
            stops.add(it.now);
            it.instances.put(instance("d"), State.RUNNING);
        };
        for (int second = 0; second < 1000; second++) {
            launcher.poll(it.status());
            it.pass(Duration.ofSeconds(1));
            it.instances.remove(instance("d"));
        }
        assertEquals(
                List.of(1L, 2L, 4L, 8L),
                Outage.pauses(stops).stream().map(seconds -> seconds / 60).toList());
    }

    /// An unknown instance shows up during each stop of Consul, and is gone afterwards. Returns the time of the last
    /// stop.
    private Instant giveUpFourAttempts(InProcessLauncher launcher) {
        List<Instant> stops = new ArrayList<>();
        it.onStop = () -> {
            stops.add(it.now);
            it.instances.put(instance("d"), State.RUNNING);
        };
        for (int second = 0; second < 1000 && stops.size() < 4; second++) {
            it.poll(launcher, 1);
            it.instances.remove(instance("d"));
        }
        it.onStop = () -> {};
        return stops.get(3);
    }

    private String reportedText() throws IOException {
        return OutageReport.read(it.files).orElseThrow().text();
    }

    @Test
    void reportsTheCurrentObstacleBetweenTwoAttempts() throws IOException {
        InProcessLauncher launcher = lost();
        giveUpFourAttempts(launcher);

        it.instances.put(instance("e"), State.STOPPED);
        it.poll(launcher, 62);

        assertTrue(reportedText().contains(instance("e") + " is stopped"), reportedText());
    }

    @Test
    void saysWhenItTriesAgainAndWhyItGaveUp() throws IOException {
        InProcessLauncher launcher = lost();
        Instant next = giveUpFourAttempts(launcher).plus(Duration.ofMinutes(8));

        it.poll(launcher, 62);

        assertTrue(reportedText().contains("tries again at " + next), reportedText());
        assertTrue(reportedText().contains(instance("d") + " is running, but it did not answer"), reportedText());
        it.said.assertHas("tries again at " + next);
    }

    @Test
    void appliesAnOrderedPlanWithoutWaitingForItsOwnNextAttempt() throws IOException {
        InProcessLauncher launcher = lost();
        giveUpFourAttempts(launcher);
        it.poll(launcher, 62);

        it.files.write(LauncherFiles.ORDER, it.planned().orElseThrow());
        it.poll(launcher, 1);

        assertTrue(it.hasLeader(), it.said::toString);
    }

    @Test
    void doesNotStopConsulUntilItAnswersAgain() {
        InProcessLauncher launcher = lost();
        AgentReport own = it.reports.get("a");
        it.onLog = () -> {
            if (it.said.has("becomes the only voter")) {
                it.reports.remove("a");
            }
        };
        assertTrue(it.pollUntil(launcher, () -> it.said.has("did not report its raft state")), it.said::toString);
        assertEquals(List.of(), it.did);

        it.onLog = () -> {};
        it.reports.put("a", own);
        it.poll(launcher, 10);

        assertTrue(it.hasLeader(), it.said::toString);
    }

    @Test
    void doesNotStopConsulIfALeaderAppearsAfterTheFactsWereGathered() {
        InProcessLauncher launcher = lost();
        it.onAskedForLeader = () -> {
            // Once there is a plan, the raft directory is copied.
            if (it.said.has("becomes the only voter")) {
                it.leader(address("a"));
            }
        };

        it.pollUntil(launcher, it::hasLeader);
        launcher.poll(it.status());

        assertEquals(List.of(), it.did);
        assertFalse(it.said.has("[ERROR]"), it.said::toString);
    }

    @Test
    void leavesAPeersJsonAloneThatAppearsWhileConsulIsStopped() {
        InProcessLauncher launcher = lost();
        it.onStop = () -> it.disk.texts.put("raft/peers.json", "[]");
        it.elects = false;

        assertStartsAgain(launcher);

        assertEquals(List.of("stop", "start", "took in []"), it.did, "Consul took in the user's, unchanged");
        it.said.assertHas("there is a raft/peers.json that the launcher did not write");
    }

    @Test
    void startsConsulAgainEvenIfMemoryRunsOut() {
        InProcessLauncher launcher = lost();
        it.onLog = () -> {
            if (it.read("launcher/journal").endsWith(" START\n")) {
                it.onLog = () -> {};
                throw new OutOfMemoryError("no more");
            }
        };

        assertStartsAgain(launcher);

        assertEquals(List.of("stop", "start"), it.did, "without the plan");
        it.said.assertHas("a bug in the recovery, please report it: java.lang.OutOfMemoryError");
        // It is tried again.
        assertRecovers(launcher);
    }

    @Test
    @DisplayName("where the raft directory can't be copied, Consul isn't stopped")
    void stopsNothingThatCanNotBeCopied() {
        InProcessLauncher launcher = lost();
        it.onAskedForLeader = () -> it.disk.broken.add("raft-before-b8ff16ce997b.part");
        it.poll(launcher, 120);

        assertEquals(List.of(), it.did);
        it.said.assertHas("Consul was not stopped, nothing was changed: raft-before-");
    }

    // ---- afterwards

    @Test
    void saysSoIfTheClusterIsNotAsPlannedAndSettlesItLater() {
        InProcessLauncher launcher = lost();
        it.elects = false;
        assertStartsAgain(launcher);
        assertTrue(
                it.pollUntil(launcher, () -> it.said.has("the cluster is not as planned: there is no leader")),
                it.said::toString);
        assertTrue(it.read("launcher/journal").endsWith(" START\n"), it.said::toString);
        assertTrue(it.read("launcher/audit.log").contains("is not verified: there is no leader"));

        it.raft("a", Scene.raft(3, 102, server("a", true)));
        it.leader(address("a"));
        launcher.poll(it.status());

        assertEquals("", it.read("launcher/journal"));
        assertTrue(it.read("launcher/audit.log").contains("was cut off after Consul had read peers.json; verified"));
    }

    @Test
    void isVerifiedOnlyWithTheWholeOldLogAndThePlannedServers() {
        InProcessLauncher launcher = lost();
        assertRecovers(launcher);
        it.raft("a", Scene.raft(3, 99, server("a", true)));
        launcher.poll(it.status());
        it.raft("a", Scene.raft(3, 102, server("b", true)));
        launcher.poll(it.status());
        assertFalse(it.read("launcher/audit.log").contains("verified"));

        it.pass(Duration.ofMinutes(2));
        launcher.poll(it.status());
        assertTrue(it.read("launcher/audit.log").contains("is not verified: the configuration lacks id-a"));
    }

    @Test
    void recoversAfterARestartInTheMidstOfTheOutage() {
        InProcessLauncher first = lost();
        first.poll(it.status());
        it.pass(Duration.ofSeconds(5));
        first.poll(it.status());

        assertRecovers(it.launcher());
    }

    @Test
    void confirmsAnewAfterAGap() {
        InProcessLauncher launcher = lost();
        for (int i = 0; i < 4; i++) {
            launcher.poll(it.status());
            // Longer than a pause between two polls: a leader may have come and gone.
            it.pass(Duration.ofSeconds(25));
        }
        assertEquals(List.of(), it.did);
    }

    // ---- the data directory

    @Test
    void takesOverADiskOnceThereIsALeader() {
        InProcessLauncher launcher = it.launcher();
        it.leader("");
        launcher.poll(it.status());
        assertEquals("", it.read("launcher/owner"));

        it.leader(address("b"));
        launcher.poll(it.status());
        assertEquals("i-0000000a\n", it.read("launcher/owner"));
    }

    @Test
    void leavesTheDiskOfAnotherInstanceToAPerson() throws IOException {
        it.files.write(LauncherFiles.OWNER, "i-0000000f");
        it.instances.put("i-0000000f", State.TERMINATED);
        it.poll(lost(), 120);

        assertEquals(List.of(), it.did);
        assertEquals("i-0000000f", it.read("launcher/owner"));
        it.said.assertHas("was written by i-0000000f, this is i-0000000a");
        it.said.assertHas("the data directory was written by another instance");
    }

    @Test
    void goesOnWithoutAReportOrALedgerThatCanBeKept() {
        InProcessLauncher launcher = lost();
        it.disk.unwritable.add("launcher/ledger");
        it.disk.broken.add("launcher/report");

        assertRecovers(launcher);

        assertEquals(1, it.said.count("the proofs of death can't be kept"), it.said::toString);
    }

    @Test
    void goesOnOnceItsFilesCanBeRead() {
        it.disk.broken.add("launcher/owner");
        InProcessLauncher launcher = it.calm(it.launcher());
        assertEquals(1, it.said.count("the quorum can't be watched, which is tried"), it.said::toString);

        it.disk.broken.clear();
        it.calm(launcher);
        it.lose();
        assertRecovers(launcher);
    }

    @Test
    void keepsTheOperatorThatAloneHasTheLedger() {
        InProcessLauncher launcher = it.calm(it.launcher());
        it.disk.unwritable.add("launcher/ledger");
        it.fail("c");
        it.poll(launcher, 30);

        assertFalse(it.pollUntil(launcher, () -> !launcher.hasOperator()));
    }

    /// A power failure can empty `launcher/caught-up`, and formats before 4 lack that file.
    @Test
    void asksTheOthersForTheWholeConfirmationTimeAfterARestartWithData() {
        it.mode = RecoveryMode.ADVISE;
        it.poll(lost(), 60);
        it.disk.texts.remove("launcher/caught-up");
        it.mode = RecoveryMode.AUTO;
        List<Instant> looks = new ArrayList<>();
        it.onEc2 = () -> looks.add(it.now);

        assertRecovers(it.launcher());

        assertEquals(it.settings().confirmation(), Duration.between(looks.getFirst(), looks.getLast()));
    }
}
