package consul.launcher.operator.bootstrap;

import static consul.launcher.operator.recovery.Scene.instance;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.Ec2Instance.Launches;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.recovery.InProcessLauncher;
import consul.launcher.operator.recovery.Outage;
import consul.launcher.operator.recovery.Scene;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// When the server `a`, which has no raft data, bootstraps a cluster with `b` and `c`. The times are simulated.
final class BootstrapTest {

    private static final List<String> BOOTSTRAP = List.of("stop", "start to bootstrap");
    private static final long NEVER = -1;
    private static final String REPORT = "launcher/bootstrap";

    private final Outage it = new Outage();

    @BeforeEach
    void emptyTheServers() {
        it.defersBootstrap = true;
        it.leader("");
        for (String letter : List.of("a", "b", "c")) {
            it.raft(letter, AgentReport.NO_RAFT_DATA);
            it.groups.put(instance(letter), "servers");
        }
    }

    /// The seconds from the launcher's start until Consul may bootstrap.
    private long secondsUntilBootstrap() {
        Instant start = it.now;
        InProcessLauncher launcher = it.launcher();
        for (int i = 0; i < 1200 && it.did.isEmpty(); i++) {
            it.poll(launcher, 1);
        }
        if (it.did.isEmpty()) {
            return NEVER;
        }
        assertEquals(BOOTSTRAP, it.did);
        return Duration.between(start, it.now).toSeconds() - 1;
    }

    private void assertSaid(String text) {
        assertTrue(it.said.has(text), it.said::toString);
    }

    @Test
    void bootstrapsAtOnceWhereEveryInstanceSaysThatItHasNoData() {
        assertEquals(0, secondsUntilBootstrap());
        assertSaid("no earlier cluster can exist");
    }

    @Test
    void bootstrapsAtOnceIfAServerShowsNoPeersOnlyAtItsAdvertisedAddress() {
        it.hasTwoAddresses = true;
        it.reports.remove("c");
        it.probes.put("c", PeerProbe.NO_PEERS);

        assertEquals(0, secondsUntilBootstrap());
    }

    @Test
    void bootstrapsAsSoonAsTheLastServerHasJoined() {
        Member last = it.members.removeLast();
        InProcessLauncher launcher = it.launcher();
        it.poll(launcher, 100);
        assertSaid("2 of 3 have joined");

        it.members.add(last);
        it.poll(launcher, 1);

        assertEquals(BOOTSTRAP, it.did);
    }

    @Test
    void waitsBesideAServerWithData() {
        it.instances.put(instance("d"), State.RUNNING);
        it.raft("d", 100);

        assertEquals(NEVER, secondsUntilBootstrap());
        assertSaid("raft data on " + instance("d"));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "TERMINATED")
    void waitsWithoutLimitForASilentInstanceOfItsGroup(State state) {
        it.instances.put(instance("d"), state);
        it.groups.put(instance("d"), "servers");

        assertEquals(NEVER, secondsUntilBootstrap());
        assertSaid("bootstrap blocked: " + instance("d") + " may hold the data");
    }

    @ParameterizedTest
    @CsvSource({
        "RUNNING, SILENT, 120",
        "RUNNING, CLIENT, 120",
        "RUNNING, RPC_ONLY, -1",
        "STOPPED, SILENT, -1",
        "TERMINATED, SILENT, 30"
    })
    void waitsTwoMinutesForARunningInstanceOfAGroupThatMayBeShared(State state, PeerProbe probe, long seconds) {
        it.variables.remove("CONSUL_LAUNCH_HOOK");
        it.instances.put(instance("d"), state);
        it.groups.put(instance("d"), "servers");
        it.probes.put("d", probe);

        assertEquals(seconds, secondsUntilBootstrap());
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONSUL_TERMINATION_HOOK", "CONSUL_AUTOSCALING_GROUP"})
    void knowsByAVariableThatTheGroupHoldsOnlyServers(String name) {
        it.variables.remove("CONSUL_LAUNCH_HOOK");
        it.variables.put(name, "servers");

        waitsWithoutLimitForASilentInstanceOfItsGroup(State.RUNNING);
    }

    @ParameterizedTest
    @CsvSource({"DENIED, 0", "UNREACHABLE, 0", "THROTTLED, 120"})
    void bootstrapsASingleServerAtOnceIfEc2IsDeniedOrUnreachable(AwsFailure.Kind kind, long seconds) {
        it.variables.put("BOOTSTRAP_EXPECT", "1");
        it.failure = Optional.of(new AwsFailure(kind, "test", "test"));

        assertEquals(seconds, secondsUntilBootstrap());
    }

    @ParameterizedTest
    @CsvSource({"others, 0", "servers, -1"})
    void waitsOnlyForKnownServersIfConsulJoinsAnotherTag(String group, long seconds) {
        it.variables.put("CONSUL_LAUNCHER_OTHER_TAG", "team-ecs=consul");
        it.instances.put(instance("d"), State.RUNNING);
        it.groups.put(instance("d"), group);

        assertEquals(seconds, secondsUntilBootstrap());
        assertSaid(instance("d"));
    }

    @Test
    void noticesALateTerminationWithinFiveSeconds() {
        it.instances.put(instance("d"), State.SHUTTING_DOWN);
        it.groups.put(instance("d"), "servers");
        InProcessLauncher launcher = it.launcher();
        it.poll(launcher, 155);

        it.instances.put(instance("d"), State.TERMINATED);
        it.poll(launcher, 36);

        assertEquals(BOOTSTRAP, it.did);
    }

    @Test
    void waitsWithoutLimitForASilentInstanceOfAnotherServersGroup() {
        it.instances.put(instance("d"), State.STOPPED);
        it.groups.put(instance("b"), "servers of another zone");
        it.groups.put(instance("d"), "servers of another zone");

        assertEquals(NEVER, secondsUntilBootstrap());
    }

    @Test
    void waitsWithoutLimitForAnInstanceThatWasSeenAsAServer() {
        it.instances.put(instance("d"), State.STOPPED);
        it.members.add(Scene.member(instance("d"), Scene.id("d"), Scene.address("d"), Member.Status.FAILED));

        assertEquals(NEVER, secondsUntilBootstrap());
    }

    @Test
    void takesNoServerOfAnotherDatacenterForAnEarlierCluster() {
        it.launchOtherDatacenter();

        assertEquals(0, secondsUntilBootstrap());
    }

    @Test
    void leavesTheBootstrapToConsulIfEveryOperatorIsKilled() {
        InProcessLauncher launcher = it.launcher();
        it.onEc2 = launcher::killOperator;
        it.poll(launcher, 290);
        assertEquals(List.of(), it.did);

        it.poll(launcher, 300);

        assertEquals(BOOTSTRAP, it.did);
        assertSaid("gets no answer from its operator");
    }

    @Test
    void waitsForTheProofOfADeath() {
        it.instances.put(instance("d"), State.TERMINATED);
        it.groups.put(instance("d"), "servers");

        assertEquals(30, secondsUntilBootstrap());
    }

    @Test
    void waitsTwoMinutesForAnyOtherInstanceAndNamesIt() {
        it.instances.put(instance("d"), State.RUNNING);
        it.groups.put(instance("d"), "others");

        assertEquals(120, secondsUntilBootstrap());
        assertSaid("can't be ruled out: no answer from " + instance("d"));
    }

    @Test
    void takesNoInstanceForAServerThatGossipShowsAsAClient() {
        it.instances.put(instance("d"), State.RUNNING);
        it.groups.put(instance("d"), "servers");
        it.members.add(new Member("web", "10.0.0.13", 8301, Member.Status.ALIVE, Map.of("role", "node")));

        assertEquals(0, secondsUntilBootstrap());
    }

    @ParameterizedTest
    @CsvSource({"NO_PEERS, 0", "RPC_ONLY, 0", "HAS_PEERS, -1", "CLIENT, -1", "SILENT, -1"})
    void asksAServerInGossipWithoutATokenIfItGivesNoReport(PeerProbe probe, long seconds) {
        it.reports.remove("b");
        it.probes.put("b", probe);

        assertEquals(seconds, secondsUntilBootstrap());
    }

    @Test
    void waitsWithoutLimitForAnInstanceOfAnyGroupThatHasRaftPeers() {
        it.instances.put(instance("d"), State.RUNNING);
        it.groups.put(instance("d"), "others");
        it.probes.put("d", PeerProbe.HAS_PEERS);

        assertEquals(NEVER, secondsUntilBootstrap());
        assertSaid("raft data on");
    }

    @Test
    void waitsForASilentServerInGossipAlsoIfEc2IsDenied() {
        it.failure = Optional.of(new AwsFailure(AwsFailure.Kind.DENIED, "test", "test"));
        it.reports.remove("b");

        assertEquals(NEVER, secondsUntilBootstrap());
    }

    @Test
    void remembersAServerThatGossipHasForgotten() {
        it.instances.put(instance("d"), State.STOPPED);
        it.members.add(Scene.member(instance("d"), Scene.id("d"), Scene.address("d"), Member.Status.FAILED));
        it.poll(it.launcher(), 10);
        it.members.removeLast();

        assertEquals(NEVER, secondsUntilBootstrap());
    }

    @Test
    void asksEachInstanceWithoutATokenIfItCannotReadGossip() {
        it.reports.clear();
        it.probes.put("b", PeerProbe.NO_PEERS);
        it.probes.put("c", PeerProbe.RPC_ONLY);

        assertNotEquals(NEVER, secondsUntilBootstrap());
    }

    @Test
    void leavesNoServerToConsulThatIsNotInGossip() {
        it.instances.put(instance("d"), State.RUNNING);
        it.groups.put(instance("d"), "servers");
        it.probes.put("d", PeerProbe.RPC_ONLY);

        assertEquals(NEVER, secondsUntilBootstrap());
    }

    @ParameterizedTest
    @CsvSource({"DENIED, false, 0", "UNREACHABLE, false, 120", "DENIED, true, 300", "THROTTLED, true, 300"})
    void givesUpOnAnEc2ThatHasNeverAnswered(AwsFailure.Kind kind, boolean joinsByTagOnly, long seconds) {
        it.failure = Optional.of(new AwsFailure(kind, "test", "test"));
        it.variables.put("CONSUL_RETRY_JOIN", joinsByTagOnly ? "" : "10.0.0.11");

        assertEquals(seconds, secondsUntilBootstrap());
        assertSaid("no answer from EC2");
    }

    @Test
    void waitsForAnEc2ThatHasAnsweredBefore() {
        Member last = it.members.removeLast();
        it.poll(it.launcher(), 10);
        it.failure = Optional.of(new AwsFailure(AwsFailure.Kind.DENIED, "test", "test"));
        it.members.add(last);

        assertEquals(NEVER, secondsUntilBootstrap());
        assertSaid("bootstrap blocked: EC2 can't be asked");
    }

    @Test
    void takesAnAttemptBackAfterThirtySecondsAlsoWithoutAnOperatorAndTriesAgain() {
        InProcessLauncher launcher = it.launcher();
        it.poll(launcher, 30);
        assertEquals(BOOTSTRAP, it.did);

        launcher.killOperator();
        it.poll(launcher, 1);
        assertEquals(List.of("stop", "start to bootstrap", "stop", "start"), it.did);

        assertTrue(it.pollUntil(launcher, () -> it.did.getLast().equals("start to bootstrap")));
    }

    /// Format 4 has the same file for as long as a new cluster isn't ready.
    @Test
    void deletesALeftoverMarkOfAServerWithDataWithoutRestartingIt() {
        it.disk.texts.put("launcher/founder", "");
        it.raft("a", 100);

        it.poll(it.launcher(), 5);

        assertEquals(List.of(), it.did);
        assertFalse(it.disk.texts.containsKey("launcher/founder"));
    }

    @Test
    void leavesAConsulAloneThatHasBootstrappedAndElectsSlowly() {
        it.disk.texts.put("launcher/founder", "");
        InProcessLauncher launcher = it.launcher();
        it.poll(launcher, 1);

        it.raft("a", 1);
        it.poll(launcher, 100);

        assertEquals(BOOTSTRAP, it.did);
        assertFalse(it.disk.texts.containsKey("launcher/founder"));
    }

    @Test
    void doesNotWarnOfAServerThatIsSilentForAsLongAsARestartTakes() {
        it.instances.put(instance("d"), State.RUNNING);
        it.groups.put(instance("d"), "servers");

        it.poll(it.launcher(), 9);

        assertFalse(it.said.has("[WARN]"), it.said::toString);
    }

    @ParameterizedTest
    @CsvSource({"servers, bootstrap blocked:", "others, no bootstrap yet:"})
    void reportsItsWaitForDoctorUntilItEnds(String group, String beginning) {
        it.instances.put(instance("d"), State.RUNNING);
        it.groups.put(instance("d"), group);
        InProcessLauncher launcher = it.launcher();
        it.poll(launcher, 15);
        String report = it.disk.texts.getOrDefault(REPORT, "");
        assertTrue(report.startsWith(beginning) && report.contains(instance("d")), report);

        it.instances.remove(instance("d"));
        it.poll(launcher, 6);

        assertFalse(it.disk.texts.containsKey(REPORT));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void takesItsReportBackOnceTheSilentServerAnswers(boolean isLeading) {
        it.instances.put(instance("d"), State.RUNNING);
        it.groups.put(instance("d"), "servers");
        InProcessLauncher launcher = it.launcher();
        it.poll(launcher, 15);
        assertTrue(it.disk.texts.containsKey(REPORT));

        it.raft("d", 100);
        if (isLeading) {
            it.raft("a", 100);
            it.leader(Scene.address("d"));
        }
        it.poll(launcher, 6);

        assertFalse(it.disk.texts.containsKey(REPORT));
    }

    @Test
    void bootstrapsAlthoughItsReportCannotBeWritten() {
        it.disk.broken.add(REPORT);
        it.instances.put(instance("d"), State.RUNNING);

        assertEquals(120, secondsUntilBootstrap());
    }

    /// Nothing says that the group holds only servers. The servers were just launched. `d` is a day old, runs in their
    /// group, and is silent. EC2 lists no terminated instance.
    @Nested
    final class BesideAnOlderInstance {

        private static final int DAY = 1440;

        @BeforeEach
        void launch() {
            it.variables.remove("CONSUL_LAUNCH_HOOK");
            List.of("a", "b", "c").forEach(letter -> launched(letter, 0, 0));
            launched("d", DAY, DAY);
            it.instances.put(instance("d"), State.RUNNING);
            it.groups.put(instance("d"), "servers");
        }

        private void launched(String letter, int firstMinutesAgo, int lastMinutesAgo) {
            Instant first = it.now.minus(Duration.ofMinutes(firstMinutesAgo));
            Instant last = it.now.minus(Duration.ofMinutes(lastMinutesAgo));
            it.launches.put(instance(letter), new Launches(first, last));
        }

        private void assertWaitsTwoMinutes() {
            assertEquals(120, secondsUntilBootstrap());
        }

        private void assertWaitsWithoutLimit() {
            assertEquals(NEVER, secondsUntilBootstrap());
            it.pass(Duration.ofDays(1));
            assertEquals(NEVER, secondsUntilBootstrap(), "in a later task");
            assertSaid("[WARN]  launcher: bootstrap blocked: " + instance("d") + " may be a survivor");
        }

        /// The columns are the minutes since the launches of the servers.
        @ParameterizedTest
        @CsvSource({"0, 0, 0", "60, 60, 60", "0, 5, 1440", "1440, 0, 0"})
        void waitsWithoutLimitIfMostServersAreYounger(int a, int b, int c) {
            launched("a", a, a);
            launched("b", b, b);
            launched("c", c, c);

            assertWaitsWithoutLimit();
        }

        @Test
        void waitsTwoMinutesAsTheOnlyServerIfTheInstanceWasStartedLongAgo() {
            it.variables.put("BOOTSTRAP_EXPECT", "1");
            launched("d", DAY, 60);

            assertWaitsTwoMinutes();
        }

        @Test
        void saysWhatTheWaitCostsInASharedGroup() {
            it.poll(it.launcher(), 15);

            assertSaid("In a shared group, any first deployment waits for the tagged instances that were launched"
                    + " before most of the servers' instances, until they run an agent or lose the tag");
        }

        @Test
        void namesEveryOlderInstance() {
            launched("e", 3, 3);
            it.instances.put(instance("e"), State.RUNNING);
            it.groups.put(instance("e"), "servers");

            it.poll(it.launcher(), 15);

            assertSaid(instance("d") + ", " + instance("e") + " may be a survivor");
        }

        @Test
        void stopsWaitingOnceTheInstanceRunsAClient() {
            InProcessLauncher launcher = it.launcher();
            it.poll(launcher, 300);

            it.members.add(new Member("web", "10.0.0.13", 8301, Member.Status.ALIVE, Map.of("role", "node")));
            it.poll(launcher, 21);

            assertEquals(BOOTSTRAP, it.did);
        }

        @Test
        void stopsWaitingOnceTheInstanceHasNoTag() {
            InProcessLauncher launcher = it.launcher();
            it.poll(launcher, 300);

            it.instances.remove(instance("d"));
            it.poll(launcher, 21);

            assertEquals(BOOTSTRAP, it.did);
        }

        /// In the last two rows ECS is just replacing the other servers' tasks.
        @ParameterizedTest
        @CsvSource({"NO_PEERS, RPC_ONLY", "SILENT, SILENT", "CLIENT, CLIENT"})
        void waitsForASurvivorAlsoIfItCannotReadGossip(PeerProbe b, PeerProbe c) {
            it.reports.remove("b");
            it.reports.remove("c");
            it.members.clear();
            it.refusals.put("a", "agent_prefix");
            it.probes.put("b", b);
            it.probes.put("c", c);

            assertWaitsWithoutLimit();
        }

        @ParameterizedTest
        @ValueSource(strings = {"1", "3"})
        void goesOnWaitingForAnInstanceThatItHasToldToStart(String servers) {
            it.variables.put("BOOTSTRAP_EXPECT", servers);
            it.instances.put(instance("d"), State.STOPPED);
            it.poll(it.launcher(), 1200);
            assertSaid("Next: start it");

            it.instances.put(instance("d"), State.RUNNING);
            launched("d", DAY + 20, 0);

            assertWaitsWithoutLimit();
        }

        @Test
        void waitsTwoMinutesForAnInstanceThatWasLaunchedWithTheServers() {
            launched("d", 2, 1);

            assertWaitsTwoMinutes();
        }

        @Test
        void waitsTwoMinutesIfMostServersAreAsOldAsTheInstance() {
            launched("b", DAY, 0);
            launched("c", DAY, 0);

            assertWaitsTwoMinutes();
        }

        @ParameterizedTest
        @ValueSource(strings = {"1", "3"})
        void waitsTwoMinutesIfTheWholeGroupWasStoppedAndStarted(String servers) {
            it.variables.put("BOOTSTRAP_EXPECT", servers);
            List.of("a", "b", "c", "d").forEach(letter -> launched(letter, DAY, 0));

            assertWaitsTwoMinutes();
        }

        @Test
        void waitsTwoMinutesForAnInstanceOfAnotherGroup() {
            it.groups.put(instance("d"), "others");

            assertWaitsTwoMinutes();
        }

        @Test
        void waitsTwoMinutesForAnInstanceOfUnknownAge() {
            it.launches.remove(instance("d"));

            assertWaitsTwoMinutes();
        }

        @Test
        void waitsTwoMinutesIfOneServerIsExpected() {
            it.variables.put("BOOTSTRAP_EXPECT", "1");

            assertWaitsTwoMinutes();
        }
    }
}
