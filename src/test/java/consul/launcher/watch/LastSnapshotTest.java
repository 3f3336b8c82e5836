package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Need;
import consul.launcher.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The operator here never finishes a snapshot, and each call of it takes ten seconds.
final class LastSnapshotTest extends WithWatch {

    private static final String TAKING = "taking a last snapshot";
    private static final String TOO_LATE = "the last snapshot isn't stored";

    @BeforeEach
    void leadAlone() {
        duties.add(Duty.SNAPSHOT);
        agent.state = "Leader";
        agent.configuration = List.of(agent.asVoter());
        operators.whenUpdated = () -> pass(Duration.ofSeconds(10));
    }

    @Test
    void letsTheOnlyVoterLeaveAndStopOnlyAfterItsSnapshotOrTheLimit() {
        agent.keys.put(LIFECYCLE, "Terminated");
        AgentWatch watch = watch(AgentRole.SERVER);

        awaitNotice();
        log.assertHas(TOO_LATE);
        awaitPolls(3);
        assertEquals(1, log.count(TAKING));

        watch.beforeStopSignal();
        assertEquals(2, log.count(TOO_LATE));
        assertEquals(List.of(Need.Cause.TERMINATING, Need.Cause.TERMINATING), operators.causes());
    }

    @Test
    void takesOneAtAStopThatComesBeforeThePollThatShowsTheNotice() {
        maxPolls = 2;
        AgentWatch watch = watch(AgentRole.SERVER);
        Eventually.until("the polls", () -> pauses.size() == maxPolls);
        agent.keys.put(LIFECYCLE, "Terminated");

        watch.beforeStopSignal();

        assertTrue(log.has(TAKING));
    }

    @Test
    void takesNoneAtTheStopOfAServerWhoseInstanceStays() {
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitPolls(2);

        watch.beforeStopSignal();

        assertFalse(log.has(TAKING));
    }

    @Test
    void takesOneAtTheStopOfASingleServerThatFailsToSayWhetherItLeads() {
        expectedServers = 1;
        maxPolls = 2;
        AgentWatch watch = watch(AgentRole.SERVER);
        Eventually.until("the polls", () -> pauses.size() == maxPolls);
        agent.keys.put(LIFECYCLE, "Terminated");
        agent.failing.add("/v1/agent/self");

        watch.beforeStopSignal();

        log.assertHas(TAKING);
    }

    @Test
    void takesNoneWhileOtherVotersHaveTheData() {
        announceTheEndOfAServerThatMayLeave();
        watch(AgentRole.SERVER);

        awaitNotice();

        assertFalse(log.has(TAKING));
    }
}
