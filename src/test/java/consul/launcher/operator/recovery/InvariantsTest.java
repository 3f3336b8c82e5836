package consul.launcher.operator.recovery;

import static consul.launcher.operator.recovery.Scene.address;
import static consul.launcher.operator.recovery.Scene.id;
import static consul.launcher.operator.recovery.Scene.instance;
import static consul.launcher.operator.recovery.Scene.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.recovery.RecoveryPlan.ByHand;
import consul.launcher.operator.task.Decision;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules of a safe recovery that a row of [DecisionTableTest] can't show.
class InvariantsTest {

    private static final RaftStats WITH_NON_VOTER =
            Scene.raft(5, 100, server("a", true), server("b", true), server("c", true), server("f", false));

    private static Scene survivors(long term, long index) {
        return Scene.of("abcde").dead("a").dead("b").dead("c").survivor("d", term, index);
    }

    @Test
    void rulesOutAQuorumInTheConfigurationOfEverySurvivor() {
        // This one was cut off before d, e and f came: by their configuration nobody is missing.
        RaftStats later =
                Scene.raft(6, 200, server("c", true), server("d", true), server("e", true), server("f", true));
        Decision<RecoveryPlan> decision = Scene.drill()
                .answers("d", later)
                .unreachable("e")
                .state("f", State.RUNNING)
                .gossip("f", Member.Status.FAILED)
                .decision();
        assertTrue(Scene.key(decision).startsWith("ALIVE"), RecoveryReporter.headline(decision));
    }

    @Test
    void countsVotersOnly() {
        RecoveryPlan plan = Scene.drill()
                .ownRaft(WITH_NON_VOTER)
                .answers("f", WITH_NON_VOTER)
                .plan();
        assertEquals(List.of(instance("c"), instance("f")), survivorNames(plan));
    }

    @Test
    void isNotHeldUpByASurvivorThatTookInThePlanAlready() {
        Scene scene = survivors(5, 99);
        String before = scene.plan().hash();
        scene.answers("d", Scene.raft(5, 99, server("d", false), server("e", true)));
        assertEquals(before, scene.plan().hash());
    }

    @Test
    void isBlockedWhileANonVoterIsNeitherDeadNorAnswers() {
        assertEquals(
                "NAME_UNKNOWN[id-f]",
                Scene.key(Scene.drill().ownRaft(WITH_NON_VOTER).decision()));
    }

    @Test
    void isNotBlockedByAClientWithTheTag() {
        AgentReport client = Scene.report(instance("f"), "", address("f"), AgentReport.NO_RAFT_DATA, "");
        Scene.drill().state("f", State.RUNNING).answer("f", client).plan();
    }

    @Test
    void leavesNobodyOutOfThePlan() {
        assertEquals(Set.of(id("e"), id("d")), survivors(5, 99).plan().raftIds());
    }

    @ParameterizedTest
    @CsvSource({"99, true", "101, false"})
    void onlyTheVoterActsByItself(long othersIndex, boolean automatic) {
        assertEquals(automatic, survivors(5, othersIndex).plan().isAutomatic());
    }

    @Test
    void aVoterComesBeforeANewcomerWithTheSameLog() {
        RaftStats raft =
                Scene.raft(5, 100, server("0", false), server("a", true), server("b", true), server("c", true));
        RecoveryPlan plan = Scene.drill().ownRaft(raft).answers("0", raft).plan();
        assertEquals(List.of(instance("c"), instance("0")), survivorNames(plan));
        assertTrue(plan.isAutomatic());
    }

    /// The other survivor's log ends with term 5, index 100.
    @ParameterizedTest
    @CsvSource({"5, 101, d", "5, 99, e", "6, 50, d", "4, 5000, e"})
    void theBestLogWins(long term, long index, String voter) {
        assertEquals(
                instance(voter),
                survivors(term, index).plan().survivors().getFirst().name());
    }

    @Test
    void theBestLogIsTheOnlyVoter() {
        assertEquals("""
                [
                  {"id": "id-d", "address": "10.0.0.13:8300", "non_voter": false},
                  {"id": "id-e", "address": "10.0.0.14:8300", "non_voter": true}
                ]
                """, survivors(6, 50).plan().peersJson());
    }

    @ParameterizedTest
    @CsvSource({"99", "100", "101"})
    void everySurvivorMakesTheSamePlan(long index) {
        RecoveryPlan onE = survivors(5, index).plan();
        RecoveryPlan onD = Scene.of("abced")
                .dead("a")
                .dead("b")
                .dead("c")
                .survivor("e", 5, 100)
                .ownRaft(Scene.of("abced").raft(5, index))
                .plan();
        assertEquals(onE.hash(), onD.hash());
        assertEquals(onE.peersJson(), onD.peersJson());
        assertEquals(survivorNames(onE), survivorNames(onD));
        assertNotEquals(onE.hash(), survivors(5, 98).plan().hash());
    }

    @Test
    void anUnknownLossIsLeftToAPersonWhoAllowsAny() {
        String text = Scene.drill()
                .listed(Optional.empty())
                .maxLoss(RecoverySettings.ANY_LOSS)
                .plan()
                .text();
        assertTrue(text.contains("Loss: unknown, possibly large"), text);
    }

    @Test
    void theStateOfAnotherInstanceIsLeftToAPerson() {
        RecoveryPlan plan =
                Scene.drill().dead("f").owner(Optional.of(instance("f"))).plan();
        assertEquals(Set.of(ByHand.FOREIGN_DISK), plan.byHand());
        assertTrue(plan.text().contains("by itself: the data directory was written by another instance"), plan.text());
        assertEquals(
                Set.of(ByHand.OWNER_UNKNOWN),
                Scene.drill().owner(Optional.empty()).plan().byHand());
        assertEquals(Set.of(), Scene.drill().plan().byHand());
    }

    private static List<String> survivorNames(RecoveryPlan plan) {
        return plan.survivors().stream().map(AgentReport::name).toList();
    }
}
