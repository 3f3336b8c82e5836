package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.testkit.HostileNames;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryPlanTest {

    @Test
    void isTextThatAPersonCanCheck() {
        RecoveryPlan plan = Scene.drill().plan();
        String expected = """
                plan HASH: 2 of 3 voters are dead for good; i-0000000c becomes the only voter; loss: at most 10 s of \
                acknowledged writes

                Dead for good (EC2 said terminated, twice, each time with i-0000000c running in the same answer)
                  voter     id-a  i-0000000a at 2026-11-22T11:58:35Z and 2026-11-22T11:59:10Z
                  voter     id-b  i-0000000b at 2026-11-22T11:58:35Z and 2026-11-22T11:59:10Z

                New configuration (the survivor with the highest term, then index, votes; the others take its log)
                  voter     id-c  i-0000000c  10.0.0.12:8300  last entry: term 5, index 100

                Loss: at most 10 s of acknowledged writes: 5 s before 2026-11-22T11:58:30Z, when this server last \
                compared its log with the leader's, and 5 s more until EC2 said terminated at 2026-11-22T11:58:35Z. \
                Writes of the second part exist only if the dead servers went on without the survivors

                What the launcher on i-0000000c does when the plan is applied
                  it stops Consul
                  it checks the cluster again; if the plan has changed, it only starts Consul again
                  it copies /consul/data/raft to /consul/data/raft-before-HASH
                  it writes /consul/data/raft/peers.json:
                    [
                      {"id": "id-c", "address": "10.0.0.12:8300", "non_voter": false}
                    ]
                  it starts Consul, and waits for a leader and for this configuration

                The launcher applies this plan by itself, since CONSUL_QUORUM_RECOVERY is auto
                To apply it yourself, run this in the Consul container on i-0000000c. It asks you to confirm:
                  consul-launcher recovery apply HASH
                """;
        assertEquals(expected.replace("HASH", plan.hash()), plan.text());
    }

    @Test
    void noNameOfASurvivorControlsTheScreen() {
        for (String name : HostileNames.all().toList()) {
            Scene scene = Scene.of("abdec").dead("a").dead("b").dead("d").survivor("e", 5, 120);
            scene.forgotten("e")
                    .member("e", Scene.member(name, Scene.id("e"), Scene.address("e"), Member.Status.ALIVE));
            scene.answer("e", Scene.report(name, Scene.id("e"), Scene.address("e"), scene.raft(5, 120)));
            scene.purged("e");

            HostileNames.assertHarmless(scene.plan().text());
        }
    }

    @Test
    void hasAHashOfTwelveDigitsThatDoesNotDependOnTimesOrLoss() {
        RecoveryPlan plan = Scene.drill().plan();
        assertTrue(plan.hash().matches("[0-9a-f]{12}"), plan.hash());
        RecoveryPlan later = Scene.drill()
                .ledger(l -> l.complete(Scene.COMPLETE.plusSeconds(1)))
                .maxLoss(Duration.ofMinutes(5))
                .plan();
        assertEquals(plan.hash(), later.hash());
    }

    @Test
    void hasAnotherHashForOtherSurvivorsDeadOrLogs() {
        String hash = Scene.drill().plan().hash();
        assertNotEquals(
                hash, Scene.of("dabc").dead("a").dead("b").dead("d").plan().hash());
        assertNotEquals(
                hash,
                Scene.drill().answers("d", Scene.of("abc").raft(4, 9)).plan().hash());
        assertNotEquals(
                hash,
                Scene.drill()
                        .own(it -> Scene.report(it.name(), it.raftId(), "10.0.0.13:8300", it.raft()))
                        .reaped("c")
                        .plan()
                        .hash());
    }

    @Test
    void promisesNothingInModeAdviseAndNamesTheNextStep() {
        RecoveryPlan plan = Scene.drill()
                .settings(it -> new RecoverySettings(RecoveryMode.ADVISE, it.confirmation(), it.maxLoss(), it.tag()))
                .plan();
        assertTrue(plan.text().endsWith("""
                The launcher won't apply this plan by itself: CONSUL_QUORUM_RECOVERY=advise (with auto it would)
                There is no leader until you apply it
                To apply it yourself, run this in the Consul container on i-0000000c. It asks you to confirm:
                  %s
                """.formatted(plan.command())), plan.text());
    }

    /// Whether its silence leaves a quorum possible or not.
    @ParameterizedTest
    @ValueSource(strings = {"abc", "abcde"})
    void advisesToKeepAServerThatRunsAndHasNotAnswered(String servers) {
        Scene scene = Scene.of(servers).dead("a").unreachable("b");
        if (servers.length() == 5) {
            scene.dead("c").dead("d");
        }
        String advice = RecoveryReporter.headline(scene.decision());
        assertTrue(advice.contains("don't terminate i-0000000b"), advice);
        assertFalse(advice.contains("or terminate"), advice);
    }

    @Test
    void isForTheVoterOnly() {
        RecoveryPlan plan = Scene.of("abcde")
                .dead("a")
                .dead("b")
                .dead("c")
                .survivor("d", 6, 9)
                .plan();
        assertTrue(plan.text().endsWith("""
                the launcher on i-0000000d applies this plan by itself. This server then follows it
                To apply it yourself, run this in the Consul container on i-0000000d. It asks you to confirm:
                  %s
                """.formatted(plan.command())), plan.text());
    }

    @Test
    void namesANewerSnapshotAlthoughTheVoterHasNoLauncher() {
        Scene scene = Scene.of("abdec").dead("a").dead("b").dead("d").survivor("e", 5, 120);
        scene.forgotten("e").member("e", Scene.member("plain", Scene.id("e"), Scene.address("e"), Member.Status.ALIVE));
        scene.answer("e", Scene.report("plain", Scene.id("e"), Scene.address("e"), scene.raft(5, 120)));
        scene.purged("e");

        String text = scene.plan().withNewerSnapshot("newer.snap").text();

        assertTrue(text.contains("No launcher applies this plan"), text);
        assertTrue(text.endsWith("  consul-launcher snapshot restore newer.snap\n"), text);
    }

    @Test
    void saysHowMuchOfTheLogWasPerhapsNeverAcknowledged() {
        RaftStats ahead = Scene.raft(5, 100, 93, Scene.of("abc").raft(5, 100).configuration());
        RecoveryPlan plan = Scene.drill().ownRaft(ahead).plan();
        assertTrue(plan.text().contains("The last 7 entries of the voter"), plan.text());
        assertFalse(plan.text().contains("{}"));
    }

    @Test
    void countsNoUnacknowledgedEntriesIfTheVoterHasHadNoLeaderSinceItsStart() {
        RaftStats restarted = Scene.raft(5, 100, 0, Scene.of("abc").raft(5, 100).configuration());

        String text = Scene.drill().ownRaft(restarted).plan().text();

        assertFalse(text.contains("100 entries"), text);
        assertTrue(text.contains("Their number isn't known"), text);
    }
}
