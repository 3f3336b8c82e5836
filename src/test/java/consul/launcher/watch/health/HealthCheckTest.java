package consul.launcher.watch.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HealthCheckTest {

    private Instant now = Instant.EPOCH;
    private HealthCheck health = HealthCheck.starting(now);

    @ParameterizedTest
    @CsvSource({
        "WORKING,      true,  true",
        "VOTE_UNKNOWN, false, true",
        "SURVIVING,    false, true",
        "AWAITS_RESTORE, false, true",
        "NOT_VOTING,   false, false",
        "WAITING,      false, false",
        "LOCKED_OUT,   false, false",
        "API_CLOSED,   false, false",
        "HUNG,         false, false"
    })
    void admitsOnlyATaskThatWorksOrHoldsDataInAnOutage(AgentCondition condition, boolean atOnce, boolean later) {
        assertEquals(atOnce, passes(condition, Duration.ZERO));
        assertEquals(later, passes(condition, Duration.ofHours(1)));
    }

    @ParameterizedTest
    @CsvSource({
        "WAITING,    true,  true",
        "SURVIVING,  true,  true",
        "AWAITS_RESTORE, true, true",
        "NOT_VOTING, true,  true",
        "API_CLOSED, true,  false",
        "LOCKED_OUT, false, false",
        "HUNG,       false, false",
        "STUCK,      false, false",
        "NO_SERVER,  true,  true"
    })
    void failsAnAdmittedTaskOnlyWhereARestartCanHelp(
            AgentCondition condition, boolean afterMinutes, boolean afterHours) {
        passes(AgentCondition.WORKING, Duration.ZERO);

        assertTrue(passes(condition, Duration.ZERO));
        assertEquals(afterMinutes, passes(condition, Duration.ofMinutes(10)));
        assertEquals(afterHours, passes(condition, Duration.ofHours(2)));
        assertTrue(passes(AgentCondition.WORKING, Duration.ZERO));
    }

    /// An API that has never answered may just be at another address.
    @ParameterizedTest
    @CsvSource({"WORKING, HUNG, true", "WAITING, HUNG, false", "WORKING, LOCKED_OUT, false"})
    void takesForHungOnlyAnAgentThatHasWorkedAndStaysSilent(AgentCondition before, AgentCondition then, boolean hangs) {
        passes(before, Duration.ZERO);
        passes(then, Duration.ofMinutes(1));
        assertFalse(health.hangs(now));

        passes(then, HealthCheck.CONFIRMATION);
        assertEquals(hangs, health.hangs(now));
    }

    @Test
    void keepsABusyServerThatAnswersAReadNowAndThen() {
        for (int stall = 0; stall < 5; stall++) {
            passes(AgentCondition.WORKING, Duration.ofSeconds(5));
            passes(AgentCondition.STUCK, Duration.ofSeconds(5));
            assertTrue(passes(AgentCondition.STUCK, Duration.ofSeconds(110)));
        }
    }

    @Test
    void takesNoElectionForAnOutage() {
        for (int election = 0; election < 5; election++) {
            assertFalse(passes(AgentCondition.SURVIVING, Duration.ofSeconds(5)));
            assertFalse(passes(AgentCondition.SURVIVING, Duration.ofSeconds(20)));
            assertFalse(passes(AgentCondition.LOCKED_OUT, Duration.ofSeconds(5)));
        }
    }

    private boolean passes(AgentCondition seen, Duration later) {
        now = now.plus(later);
        health = health.after(seen, now);
        return health.passes(now);
    }
}
