package consul.launcher.operator.recovery;

import static consul.launcher.operator.recovery.Scene.address;
import static consul.launcher.operator.recovery.Scene.id;
import static consul.launcher.operator.recovery.Scene.instance;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Member;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.recovery.RecoveryFacts.LeaderSeen;
import consul.launcher.operator.recovery.RecoveryFacts.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SnapshotCollectorTest {

    private final Outage it = new Outage();
    private final SnapshotCollector collector =
            new SnapshotCollector(it.settings(), instance("a"), it.files, it, it, () -> it.now, it.log::warn);

    private void watchLog() {
        it.pass(Duration.ofSeconds(2));
        collector.watchLog(it.status().leader().describe(), Optional.empty());
    }

    private Optional<Instant> complete() {
        return collector.ledger().completeAt();
    }

    @Test
    void gathersWhatEveryServerSays() throws IOException {
        RecoveryFacts snapshot = collector.collect(true);

        assertEquals(instance("a"), snapshot.self().orElseThrow().name());
        assertEquals(it.members, snapshot.members());
        assertEquals(
                List.of(instance("b"), instance("c")),
                snapshot.answers().stream().map(AgentReport::name).sorted().toList(),
                "never itself");
        assertEquals(Set.of(instance("c")), snapshot.ledger().namesOf(id("c")));
        assertEquals(List.of(), snapshot.refusals());
        assertEquals(3, it.askedIds.size());
    }

    @Test
    void seesALeaderWhicheverAgentKnowsIt() throws IOException {
        it.leader("");
        it.leader("c", address("b"));
        assertEquals(
                List.of(new LeaderSeen(instance("c"), address("b"), it.now)),
                collector.collect(true).leaders());
    }

    @Test
    void keepsApartWhichServerRefusesAndWhichIsSilent() throws IOException {
        it.refusals.putAll(Map.of("a", "agent = \"read\"", "b", "operator = \"read\""));
        it.reports.remove("c");
        RecoveryFacts snapshot = collector.collect(true);

        assertEquals(
                List.of(
                        new Refusal("this server's agent", "agent = \"read\""),
                        new Refusal(instance("b"), "operator = \"read\"")),
                snapshot.refusals());
        assertEquals(List.of(), snapshot.answers());
        assertEquals(Optional.empty(), snapshot.self());
    }

    @Test
    void takesWhatConsulSaidLastWhileItIsStoppedAndLessTime() throws IOException {
        collector.collect(true);
        it.reports.remove("a");
        it.given.clear();
        assertTrue(collector.collect(false).self().isPresent());
        assertEquals(SnapshotCollector.EC2_LIMIT_STOPPED, it.given.getFirst());
        assertTrue(collector.collect(true).self().isEmpty());
    }

    /// The AWS SDK would stay in memory for it.
    @Test
    void asksNoEc2ForAClusterThatForms() throws IOException {
        it.leader("");
        collector.pollCluster();
        assertEquals(List.of(), it.given);

        it.pass(Duration.ofSeconds(20));
        collector.pollCluster();
        assertEquals(2, it.given.size());
    }

    // ---- EC2

    @Test
    void givesTheSecondQuestionWhatIsLeftOfTheTime() throws IOException {
        it.onEc2 = () -> it.pass(Duration.ofSeconds(7));
        collector.collect(true);
        assertEquals(List.of(Duration.ofSeconds(15), Duration.ofSeconds(8)), it.given);
    }

    @Test
    void believesNoSlowAnswer() throws IOException {
        it.onEc2 = () -> it.pass(Duration.ofSeconds(16));
        AwsFailure byId = (AwsFailure) collector.collect(true).ec2().byId();
        assertEquals("EC2 took longer than 15 s to answer", byId.detail());
    }

    @Test
    void doesNotWaitASecondTimeForAnApiThatCanNotBeReached() throws IOException {
        it.failure = Optional.of(new AwsFailure(AwsFailure.Kind.UNREACHABLE, "x", "x"));
        assertEquals(it.failure.get(), collector.collect(true).ec2().byId());
        assertEquals(1, it.given.size());
    }

    @Test
    void asksEc2ForEveryNameThatARaftIdWasSeenUnder() throws IOException {
        collector.collect(true);
        // Reaped from gossip and without the tag by now.
        it.members.removeIf(member -> member.name().equals(instance("b")));
        it.instances.remove(instance("b"));
        collector.collect(true);
        assertTrue(it.askedIds.contains(instance("b")), it.askedIds::toString);
    }

    // ---- gaps

    @Test
    void takesALongSilenceForAGapButNoSlowEc2() throws IOException {
        Instant since = it.now;
        it.onEc2 = () -> it.pass(Duration.ofSeconds(7));
        collector.polled(true);
        collector.pollCluster();
        it.pass(SnapshotCollector.AGENTS_LIMIT);
        collector.polled(false);
        assertEquals(since, collector.collect(true).watchedSince());

        it.pass(Duration.ofSeconds(21));
        collector.polled(false);
        assertTrue(collector.collect(true).watchedSince().isAfter(since));
    }

    @Test
    void asksTheAgentAboutItselfOnlyIfItsServersChangedOrAfterAWhile() {
        assertTrue(collector.refresh(false));
        assertFalse(collector.refresh(false));
        it.members.add(new Member("client", "10.0.0.99", 8301, Member.Status.ALIVE, Map.of("role", "node")));
        assertFalse(collector.refresh(false));
        assertEquals(1, it.askedSelf);

        it.members.set(2, Scene.member(instance("c"), id("c"), address("c"), Member.Status.FAILED));
        assertTrue(collector.refresh(false));
        assertTrue(collector.hasUnproven());
        it.pass(Duration.ofMinutes(5));
        assertTrue(collector.refresh(false));
    }

    // ---- the own log

    @Test
    void knowsALogThatIsCompleteByTheLeadersOwn() {
        it.raft("b", 101);
        watchLog();
        watchLog();
        assertEquals(Optional.empty(), complete(), "it lacks an entry");

        it.raft("a", 101);
        watchLog();
        assertTrue(complete().isPresent());
    }

    @Test
    void learnsNothingOfTheLogOfALeaderThatCanNotBeAsked() {
        it.reports.remove("b");
        for (int i = 0; i < 3; i++) {
            watchLog();
        }
        assertEquals(Optional.empty(), complete());
    }

    @Test
    void takesItselfForTheLeaderOnlyIfItsRaftSaysSoToo() {
        it.leader(address("a"));
        watchLog();
        watchLog();
        assertEquals(Optional.empty(), complete());
    }

    /// A regular poll is no more than the status then, and a small file that isn't the ledger.
    @Test
    void believesTheStatusOnceItsLogIsComplete() {
        watchLog();
        watchLog();
        Instant before = complete().orElseThrow();
        String ledger = it.read("launcher/ledger");
        assertTrue(ledger.contains("\ncomplete " + before), ledger);
        int asked = it.askedSelf;
        for (int i = 0; i < 10; i++) {
            it.pass(Duration.ofSeconds(4));
            collector.watchLog(address("b"), Optional.of(Duration.ofMillis(500)));
        }

        assertTrue(complete().orElseThrow().isAfter(before.plusSeconds(38)), complete()::toString);
        assertTrue(complete().orElseThrow().isBefore(it.now), complete()::toString);
        assertEquals(asked, it.askedSelf);
        assertEquals(ledger, it.read("launcher/ledger"));
        assertTrue(Instant.parse(it.read("launcher/complete").strip()).isAfter(before));
    }
}
