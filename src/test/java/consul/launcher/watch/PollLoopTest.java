package consul.launcher.watch;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Need;
import consul.launcher.testkit.Eventually;
import consul.launcher.watch.duty.ApiFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PollLoopTest extends WithWatch {

    /// Two contacts with the leader may be 5 s apart, or a server's log is in doubt.
    @ParameterizedTest
    @CsvSource({"CLIENT, false, 5", "SERVER, true, 4"})
    void pollsLessOftenOnceTheAgentIsReady(AgentRole role, boolean quorum, long seconds) {
        agent.down = true;
        if (quorum) {
            duties.add(Duty.QUORUM);
        }
        watch(role);
        awaitPolls(3);
        assertTrue(Files.notExists(ready()));
        assertEquals(Set.of(Duration.ofSeconds(1)), Set.copyOf(pauses));

        agent.down = false;
        Eventually.until("the file", () -> Files.exists(ready()));
        awaitPolls(1);
        pauses.clear();
        awaitPolls(3);
        assertEquals(Set.of(Duration.ofSeconds(seconds)), Set.copyOf(pauses));
        assertEquals(quorum, asked("/v1/agent/self") > 3, "its log at each poll");
    }

    /// Otherwise a busy server would never see its log complete, and each recovery would state a far too large loss.
    @ParameterizedTest
    @CsvSource({"1500, 2500", "3000, 1000", "60000, 1000"})
    void comparesTheLogsEveryFourSecondsThoughEachPollIsSlow(long pollMillis, long pauseMillis) {
        duties.add(Duty.QUORUM);
        operators.whenUpdated = () -> pass(Duration.ofMillis(pollMillis));
        watch(AgentRole.SERVER);
        Eventually.until("the file", () -> Files.exists(ready()));
        awaitPolls(1);

        pauses.clear();
        awaitPolls(3);

        assertEquals(Set.of(Duration.ofMillis(pauseMillis)), Set.copyOf(pauses));
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "stack", "bug"})
    void goesOnPollingAfterAnyError(String kind) {
        duties.add(Duty.QUORUM);
        operators.whenUpdated = () -> fail(kind);
        whenTheInstanceEnds = () -> fail(kind);
        watch(AgentRole.SERVER);
        awaitPolls(3);
        agent.keys.put(LIFECYCLE, "Terminated");
        Eventually.until("the end to be told again and again", () -> ends.get() > 3);

        agent.leader = "";
        Eventually.until("the file to go", () -> Files.notExists(ready()));
        assertEquals(1, log.count("a bug in watching the agent, please report it: "), log::toString);
    }

    @Test
    void answersTheTerminationHookThoughAnotherStepKeepsFailing() {
        announceTheEndOfAServerThatMayLeave();
        duties.add(Duty.TERMINATION_HOOK);
        whenTheInstanceEnds = () -> fail("memory");

        watch(AgentRole.SERVER);
        awaitPolls(2);

        assertEquals(List.of(Need.Cause.TERMINATING), operators.causes());
    }

    @Test
    void wakesNoOperatorUntilTheAgentHasAnsweredOnce() {
        duties.add(Duty.QUORUM);
        agent.down = true;
        agent.leader = "";
        watch(AgentRole.SERVER);
        awaitPolls(1);
        pass(Duration.ofHours(1));
        awaitPolls(1);
        assertEquals(List.of(), operators.causes());

        agent.down = false;
        awaitPolls(1);

        assertEquals(List.of(Need.Cause.STARTING), operators.causes());
    }

    @Test
    void wakesAClientsOperatorOnlyWhenNoServerLives() {
        duties.addAll(Set.of(Duty.FIRST_JOIN, Duty.REJOIN));
        watch(AgentRole.CLIENT);
        awaitPolls(1);
        agent.leader = "";
        awaitPolls(1);
        pass(Duration.ofMinutes(1));
        awaitPolls(1);
        assertEquals(List.of(), operators.causes());

        agent.members = List.of(agent.as(Member.Status.FAILED));
        pass(Duration.ofSeconds(2));
        awaitPolls(1);

        assertEquals(List.of(Need.Cause.NO_LEADER), operators.causes());
    }

    @Test
    void hasNoNewNeedOnAnIdleServer() {
        duties.add(Duty.QUORUM);
        watch(AgentRole.SERVER);
        awaitPolls(1);

        pass(Duration.ofHours(1));
        awaitPolls(2);

        assertEquals(List.of(Need.Cause.SERVERS_CHANGED), operators.causes());
    }

    @Test
    void callsForSnapshotsOnlyOnTheLeader() {
        duties.add(Duty.SNAPSHOT);
        watch(AgentRole.SERVER);
        awaitPolls(1);
        assertEquals(List.of(), operators.causes());

        agent.leader = agent.raftAddress();
        awaitPolls(1);

        assertEquals(List.of(Need.Cause.LEADING), operators.causes());
    }

    @Test
    void forgetsItsLastRoundOnceAnotherServerLeads() throws IOException {
        var files = new LauncherFiles(directory);
        files.write(LauncherFiles.SNAPSHOT_REPORT, "soon\nthe store is full\n");
        features = Set.of(ApiFeature.SNAPSHOTS);
        duties.add(Duty.SNAPSHOT);

        watch(AgentRole.SERVER);
        awaitPolls(2);

        assertFalse(Files.exists(files.path(LauncherFiles.SNAPSHOT_REPORT)));
    }

    @Test
    void keepsTheSnapshotServiceUntilTheLeaderHasIt() {
        String removal = "/v1/agent/service/deregister/consul-snapshot";
        agent.keys.put("/v1/agent/services", "{\"consul-snapshot\": {\"ID\": \"consul-snapshot\"}}");
        agent.keys.put("/v1/catalog/service/consul-snapshot", "[{\"Address\": \"10.0.0.1\"}]");
        features = Set.of(ApiFeature.SNAPSHOTS);
        duties.add(Duty.SNAPSHOT);
        watch(AgentRole.SERVER);
        awaitPolls(2);
        assertEquals(0, asked(removal));

        agent.keys.put("/v1/catalog/service/consul-snapshot", "[{\"Address\": \"10.0.0.2\"}]");

        Eventually.until("the removal", () -> asked(removal) > 0);
    }

    @Test
    void keepsTheSnapshotServiceOfALeaderThatFailsToSayThatItLeads() {
        agent.keys.put("/v1/agent/services", "{\"consul-snapshot\": {\"ID\": \"consul-snapshot\"}}");
        agent.keys.put("/v1/catalog/service/consul-snapshot", "[{\"Address\": \"10.0.0.1\"}]");
        agent.leader = agent.raftAddress();
        agent.state = "Leader";
        agent.next.put("/v1/agent/self", reply(503, "try again"));

        new SnapshotServicePoll(agent.open(), () -> now).pollWithoutDuty(now);

        assertEquals(0, asked("/v1/agent/service/deregister/consul-snapshot"));
    }

    @Test
    void removesTheSnapshotServiceFromAFollowerOnceAndThenAsksNothingMore() {
        agent.keys.put("/v1/agent/services", "{}");
        features = Set.of(ApiFeature.SNAPSHOTS);
        duties.add(Duty.SNAPSHOT);
        watch(AgentRole.SERVER);
        awaitPolls(2);
        assertEquals(1, asked("/v1/agent/services"));

        agent.asked.clear();
        awaitPolls(2);

        assertEquals(Set.of(LEADER, LEADER_READ, SPOT, LIFECYCLE), agent.askedOnce());
    }
}
