package consul.launcher.operator.recovery;

import static consul.launcher.operator.recovery.Scene.address;
import static consul.launcher.operator.recovery.Scene.id;
import static consul.launcher.operator.recovery.Scene.instance;
import static consul.launcher.operator.recovery.Scene.server;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.ServerAnswers;
import consul.launcher.common.variable.Problem;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.blockers.RecoveryBlockersExam;
import consul.launcher.operator.ledger.LedgerFile;
import consul.launcher.testkit.Answers;
import consul.launcher.testkit.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Recovery among servers whose node names aren't the ids of their instances.
final class NodeNamesTest {

    private static final String FORGOTTEN_INSTANCE = "i-000000ff";
    private static final String MOVED = "recovery blocked: a voter may have moved to an unknown instance";

    private final Outage it = new Outage();
    private final InProcessLauncher launcher = it.launcher();

    /// Gossip sees a server alive under this name.
    ///
    /// @param at the letter of its address
    private void gossip(String letter, String name, String at) {
        it.members.removeIf(member -> member.id().equals(Optional.of(id(letter))));
        it.members.add(Scene.member(name, id(letter), address(at), Member.Status.ALIVE));
    }

    /// A server of the official image: a host name, and no metadata.
    private void official(String letter) {
        gossip(letter, "host-" + letter, letter);
        it.reports.computeIfPresent(letter, (_, report) -> report.withName("host-" + letter));
    }

    private void assertRecovers(InProcessLauncher by) {
        assertTrue(it.pollUntil(by, it::hasLeader), it.said::toString);
    }

    private void assertBlocked(InProcessLauncher by, String why) {
        it.poll(by, 200);
        assertEquals(List.of(), it.did);
        it.said.assertHas(why);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stack-17", FORGOTTEN_INSTANCE, "i-0000000a"})
    void recoversWhateverADeadServerWasCalled(String name) {
        gossip("a", "stack-1", "a");
        gossip("b", name, "b");
        it.calm(launcher);
        it.lose();

        assertRecovers(launcher);
        assertFalse(it.said.has("can't work yet"), it.said::toString);
    }

    @Test
    void remembersTheInstancesAcrossARestart() {
        gossip("b", "stack-17", "b");
        it.calm(launcher);
        it.lose();

        assertRecovers(it.launcher());
    }

    @Test
    void findsTheInstanceOfAServerThatNeverAnsweredInTheCatalog() {
        gossip("c", "stack-17", "c");
        it.catalog.put("stack-17", instance("c"));
        it.reports.remove("c");
        it.calm(launcher);
        it.lose();

        assertRecovers(launcher);
    }

    @Test
    void takesTheNameOfAServerThatNeverAnsweredIfItIsAnInstanceId() {
        it.reports.remove("c");
        it.calm(launcher);
        it.lose();

        assertRecovers(launcher);
    }

    @Test
    void dropsANameThatWasTakenForAnInstanceOnceTheServerAnswers() {
        gossip("c", FORGOTTEN_INSTANCE, "c");
        it.reports.remove("c");
        it.calm(launcher);
        it.raft("c", 100);
        it.calm(launcher);
        it.lose();

        assertRecovers(launcher);
    }

    // ---- a volume that has moved to an instance without the tag, and has kept its name

    @Test
    void provesNoMovedServerDeadByItsOldInstance() throws IOException {
        it.calm(launcher);
        it.instances.put(instance("c"), State.TERMINATED);
        it.reports.remove("c");
        gossip("c", instance("c"), "d");
        RaftStats raft = Scene.of("abc").raft(2, 100);
        it.reports.put("d", Scene.report(instance("d"), id("c"), address("d"), raft));
        it.poll(launcher, 90);
        assertTrue(LedgerFile.read(it.files).proof(instance("c")).isPresent(), "proven before EC2 forgets it");

        it.reports.remove("d");
        it.lose();

        assertBlocked(launcher, "EC2 does not list " + instance("d"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"c", "d"})
    void provesNoServerDeadThatCameBackWithoutSayingWhere(String at) {
        it.catalog.put(instance("c"), instance("c"));
        it.calm(launcher);
        it.fail("c");
        it.instances.put(instance("c"), at.equals("c") ? State.TERMINATED : State.STOPPED);
        it.poll(launcher, 90);
        gossip("c", instance("c"), at);
        it.calm(launcher);
        it.lose();

        assertBlocked(it.launcher(), MOVED);
    }

    /// Both moved with their addresses while this server's task was away, and have a leader. This server hears only
    /// their gossip, and is then cut off.
    @Test
    void recoversNothingBesideTwoServersThatMovedWhileItWasAway() {
        it.calm(launcher);
        launcher.kill();
        it.maxLoss = Duration.ofMinutes(5);
        it.lose();
        it.pass(Duration.ofSeconds(90));
        List.of("b", "c").forEach(letter -> gossip(letter, instance(letter), letter));
        InProcessLauncher restarted = it.launcher();
        it.poll(restarted, 10);
        List.of("b", "c").forEach(it::fail);

        assertBlocked(restarted, MOVED);
    }

    @Test
    void namesTheMoveAndBothStepsIfGossipShowsADeadServerAliveAtARestart() {
        it.calm(launcher);
        it.lose();
        gossip("c", instance("c"), "c");
        InProcessLauncher restarted = it.launcher();
        it.poll(restarted, 10);
        it.fail("c");

        assertBlocked(restarted, MOVED);
        it.said.assertHas("at 10.0.0.12: for a server at that address, and for its data volume or a copy of it");
        it.said.assertHas("Only if none is left, as when gossip was late");
        assertFalse(it.said.has("never told"), it.said::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void advisesNoRecoveryByHandForAMoveWhileAnInstanceIsOnlyStopped(String stopped) {
        gossip("c", "host-c", "c");
        it.calm(launcher);
        it.reports.remove("c");
        gossip("c", "host-c", "d");
        it.calm(launcher);
        it.lose();
        it.instances.put(instance(stopped), State.STOPPED);

        assertBlocked(launcher, "Next: start " + instance(stopped));
        assertFalse(it.said.has(MOVED), it.said::toString);
    }

    @Test
    void provesNoServerDeadThatCameBackUnderANewName() {
        it.calm(launcher);
        it.lose();
        assertTrue(it.pollUntil(launcher, () -> hasSeenTerminated("c")), it.said::toString);
        gossip("c", "host-c", "c");
        it.poll(launcher, 15);
        it.fail("c");

        assertBlocked(launcher, MOVED);
    }

    private boolean hasSeenTerminated(String letter) {
        return assertDoesNotThrow(() -> LedgerFile.read(it.files)).wasTerminated(instance(letter));
    }

    @Test
    void provesNoServerDeadThatGossipSeesAlive() {
        it.calm(launcher);
        it.lose();
        gossip("c", instance("c"), "c");

        assertBlocked(launcher, "i-0000000c may be alive at 10.0.0.12");
    }

    @Test
    void takesNoAnswerForThatOfAnotherServerOnTheSameInstance() {
        RaftStats raft = Scene.raft(2, 100, server("a", true), server("b", true), server("c", true), server("d", true));
        it.raft("a", raft);
        gossip("d", "second-task", "d");
        it.reports.put("d", Scene.report(instance("a"), id("d"), address("d"), raft));
        it.calm(launcher);
        it.fail("d");
        it.lose();

        assertBlocked(launcher, "second-task may be alive");
    }

    // ---- a cluster that is half moved

    @Test
    void namesTheServersOfUnknownInstancesOnceAndSaysWhenNoneIsLeft() {
        official("b");
        official("c");
        it.poll(launcher, 1);
        it.said.assertHas("quorum recovery can't work yet: the EC2 instance of host-b, host-c isn't known: run each");

        it.raft("b", 100);
        it.poll(launcher, 400);
        assertEquals(0, it.said.count("now covers every server"));
        it.raft("c", 100);
        it.poll(launcher, 300);

        assertEquals(1, it.said.count("can't work yet"), it.said::toString);
        assertEquals(1, it.said.count("now covers every server"), it.said::toString);
        it.lose();
        assertRecovers(launcher);
    }

    @Test
    void namesAServerThatStaysSilent() {
        it.reports.remove("c");
        it.poll(launcher, 30);
        assertEquals("", it.said.toString(), "it may have died just now");

        it.poll(launcher, 400);
        assertEquals(1, it.said.count("the HTTP API of i-0000000c can't be read from here"), it.said::toString);
    }

    @Test
    void namesNoServerThatIsSilentOnlyDuringTheElectionsOfADeployment() {
        it.calm(launcher);
        it.reports.remove("c");
        holdElections(4);
        it.raft("c", 100);
        it.poll(launcher, 400);

        assertFalse(it.said.has("can't work yet"), it.said::toString);
    }

    @Test
    void namesASilentServerAlthoughElectionsGoOn() {
        it.calm(launcher);
        it.reports.remove("c");
        holdElections(6);

        it.said.assertHas("the HTTP API of i-0000000c can't be read from here");
    }

    private void holdElections(int count) {
        for (int i = 0; i < count; i++) {
            it.leader("");
            it.poll(launcher, 1);
            it.leader(address("b"));
            it.poll(launcher, 5);
        }
    }

    @Test
    void namesNoServerThatHasJustDiedBesideAFailedOne() {
        it.fail("b");
        it.reports.remove("c");
        it.poll(launcher, 30);
        assertFalse(it.said.has("can't work yet"), it.said::toString);

        it.poll(launcher, 60);
        it.said.assertHas("the HTTP API of i-0000000c can't be read from here");
    }

    @Test
    void provesNoServerDeadThatWentBackToTheOfficialImage() {
        it.calm(launcher);
        official("c");
        it.calm(launcher);
        it.lose();

        assertBlocked(launcher, "no node metadata instance-id was seen of host-c");
    }

    @Test
    void recoversBesideALivingServerOfTheOfficialImage() {
        it.calm(launcher);
        it.lose();
        it.instances.put(instance("d"), State.RUNNING);
        it.raft("d", AgentReport.NO_RAFT_DATA);
        official("d");

        assertRecovers(launcher);
    }

    @Test
    void tellsDoctorWhichServersWouldBlockARecovery() {
        assertEquals(List.of(), problemsOfCoverage());

        official("b");
        it.reports.remove("c");

        assertEquals(
                List.of(
                        "quorum recovery can't work yet: the EC2 instance of host-b isn't known",
                        "quorum recovery can't work yet: the HTTP API of i-0000000c can't be read from here"),
                problemsOfCoverage());
    }

    private List<String> problemsOfCoverage() {
        Map<Member, ApiAnswer<AgentReport>> byServer = new HashMap<>();
        for (Member server : Answers.value(it.members())) {
            it.ask(List.of(server.address()), Duration.ZERO).forEach((_, answer) -> byServer.put(server, answer));
        }
        var answers = new ServerAnswers(it.self(), it.members(), byServer);
        var exam = new RecoveryBlockersExam(answers, it, new Deadline(Eventually.PATIENCE));
        return Answers.value(exam.problems(() -> it.tagged(Duration.ZERO))).stream()
                .map(Problem::what)
                .toList();
    }

    @Test
    void tellsDoctorOfNoServerOfAnotherDatacenter() {
        it.launchOtherDatacenter();

        assertEquals(List.of(), problemsOfCoverage());
    }

    @Test
    void noticesAMoveAgainThatAKilledOperatorCouldNotSave() {
        it.calm(launcher);
        it.disk.unwritable.add("launcher/ledger");
        it.reports.remove("c");
        gossip("c", instance("c"), "d");
        it.calm(launcher);
        launcher.killOperator();
        it.disk.unwritable.clear();
        it.lose();

        assertBlocked(launcher, MOVED);
    }
}
