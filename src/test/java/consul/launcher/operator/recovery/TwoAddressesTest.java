package consul.launcher.operator.recovery;

import static consul.launcher.operator.recovery.Scene.address;
import static consul.launcher.operator.recovery.Scene.id;
import static consul.launcher.operator.recovery.Scene.instance;
import static consul.launcher.operator.recovery.Scene.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.ClusterObserver;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Five servers that advertise another address than EC2 lists first, as on dual stack. `a` and `b` survive.
final class TwoAddressesTest {

    private static final List<String> SERVERS = List.of("a", "b", "c", "e", "f");

    private final Outage it = new Outage();

    @BeforeEach
    void formCluster() {
        it.hasTwoAddresses = true;
        it.members.clear();
        RaftServer[] voters =
                SERVERS.stream().map(letter -> server(letter, true)).toArray(RaftServer[]::new);
        for (String letter : SERVERS) {
            it.raft(letter, Scene.raft(2, 100, voters));
            it.members.add(Scene.member(instance(letter), id(letter), address(letter), Member.Status.ALIVE));
            it.instances.put(instance(letter), State.RUNNING);
        }
    }

    private InProcessLauncher loseThree() {
        InProcessLauncher launcher = it.calm(it.launcher());
        for (String letter : SERVERS.subList(2, 5)) {
            it.fail(letter);
            it.instances.put(instance(letter), State.TERMINATED);
        }
        it.leader("");
        return launcher;
    }

    private void assertRecovers(InProcessLauncher launcher) {
        assertTrue(it.pollUntil(launcher, it::hasLeader), it.said::toString);
    }

    @Test
    void recoversWithASurvivorThatAnswersAtBoth() {
        assertRecovers(loseThree());
    }

    @Test
    void recoversBesideAReplacementThatNamesNoInstance() {
        InProcessLauncher launcher = loseThree();
        it.instances.put(instance("d"), State.RUNNING);
        it.reports.put("d", Scene.report("by-script", id("d"), address("d"), AgentReport.NO_RAFT_DATA));

        assertRecovers(launcher);
    }

    @Test
    void recoversBesideATaggedClientWithItsOwnNameAndAClosedApi() {
        it.instances.put(instance("d"), State.RUNNING);
        it.members.add(new Member("web", Member.host(address("d")), 8301, Member.Status.ALIVE, Map.of("role", "node")));

        assertRecovers(loseThree());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void isBlockedByACopyOfASurvivorsDisk(String original) {
        InProcessLauncher launcher = loseThree();
        it.instances.put(instance("d"), State.RUNNING);
        it.reports.put(
                "d",
                Scene.report(
                        instance("d"),
                        id(original),
                        address("d"),
                        Scene.raft(2, 100, server(original, true), server("c", true), server("e", true))));

        it.poll(launcher, 120);

        assertEquals(List.of(), it.did);
        it.said.assertHas("runs on a copy of the other's disk");
    }

    /// Its answer can't be told from the original's, but its instance isn't accounted for.
    @Test
    void isBlockedByACopyThatAlsoClaimsTheNameAndTheAddress() {
        InProcessLauncher launcher = loseThree();
        it.instances.put(instance("d"), State.RUNNING);
        it.reports.put("d", it.reports.get("b"));

        it.poll(launcher, 120);

        assertEquals(List.of(), it.did);
        it.said.assertHas(instance("d") + " is running, but it did not answer");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepsALeaderThatOnlyOneOfTwoAnswersHas(boolean isFirst) {
        AgentReport leaderless = Scene.report("b", AgentReport.NO_RAFT_DATA);
        AgentReport following = new AgentReport(leaderless.name(), leaderless.agent(), address("c"));
        Outage election = new Outage() {
            @Override
            public Map<String, ApiAnswer<AgentReport>> ask(Collection<String> addresses, Duration within) {
                return Map.of(
                        "10.0.0.11", new ApiAnswer.Ok<>(isFirst ? following : leaderless),
                        "2001:db8::11", new ApiAnswer.Ok<>(isFirst ? leaderless : following));
            }
        };
        var observer = new ClusterObserver(Optional.of(instance("a")), election, election, election);

        var facts = observer.poll(observer.askLocalAgent(), Set.of(), ClusterObserver.Limits.USUAL);

        assertEquals(List.of(following), facts.answers());
    }
}
