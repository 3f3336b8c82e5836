package consul.launcher.watch.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.CertificateExpiry;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.ReportLine;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.MockServers;
import consul.launcher.testkit.ServerCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import mockwebserver3.MockResponse;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The one fake agent also answers for each voter at 127.0.0.1. Nothing answers at 127.0.0.2.
final class ConditionProbeTest {

    private static final AgentObservation READY =
            AgentObservation.of(new ApiAnswer.Ok<>("10.0.0.1:8300")).withLeaderRead(new ApiAnswer.Ok<>("[]"));

    private static final HealthCheck STARTING = HealthCheck.starting(Instant.EPOCH);
    private static final HealthCheck ADMITTED = STARTING.after(AgentCondition.WORKING, Instant.EPOCH);
    private static final String AUTOPILOT = "/v1/operator/autopilot/health";
    private static final String DATACENTERS = "/v1/catalog/datacenters";
    private static final String LEADER = "/v1/status/leader";
    private static final String LEADER_READ = "/v1/catalog/service/consul-launcher-none?leader";
    private static final String OWN_READ = "/v1/catalog/service/consul-launcher-none?stale";

    private static final MockResponse NO_ANSWER = new MockResponse.Builder()
            .onResponseStart(SocketEffect.Stall.INSTANCE)
            .build();

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private CertificateExpiry certificates =
            new CertificateExpiry(new Environment(Map.of()), ExplicitSettings.of(List.of()));

    ConditionProbeTest() {
        agent.ip = "127.0.0.1";
        agent.configuration = List.of(agent.asVoter());
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, AWAITS_RESTORE",
        "true,  false, AWAITS_RESTORE",
        "false, true,  AWAITS_RESTORE",
        "true,  true,  API_CLOSED"
    })
    void excusesAClosedApiOnlyWhileARestoreIsUnderWay(boolean isBlocked, boolean isClosed, AgentCondition expected) {
        var client = isClosed ? agent.open().at("127.0.0.2") : agent.open();
        var restore = Optional.of(new PendingRestore(isBlocked, new ReportLine("a line")));
        var probe = new ConditionProbe(AgentRole.SERVER, client, () -> restore, certificates, List::of);

        assertEquals(expected, probe.find(AgentObservation.of(client.leader()), STARTING));
    }

    @Test
    void ignoresTheReportOfARestoreOnceThereIsALeader() {
        agent.leader = agent.raftAddress();
        var restore = Optional.of(new PendingRestore(false, new ReportLine("a line")));
        var probe = new ConditionProbe(AgentRole.SERVER, agent.open(), () -> restore, certificates, List::of);

        assertEquals(
                AgentCondition.WAITING,
                probe.find(AgentObservation.of(agent.open().leader()), STARTING));
    }

    @Test
    void wantsTheLeadersWordForAVote() {
        assertEquals(AgentCondition.WORKING, server().find(READY, STARTING));

        agent.unhealthy.add(agent.id);
        assertEquals(AgentCondition.NOT_VOTING, server().find(READY, STARTING));
    }

    @Test
    void goesByTheOwnConfigurationWhereTheTokenMayNotAskTheLeader() {
        agent.denied.add(AUTOPILOT);
        assertEquals(AgentCondition.VOTE_UNKNOWN, server().find(READY, STARTING));

        agent.configuration = List.of(new RaftServer(agent.id, agent.raftAddress(), false));
        assertEquals(AgentCondition.NOT_VOTING, server().find(READY, STARTING));
    }

    @Test
    void doesNotPassANonVoterWhoseOwnConfigurationFailsToBeRead() {
        agent.denied.add(AUTOPILOT);
        agent.configuration = List.of(new RaftServer(agent.id, agent.raftAddress(), false));
        agent.onAsked = question -> {
            if (question.equals(AUTOPILOT)) {
                agent.failing.add("/v1/agent/self");
            }
        };

        assertEquals(AgentCondition.NOT_VOTING, server().find(READY, STARTING));
    }

    @Test
    void asksAnAdmittedAndReadyServerOnlyForItsOwnState() {
        assertEquals(AgentCondition.WORKING, server().find(READY, ADMITTED));
        assertEquals(List.of(OWN_READ), agent.asked);
    }

    @Tag("slow")
    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @CsvSource({"3, 0, STUCK", "4, 1, STUCK", "2, 1, WAITING", "3, 2, WAITING", "2, 0, WAITING", "1, 0, WAITING"})
    void findsALeaderStuckWhoseReadsGetNoAnswerIfTheOthersCanElect(int running, int dead, AgentCondition expected) {
        agent.leader = agent.raftAddress();
        agent.configuration = IntStream.range(0, running + dead)
                .mapToObj(i -> voterAt((i < running ? "127.0.0.1:" : "127.0.0.2:") + (i + 1)))
                .toList();
        agent.next.put(OWN_READ, NO_ANSWER);

        assertEquals(expected, server().find(AgentObservation.of(new ApiAnswer.Ok<>(agent.leader)), ADMITTED));
    }

    @Tag("slow")
    @Execution(ExecutionMode.CONCURRENT)
    @Test
    void findsAFollowerStuckThatIsReadyByItsLeadersAnswers() {
        agent.leader = "127.0.0.1:2";
        agent.configuration = List.of(agent.asVoter(), voterAt("127.0.0.1:2"), voterAt("127.0.0.1:3"));
        agent.next.put(OWN_READ, NO_ANSWER);

        assertEquals(AgentCondition.STUCK, server().find(READY, ADMITTED));
    }

    @Tag("slow")
    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @CsvSource({"200, STUCK", "403, STUCK", "500, WORKING"})
    void findsAServerOfASecondaryStuckOnlyIfThePrimaryAnswers(int statusOfPrimary, AgentCondition expected) {
        agent.leader = "127.0.0.1:2";
        agent.configuration = List.of(agent.asVoter(), voterAt("127.0.0.1:2"), voterAt("127.0.0.1:3"));
        agent.next.put(OWN_READ, NO_ANSWER);
        agent.next.put("/v1/acl/replication", MockServers.reply(200, "{\"SourceDatacenter\": \"primary\"}"));
        agent.next.put(OWN_READ + "&dc=primary", MockServers.reply(statusOfPrimary, "[]"));

        assertEquals(expected, server().find(READY, ADMITTED));
    }

    @ParameterizedTest
    @CsvSource({"429, STUCK", "200, WAITING"})
    void keepsAServerStuckWhoseHangingRequestsHaveTakenAllConnections(int status, AgentCondition expected) {
        agent.down = true;
        agent.next.put(OWN_READ, MockServers.reply(status, ""));

        HealthCheck stuck = ADMITTED.after(AgentCondition.STUCK, Instant.EPOCH);

        assertEquals(expected, server().find(AgentObservation.NONE, stuck));
    }

    /// The command `health` reads its own last result as a fault.
    @Test
    void findsAServerNoLongerStuckOnceItAnswers() {
        agent.leader = agent.raftAddress();
        HealthCheck stuck = ADMITTED.after(AgentCondition.STUCK, Instant.EPOCH);

        assertEquals(AgentCondition.WORKING, server().find(READY.withFault(Optional.of(AgentCondition.STUCK)), stuck));
    }

    @Test
    void reportsAFaultOfTheRaftLogOnlyWhileThereIsALeader() {
        Optional<AgentCondition> behind = Optional.of(AgentCondition.LOG_BEHIND);
        assertEquals(AgentCondition.LOG_BEHIND, server().find(READY.withFault(behind), STARTING));

        agent.configuration = List.of(agent.asVoter(), voterAt("127.0.0.2:1"));
        assertEquals(AgentCondition.SURVIVING, server().find(AgentObservation.NONE.withFault(behind), STARTING));
    }

    @Test
    void takesAServerWithoutItsQuorumForASurvivor() {
        agent.configuration = List.of(agent.asVoter(), voterAt("127.0.0.2:1"));

        assertEquals(AgentCondition.SURVIVING, server().find(AgentObservation.NONE, STARTING));
    }

    @Test
    void takesRunningInstancesThatRefuseConnectionsForAnOutage() {
        agent.configuration = List.of(agent.asVoter(), voterAt("127.0.0.2:1"), voterAt("127.0.0.2:2"));
        var probe = new ConditionProbe(
                AgentRole.SERVER, agent.open(), Optional::empty, certificates, () -> List.of("127.0.0.2"));

        assertEquals(AgentCondition.SURVIVING, probe.find(AgentObservation.NONE, STARTING));
    }

    @Test
    void takesABlankServerForNoSurvivor() {
        agent.configuration = List.of();

        assertEquals(AgentCondition.WAITING, server().find(AgentObservation.NONE, STARTING));
    }

    @Test
    void takesAVoterWithAClosedApiForPresent() throws IOException {
        try (ServerSocket raft = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.2"))) {
            agent.configuration = List.of(agent.asVoter(), voterAt("127.0.0.2:" + raft.getLocalPort()));

            assertEquals(AgentCondition.WAITING, server().find(AgentObservation.NONE, STARTING));
        }
    }

    @Test
    void findsAServerLockedOutIfAVoterHasALeader() {
        agent.leader = "10.0.0.2:8300";
        agent.next.put(LEADER, MockServers.reply(200, "\"\""));

        assertEquals(AgentCondition.LOCKED_OUT, server().find(AgentObservation.NONE, ADMITTED));
    }

    /// The first answers are the own agent's, the later ones those from the voter's address.
    @Test
    void isNotLockedOutByAnotherDatacenterAtAVotersAddress() {
        agent.leader = "10.0.0.2:8300";
        agent.next.put(LEADER, MockServers.reply(200, "\"\""));
        agent.next.put(DATACENTERS, MockServers.reply(200, "[\"dc1\", \"dc2\"]"));
        agent.keys.put(DATACENTERS, "[\"dc2\", \"dc1\"]");

        assertEquals(AgentCondition.SURVIVING, server().find(AgentObservation.NONE, ADMITTED));
    }

    @ParameterizedTest
    @CsvSource({"500, LOCKED_OUT", "429, WAITING"})
    void tellsALeaderOutOfReachFromABusyOne(int status, AgentCondition expected) {
        agent.leader = "10.0.0.2:8300";
        agent.next.put(LEADER_READ, MockServers.reply(status, "no"));

        assertEquals(expected, server().find(AgentObservation.NONE, ADMITTED));
    }

    @ParameterizedTest
    @CsvSource({"CLIENT, " + LEADER, "SERVER, " + LEADER_READ})
    void findsNoAgentLockedOutWhoseRequestOutlastsTheRpcClientTimeout(AgentRole role, String request) {
        agent.leader = "10.0.0.2:8300";
        agent.members = List.of(new Member("s", "10.0.0.2", 8301, Member.Status.ALIVE, Map.of("role", "consul")));
        agent.next.put(request, MockServers.reply(500, "rpc error making call: i/o deadline reached"));

        assertEquals(
                AgentCondition.WAITING,
                new ConditionProbe(role, agent.open(), Optional::empty, certificates, List::of)
                        .find(AgentObservation.NONE, ADMITTED));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # alive, failed, their tag expect, the answer to the client
            3, 0, 3,  500, LOCKED_OUT
            3, 0, 3,  200, WAITING
            3, 0, 3,  429, WAITING
            2, 1, 3,  500, WAITING
            0, 3, 3,  500, NO_SERVER
            3, 2, 3,  500, LOCKED_OUT
            3, 3, 3,  500, SERVERS_REPLACED
            3, 3, 3,  200, WAITING
            3, 0, '', 500, LOCKED_OUT
            2, 3, '', 500, WAITING
            3, 3, '', 500, WAITING
            0, 0, '', 500, WAITING
            """)
    void findsAClientLockedOutOnlyIfAllServersLiveAndRefuseIt(
            int alive, int failed, String expect, int status, AgentCondition expected) {
        Map<String, String> tags = Map.of("role", "consul", "expect", expect);
        agent.members = IntStream.range(0, alive + failed)
                .mapToObj(i -> new Member(
                        "s" + i, "10.0.0.1", 8301, i < alive ? Member.Status.ALIVE : Member.Status.FAILED, tags))
                .toList();
        agent.next.put(LEADER, MockServers.reply(status, "\"\""));

        assertEquals(
                expected,
                new ConditionProbe(AgentRole.CLIENT, agent.open(), Optional::empty, certificates, List::of)
                        .find(AgentObservation.NONE, ADMITTED));
    }

    /// With its growing pauses between attempts, Consul sometimes takes longer than a hung agent is waited for.
    @Tag("slow")
    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @CsvSource({"CLIENT, " + LEADER, "SERVER, " + LEADER_READ})
    void waitsForARefusalThatComesAfterConsulsLastRetry(AgentRole role, String request) {
        agent.leader = "10.0.0.2:8300";
        agent.members = List.of(new Member("s", "10.0.0.2", 8301, Member.Status.ALIVE, Map.of("role", "consul")));
        var refusal = MockServers.reply(500, "rpc error making call: EOF").newBuilder();
        agent.next.put(request, refusal.headersDelay(16, TimeUnit.SECONDS).build());

        assertEquals(
                AgentCondition.LOCKED_OUT,
                new ConditionProbe(role, agent.open(), Optional::empty, certificates, List::of)
                        .find(AgentObservation.NONE, ADMITTED));
    }

    @Test
    void goesOnPassingALockedOutClientThatARestartWouldLeaveWithItsExpiredCertificate() {
        var expired = ServerCertificate.of("client.dc1.consul", Duration.ZERO);
        certificates = new CertificateExpiry(new Environment(expired.variables()), ExplicitSettings.of(List.of()));
        agent.members = List.of(new Member("s", "10.0.0.2", 8301, Member.Status.ALIVE, Map.of("role", "consul")));
        agent.next.put(LEADER, MockServers.reply(500, "rpc error making call: EOF"));

        var probe = new ConditionProbe(AgentRole.CLIENT, agent.open(), Optional::empty, certificates, List::of);
        HealthCheck health = ADMITTED.after(probe.find(AgentObservation.NONE, ADMITTED), Instant.EPOCH);

        assertTrue(health.condition().state().isLockedOut());
        assertTrue(health.passes(Instant.MAX));
    }

    @Test
    void takesAClosedPortForNoHang() {
        var probe = new ConditionProbe(
                AgentRole.SERVER, agent.open().at("127.0.0.2"), Optional::empty, certificates, List::of);

        assertEquals(AgentCondition.API_CLOSED, probe.find(AgentObservation.NONE, ADMITTED));
    }

    @Test
    void failsAClientThatStaysClosedAsEarlyAsOneThatIsLockedOut() {
        var probe = new ConditionProbe(
                AgentRole.CLIENT, agent.open().at("127.0.0.2"), Optional::empty, certificates, List::of);

        HealthCheck closed = ADMITTED.after(probe.find(AgentObservation.NONE, ADMITTED), Instant.EPOCH);

        assertTrue(closed.passes(Instant.EPOCH));
        assertFalse(closed.passes(Instant.EPOCH.plus(HealthCheck.CONFIRMATION)));
    }

    private ConditionProbe server() {
        return new ConditionProbe(AgentRole.SERVER, agent.open(), Optional::empty, certificates, List::of);
    }

    private static RaftServer voterAt(String address) {
        return new RaftServer("id-2", address, true);
    }
}
