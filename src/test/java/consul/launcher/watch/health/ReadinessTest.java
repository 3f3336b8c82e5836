package consul.launcher.watch.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.AutopilotServer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ReadinessTest {

    private static final AgentObservation WITH_LEADER = AgentObservation.of(new ApiAnswer.Ok<>("10.0.0.1:8300"));
    private static final AgentObservation READY = WITH_LEADER.withLeaderRead(new ApiAnswer.Ok<>("[]"));

    @Test
    void anAgentIsReadyIfItsLeaderAnswersEvenWithARefusalByAcls() {
        assertTrue(Readiness.isReady(READY));
        assertTrue(Readiness.isReady(WITH_LEADER.withLeaderRead(new ApiAnswer.Denied<>("service"))));
    }

    @Test
    void eachObstacleAloneRulesReadinessOut() {
        assertProblem("another agent answers", READY.withAnotherAgent(true));
        assertProblem("log is behind", READY.withFault(Optional.of(AgentCondition.LOG_BEHIND)));
        assertProblem("knows no leader", AgentObservation.of(new ApiAnswer.Ok<>("")));
        assertProblem("not asked yet", AgentObservation.NONE);
    }

    @Test
    void aLeaderThatIsOnlyNamedIsNotEnough() {
        assertProblem("hasn't been asked yet", WITH_LEADER);
        assertProblem("can't reach it", WITH_LEADER.withLeaderRead(new ApiAnswer.Unreachable<>("timeout", true)));
        assertEquals(Optional.empty(), Readiness.obstacle(WITH_LEADER));
    }

    @Test
    void aServerCountsAsAVoterOnlyIfAutopilotListsItAsAHealthyOne() {
        List<AutopilotServer> servers = List.of(
                new AutopilotServer("healthy", "", "", "alive", false, /* voter= */ true, /* healthy= */ true, 0),
                new AutopilotServer("joining", "", "", "alive", false, /* voter= */ false, /* healthy= */ true, 0),
                new AutopilotServer("behind", "", "", "alive", false, /* voter= */ true, /* healthy= */ false, 0));

        assertEquals(Optional.empty(), Readiness.problemInAutopilot("healthy", servers));
        assertTrue(Readiness.problemInAutopilot("joining", servers).isPresent());
        assertTrue(Readiness.problemInAutopilot("behind", servers).isPresent());
        assertTrue(Readiness.problemInAutopilot("unlisted", servers).isPresent());
        assertTrue(Readiness.problemInAutopilot("healthy", List.of()).isPresent());
    }

    private static void assertProblem(String part, AgentObservation seen) {
        String problem = Readiness.problem(seen).orElse("ready");
        assertTrue(problem.contains(part), problem);
    }
}
