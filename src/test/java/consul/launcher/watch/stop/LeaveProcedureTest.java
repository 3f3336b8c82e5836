package consul.launcher.watch.stop;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.host.process.SupervisorListener.Way;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.TestVoters;
import consul.launcher.watch.context.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The leave of a server among three voters. The one fake agent answers for the other two as well.
final class LeaveProcedureTest {

    private static final String LEAVE = "/v1/agent/leave";
    private static final String TRANSFER = "/v1/operator/raft/transfer-leader";
    private static final String REMOVE = "/v1/operator/raft/peer?id=id-1";
    private static final String PEERS = "/v1/status/peers";
    private static final String HEALTH = "/v1/operator/autopilot/health";

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final List<Way> ways = new ArrayList<>();
    private final RecordedLog log = new RecordedLog();

    private final List<RaftServer> all = List.of(
            agent.asVoter(),
            new RaftServer("id-2", "127.0.0.1:8302", true),
            new RaftServer("id-3", "127.0.0.1:8303", true));
    private final List<RaftServer> others = all.subList(1, 3);

    private volatile Runnable whileLeaving = () -> {};

    @BeforeEach
    void form() {
        agent.leader = "127.0.0.1:8302";
        agent.configuration = all;
        agent.keys.put("/v1/operator/raft/peer", "");
        agent.onAsked = this::act;
    }

    /// Does what Consul does on a request that it doesn't refuse.
    private void act(String question) {
        if (question.endsWith(TRANSFER)) {
            agent.leader = "127.0.0.1:8303";
        } else if (question.endsWith(REMOVE) && !agent.next.containsKey(REMOVE)) {
            agent.configuration = others;
        } else if (question.endsWith(LEAVE)) {
            whileLeaving.run();
        }
    }

    private LeaveProcedure procedure(LeaveMode mode) {
        return new LeaveProcedure(
                mode,
                Duration.ofMinutes(1),
                TestVoters.progress(),
                _ -> {},
                (_, work) -> Thread.startVirtualThread(work),
                log.log());
    }

    private LeaveProcedure leave(LeaveMode mode) throws InterruptedException {
        LeaveProcedure procedure = procedure(mode);
        procedure.run(agent.open(), () -> false, ways::add);
        return procedure;
    }

    private List<String> changes() {
        return agent.asked.stream()
                .filter(question -> !question.startsWith("/"))
                .toList();
    }

    @Test
    void leavesWhereTheOthersKeepAQuorum() throws InterruptedException {
        leave(LeaveMode.AUTO);

        assertEquals(List.of(Way.LEAVE), ways);
        assertEquals(List.of("DELETE " + REMOVE, "PUT " + LEAVE), changes(), "it has no leadership to hand over");
        log.assertHas("leaving the cluster: the instance is going away, and 2 of the 2 voters left are healthy");
    }

    @ParameterizedTest
    @CsvSource({
        "true, ' leadership handed over'",
        "false, 'leadership not handed over, another leader is elected instead: '"
    })
    void handsLeadershipOverBeforeItLeaves(boolean success, String line) throws InterruptedException {
        agent.state = "Leader";
        agent.next.put(TRANSFER, reply(200, "{\"Success\": " + success + "}"));

        leave(LeaveMode.AUTO);

        assertEquals(List.of("POST " + TRANSFER, "DELETE " + REMOVE, "PUT " + LEAVE), changes());
        log.assertHas(line);
    }

    /// As for the last voter, where all servers decided to leave at the same moment.
    @Test
    void staysWhileTheLeaderDoesNotRemoveIt() throws InterruptedException {
        agent.next.put(REMOVE, reply(500, "need at least one voter in configuration"));

        leave(LeaveMode.AUTO);

        assertEquals(List.of(Way.SIGNAL), ways);
        assertEquals(List.of("DELETE " + REMOVE), changes());
    }

    @Test
    void leavesWithoutItsRemovalWhereItIsStoppedAnyway() throws InterruptedException {
        agent.next.put(REMOVE, reply(500, "leadership transfer in progress"));
        LeaveProcedure procedure = procedure(LeaveMode.AUTO);

        procedure.stopRequested();
        procedure.run(agent.open(), () -> false, ways::add);

        assertEquals(List.of(Way.LEAVE), ways);
    }

    @Test
    void leavesByGossipWithAHintWhereTheTokenMayNotRemoveIt() throws InterruptedException {
        agent.next.put(REMOVE, reply(403, "Permission denied"));

        LeaveProcedure procedure = leave(LeaveMode.AUTO);

        assertEquals(List.of(Way.LEAVE), ways);
        log.assertHas("the token needs operator = \"write\": set CONSUL_HTTP_TOKEN");
        assertFalse(procedure.hasLeft());
        agent.configuration = others;
        assertTrue(procedure.hasLeft());
    }

    @Test
    void isRemovedAgainWhereTheLeaderAddsItWhileItLeaves() throws InterruptedException {
        whileLeaving = () -> {
            agent.configuration = all;
            Eventually.until("another removal", () -> agent.configuration.equals(others));
        };

        leave(LeaveMode.AUTO);

        assertEquals(List.of("DELETE " + REMOVE, "PUT " + LEAVE, "DELETE " + REMOVE), changes());
    }

    @Test
    void passesOnALeadershipThatItGotFromAnotherStoppingServer() throws InterruptedException {
        agent.next.put(REMOVE, reply(500, "leadership transfer in progress"));
        agent.onAsked = question -> {
            act(question);
            if (question.endsWith(REMOVE)) {
                agent.state = "Leader";
            }
        };

        procedure(LeaveMode.ALWAYS).runInsteadOfSignal(agent.open(), () -> false, ways::add);

        assertEquals(List.of("DELETE " + REMOVE, "POST " + TRANSFER, "DELETE " + REMOVE, "PUT " + LEAVE), changes());
        assertEquals(List.of(Way.LEAVE), ways);
    }

    @Test
    void getsItsSignalWhereNoLeaderRemovesItInTime() throws InterruptedException {
        agent.onAsked = _ -> agent.next.put(REMOVE, reply(500, "No cluster leader"));
        var procedure = new LeaveProcedure(
                LeaveMode.ALWAYS, Duration.ofSeconds(1), TestVoters.progress(), _ -> {}, Threads.DAEMON, log.log());

        procedure.runInsteadOfSignal(agent.open(), () -> false, ways::add);

        assertEquals(List.of(Way.SIGNAL), ways);
        log.assertHas("the leader hasn't removed this server");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/agent/self", REMOVE, LEAVE})
    void getsItsSignalWhereTheTokenLacksARight(String request) throws InterruptedException {
        agent.next.put(request, reply(403, "Permission denied"));

        procedure(LeaveMode.ALWAYS).runInsteadOfSignal(agent.open(), () -> false, ways::add);

        assertEquals(Way.SIGNAL, ways.getLast());
        log.assertHas("permission denied");
    }

    @Test
    void getsItsSignalAtOnceAsTheOnlyVoter() throws InterruptedException {
        agent.configuration = List.of(agent.asVoter());
        List<Duration> pauses = new ArrayList<>();
        var procedure = new LeaveProcedure(
                LeaveMode.ALWAYS, Duration.ofMinutes(1), TestVoters.progress(), pauses::add, Threads.DAEMON, log.log());

        procedure.runInsteadOfSignal(agent.open(), () -> false, ways::add);

        assertEquals(List.of(Way.SIGNAL), ways);
        assertEquals(List.of(), pauses);
    }

    @Test
    void isRemovedThroughAnotherServerThatStillListsItAfterItsEnd() throws InterruptedException {
        LeaveProcedure procedure = leave(LeaveMode.AUTO);
        agent.configuration = all;

        assertTrue(procedure.hasLeft());
        assertEquals(others, agent.configuration);
    }

    @Test
    void goesByTheLeadersAnswerWhereNoOtherServerCanBeAsked() throws InterruptedException {
        agent.next.put(REMOVE, reply(403, "Permission denied"));
        LeaveProcedure refused = leave(LeaveMode.AUTO);
        LeaveProcedure removed = leave(LeaveMode.AUTO);
        agent.down = true;

        assertFalse(refused.hasLeft());
        assertTrue(removed.hasLeft());
    }

    @Test
    void takesNoConfirmationFromAnotherDatacenterAtAPeersAddress() throws InterruptedException {
        agent.next.put(REMOVE, reply(403, "Permission denied"));
        LeaveProcedure procedure = leave(LeaveMode.AUTO);
        agent.configuration = others;
        agent.keys.put("/v1/catalog/datacenters", "[\"dc2\", \"dc1\"]");

        assertFalse(procedure.hasLeft());
    }

    @Test
    void takesNoConfirmationFromAPeerWhoseDatacenterIsUnknown() throws InterruptedException {
        agent.next.put(REMOVE, reply(403, "Permission denied"));
        LeaveProcedure procedure = leave(LeaveMode.AUTO);
        agent.configuration = others;
        agent.failing.add("/v1/catalog/datacenters");

        assertFalse(procedure.hasLeft());
    }

    @Test
    void doesNotCountOnVotersThatOnlyAutopilotStillLists() throws InterruptedException {
        agent.next.put(HEALTH, reply(200, agent.health()));
        agent.configuration = List.of(agent.asVoter());

        leave(LeaveMode.AUTO);

        log.assertHas("not leaving the cluster: this is the only voter");
    }

    /// As a leader answers that has just been elected, in the place of one that is gone; then without a right to know.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            200 | {"Healthy": false, "Servers": null} | the servers' health is unknown: the leader's autopilot lists no
            200 | {"Healthy": false, "Servers": []}   | the servers' health is unknown: the leader's autopilot lists no
            200 | {}                                  | the servers' health is unknown: HTTP 200 not what Consul answers
            403 | Permission denied                   | the servers' health is unknown: permission denied
            """)
    void staysWhereTheHealthIsUnknownUnlessItAlwaysLeaves(int status, String health, String reason)
            throws InterruptedException {
        agent.next.put(HEALTH, reply(status, health));

        leave(LeaveMode.AUTO);
        assertEquals(List.of(Way.SIGNAL), ways);
        assertEquals(List.of(), changes());
        log.assertHas("not leaving the cluster: " + reason);

        leave(LeaveMode.ALWAYS);
        assertEquals(List.of(Way.SIGNAL, Way.LEAVE), ways);
    }

    @Test
    void staysWhereTooFewOfTheOthersAreHealthyOrThereIsNoLeader() throws InterruptedException {
        agent.unhealthy.add("id-3");
        leave(LeaveMode.AUTO);
        log.assertHas("only 1 of the 2 voters that would be left are healthy");

        agent.leader = "";
        leave(LeaveMode.AUTO);
        log.assertHas("there is no leader to take this server out");
        assertEquals(List.of(Way.SIGNAL, Way.SIGNAL), ways);
    }

    @Test
    void waitsForAVoterThatStoresNothingAndLeavesOnceItDoes() throws InterruptedException {
        agent.lastIndexes.put("id-3", 99L);

        LeaveProcedure procedure = leave(LeaveMode.AUTO);
        assertEquals(List.of(), changes());
        log.assertHas("which is no quorum; i-00000003 stores none of the leader's writes");

        agent.lastIndexes.clear();
        procedure.run(agent.open(), () -> false, ways::add);
        assertEquals(List.of(Way.SIGNAL, Way.LEAVE), ways);
    }

    @Test
    void doesNotWaitForItsOwnLog() throws InterruptedException {
        agent.lastIndexes.put(agent.id, 99L);

        leave(LeaveMode.AUTO);

        assertEquals(List.of(Way.LEAVE), ways);
        assertEquals(1, agent.asked(HEALTH));
    }

    @ParameterizedTest
    @CsvSource({"true, SIGNAL", "false, LEAVE"})
    void staysAtItsStopOnlyBesideAVoterThatConfirmsItsStall(boolean answers, Way way) throws InterruptedException {
        try (FakeAgent stalled = FakeAgent.at("3", "127.0.0.3", agent.port())) {
            agent.configuration = List.of(all.get(0), all.get(1), stalled.asVoter());
            agent.lastIndexes.put(stalled.id, 99L);
            stalled.configuration = agent.configuration;
            stalled.index = 99;
            stalled.down = !answers;
            LeaveProcedure procedure = leave(LeaveMode.AUTO);

            procedure.stopRequested();
            procedure.run(agent.open(), () -> false, ways::add);

            assertEquals(List.of(Way.SIGNAL, way), ways);
        }
    }

    @Test
    void spendsNoTimeOfItsStopOnAVoterThatTrails() throws InterruptedException {
        agent.lastIndexes.put("id-3", 99L);
        LeaveProcedure procedure = procedure(LeaveMode.AUTO);

        procedure.stopRequested();
        procedure.run(agent.open(), () -> false, ways::add);

        assertEquals(List.of(Way.LEAVE), ways);
        assertEquals(1, agent.asked(HEALTH));
    }

    @Test
    void countsAFailedVoterThatItsOwnOutdatedConfigurationLacks() throws InterruptedException {
        agent.unhealthy.add("id-3");
        agent.onAsked = question -> agent.configuration = question.equals("/v1/agent/self") ? all.subList(0, 2) : all;

        leave(LeaveMode.AUTO);

        assertEquals(List.of(), changes());
    }

    @Test
    void takesNoConfirmationFromAFollowerWhileAnotherServerStillListsIt() throws InterruptedException {
        agent.next.put(REMOVE, reply(403, "Permission denied"));
        LeaveProcedure procedure = leave(LeaveMode.AUTO);
        agent.leader = "";
        agent.next.put(PEERS, reply(200, "[\"127.0.0.1:8302\", \"127.0.0.1:8303\"]"));

        assertFalse(procedure.hasLeft());
    }

    @Test
    void takesTheLeadersConfirmationWhileAFollowerStillListsIt() throws InterruptedException {
        agent.next.put(REMOVE, reply(403, "Permission denied"));
        LeaveProcedure procedure = leave(LeaveMode.AUTO);
        agent.next.put(PEERS, reply(200, "[\"127.0.0.1:8302\", \"127.0.0.1:8303\"]"));

        assertTrue(procedure.hasLeft());
    }

    @Test
    void isRemovedIfOnlyItsOwnOutdatedConfigurationListsIt() throws InterruptedException {
        agent.onAsked = _ -> agent.next.put(REMOVE, reply(500, "id \"id-1\" was not found in the Raft configuration"));

        LeaveProcedure procedure = leave(LeaveMode.AUTO);
        agent.down = true;

        assertTrue(procedure.hasLeft());
    }

    static Stream<MockResponse> turnedAway() {
        return Stream.of(
                reply(429, "too many concurrent connections"),
                reply(503, ""),
                new MockResponse.Builder()
                        .onResponseStart(new SocketEffect.CloseSocket())
                        .build());
    }

    /// Above its limit of connections Consul answers 429 or closes them.
    @ParameterizedTest
    @MethodSource("turnedAway")
    void tellsTheAgentAgainToLeaveWhereItWasTurnedAway(MockResponse answer) throws InterruptedException {
        agent.next.put(LEAVE, answer);

        leave(LeaveMode.AUTO);

        assertEquals(2, agent.asked("PUT " + LEAVE));
        assertEquals(List.of(Way.LEAVE), ways);
    }

    @Test
    void leavesTheStopToASignalWhereTheAgentRefusesToLeave() throws InterruptedException {
        agent.next.put(LEAVE, reply(404, ""));

        leave(LeaveMode.AUTO);

        assertEquals(List.of(Way.LEAVE, Way.SIGNAL), ways);
        log.assertHas("the agent can't be told to leave: HTTP 404");
    }
}
