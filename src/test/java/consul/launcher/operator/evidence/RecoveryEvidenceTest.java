package consul.launcher.operator.evidence;

import static consul.launcher.operator.recovery.Scene.address;
import static consul.launcher.operator.recovery.Scene.id;
import static consul.launcher.operator.recovery.Scene.instance;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.cluster.Refusal;
import consul.launcher.operator.evidence.RecoveryFacts.LeaderSeen;
import consul.launcher.operator.ledger.LedgerFile;
import consul.launcher.operator.recovery.InProcessLauncher;
import consul.launcher.operator.recovery.Outage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RecoveryEvidenceTest {

    private final Outage it = new Outage();
    private final RecoveryEvidence evidence = new RecoveryEvidence(
            it.settings(), new ClusterObserver(Optional.of(instance("a")), it, it, it), it.files, it.log);

    @Test
    void gathersWhatEveryServerSays() throws IOException {
        RecoveryFacts facts = evidence.gather();

        assertEquals(instance("a"), facts.self().orElseThrow().name());
        assertEquals(it.members, facts.members());
        assertEquals(
                List.of(instance("b"), instance("c")),
                facts.answers().stream().map(AgentReport::name).sorted().toList(),
                "never itself");
        assertEquals(Set.of(instance("c")), facts.ledger().namesOf(id("c")));
        assertEquals(List.of(), facts.refusals());
        assertEquals(3, it.askedIds.size());
    }

    @Test
    void seesALeaderWhicheverAgentKnowsIt() throws IOException {
        it.leader("");
        it.leader("c", address("b"));
        assertEquals(
                List.of(new LeaderSeen(instance("c"), address("b"), it.now)),
                evidence.gather().leaders());
    }

    @Test
    void keepsApartWhichServerRefusesAndWhichIsSilent() throws IOException {
        it.refusals.putAll(Map.of("a", "agent = \"read\"", "b", "operator = \"read\""));
        it.reports.remove("c");
        RecoveryFacts facts = evidence.gather();

        assertEquals(
                List.of(
                        new Refusal("this server's agent", "agent = \"read\""),
                        new Refusal(instance("b"), "operator = \"read\"")),
                facts.refusals());
        assertEquals(List.of(), facts.answers());
        assertEquals(Optional.empty(), facts.self());
    }

    @Test
    void takesWhatConsulSaidLastWhileItIsStoppedAndLessTime() throws IOException {
        evidence.gather();
        it.reports.remove("a");
        it.given.clear();
        assertTrue(evidence.gatherWithConsulStopped().self().isPresent());
        assertEquals(ClusterObserver.Limits.CONSUL_STOPPED.ec2(), it.given.getFirst());
        assertTrue(evidence.gather().self().isEmpty());
    }

    @Test
    void asksNoEc2ForAClusterThatForms() {
        it.leader("");
        InProcessLauncher launcher = it.launcher();

        it.poll(launcher, 15);
        assertEquals(List.of(), it.given);

        it.poll(launcher, 1);
        assertEquals(2, it.given.size());
    }

    // ---- EC2

    @Test
    void givesTheSecondQuestionWhatIsLeftOfTheTime() throws IOException {
        it.onEc2 = () -> it.pass(Duration.ofSeconds(7));
        evidence.gather();
        assertEquals(List.of(Duration.ofSeconds(15), Duration.ofSeconds(8)), it.given);
    }

    @Test
    void believesNoSlowAnswer() throws IOException {
        it.onEc2 = () -> it.pass(Duration.ofSeconds(16));
        AwsFailure byId = (AwsFailure) evidence.gather().ec2().byId();
        assertEquals("EC2 took longer than 15 s to answer", byId.detail());
    }

    @Test
    void doesNotWaitASecondTimeForAnApiThatCanNotBeReached() throws IOException {
        it.failure = Optional.of(new AwsFailure(AwsFailure.Kind.UNREACHABLE, "x", "x"));
        assertEquals(it.failure.get(), evidence.gather().ec2().byId());
        assertEquals(1, it.given.size());
    }

    @Test
    void asksEc2ForEveryNameThatARaftIdWasSeenUnder() throws IOException {
        evidence.gather();
        // Reaped from gossip and without the tag by now.
        it.members.removeIf(member -> member.name().equals(instance("b")));
        it.instances.remove(instance("b"));
        evidence.gather();
        assertTrue(it.askedIds.contains(instance("b")), it.askedIds::toString);
    }

    // ---- gaps

    @Test
    void takesALongSilenceForAGapButNoSlowEc2() throws IOException {
        Instant since = it.now;
        it.onEc2 = () -> it.pass(Duration.ofSeconds(7));
        evidence.pollLeader();
        evidence.gather();
        it.pass(ClusterObserver.Limits.USUAL.agents());
        evidence.pollLeader();
        assertEquals(since, evidence.gather().watchedSince());

        it.pass(Duration.ofSeconds(21));
        evidence.pollLeader();
        assertTrue(evidence.gather().watchedSince().isAfter(since));
    }

    @Test
    void needsAnOperatorOnlyIfTheServersOrTheirInstancesChange() throws IOException {
        InProcessLauncher launcher = it.calm(it.launcher());
        List<String> operations = new ArrayList<>();
        launcher.beforeOperation = operations::add;
        it.members.add(new Member("client", "10.0.0.99", 8301, Member.Status.ALIVE, Map.of("role", "node")));
        it.poll(launcher, 600);
        assertFalse(launcher.hasOperator() || operations.contains("reply"));

        // A move that gossip doesn't show.
        it.reports.computeIfPresent("c", (_, report) -> report.withName(instance("d")));
        it.catalog.put(instance("c"), instance("d"));
        it.poll(launcher, 320);
        assertEquals(
                Set.of(instance("c"), instance("d")), LedgerFile.read(it.files).namesOf(id("c")));
    }
}
