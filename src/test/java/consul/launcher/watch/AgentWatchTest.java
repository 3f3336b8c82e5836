package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.host.process.SupervisorListener.Way;
import consul.launcher.testkit.Eventually;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AgentWatchTest extends WithWatch {

    @ParameterizedTest
    @EnumSource(AgentRole.class)
    void leavesAStopToConsulWhereTheInstanceStays(AgentRole role) {
        watch(role).decide(ways::add);

        assertWays(Way.SIGNAL);
    }

    @ParameterizedTest
    @CsvSource({
        "SERVER, server=true, TERM, SIGNAL",
        "SERVER, leave_on_terminate=false, TERM, SIGNAL",
        "SERVER, leave_on_terminate=true, TERM, LEAVE",
        "SERVER, leave_on_terminate=true, INT, SIGNAL",
        "SERVER, skip_leave_on_interrupt=false, TERM, SIGNAL",
        "SERVER, skip_leave_on_interrupt=false, INT, LEAVE",
        "CLIENT, leave_on_terminate=true, TERM, SIGNAL"
    })
    void makesAServerLeaveOnlyInsteadOfASignalOnWhichConsulWouldLeave(
            AgentRole role, String setting, String signal, Way way) {
        stop(role, setting, signal);

        assertWays(way);
    }

    @Test
    void waitsForNoTerminationHookAfterALeaveOnAnInstanceThatStays() {
        duties.add(Duty.TERMINATION_HOOK);
        AgentWatch watch = stop(AgentRole.SERVER, "leave_on_terminate=true", "TERM");
        assertWays(Way.LEAVE);

        watch.stopped();

        assertTrue(operators.closed);
    }

    private AgentWatch stop(AgentRole role, String setting, String signal) {
        arguments = List.of("-hcl=" + setting);
        agent.configuration = List.of(agent.asVoter(), new RaftServer("id-2", "127.0.0.1:8302", true));
        agent.keys.put(PEER, "");
        AgentWatch watch = watch(role);
        awaitPolls(1);
        watch.stopRequested(signal);
        watch.decide(ways::add);
        Eventually.until("the decision", () -> !ways.isEmpty());
        return watch;
    }

    @Test
    void neverLeavesWhereThatIsSaid() {
        announceTheEndOfAServerThatMayLeave();
        AgentWatch watch = watch(AgentRole.SERVER, LeaveMode.NEVER);
        awaitNotice();
        watch.decide(ways::add);

        assertWays(Way.SIGNAL);
        assertEquals(0, asked("/v1/operator/autopilot/health"));
    }

    @ParameterizedTest
    @EnumSource(LeaveMode.class)
    void handsLeadershipOverBeforeEachStopSignal(LeaveMode setting) {
        agent.configuration = List.of(agent.asVoter(), new RaftServer("id-2", "10.0.0.2:8300", true));
        agent.state = "Leader";
        agent.leader = agent.raftAddress();
        agent.onAsked = question -> {
            if (question.endsWith("/transfer-leader")) {
                agent.leader = "10.0.0.2:8300";
            }
        };
        AgentWatch watch = watch(AgentRole.SERVER, setting);
        awaitPolls(1);

        watch.beforeStopSignal();

        log.assertHas("leadership handed over to 10.0.0.2:8300");
    }

    @ParameterizedTest
    @CsvSource({
        "SERVER, -hcl=leave_on_terminate=false, true",
        "SERVER, -hcl=leave_on_terminate=true, false",
        "SERVER, -hcl={unreadable, false",
        "CLIENT, -hcl=leave_on_terminate=false, false"
    })
    void shortensOnlyTheStopOfAServerThatIsKnownToStay(AgentRole role, String flag, boolean isShortened) {
        arguments = List.of(flag);
        AgentWatch watch = watch(role);
        Eventually.until("the agent to be ready", () -> Files.exists(ready()));
        awaitPolls(2);
        watch.stopRequested("TERM");

        assertEquals(isShortened, watch.beforeStopSignal().isPresent(), log::toString);
    }

    @Test
    void shortensTheStopOfAServerThatIsNotReady() {
        agent.leader = "";
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitPolls(1);
        watch.stopRequested("TERM");

        assertTrue(watch.beforeStopSignal().isPresent(), log::toString);
        assertEquals(0, asked("/v1/snapshot"));
    }

    @Test
    void leavesTheWholeStopTimeoutToAServerThatDoesNotAnswer() {
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitPolls(1);
        agent.close();
        watch.stopRequested("TERM");

        assertTrue(watch.beforeStopSignal().isEmpty(), log::toString);
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVER", "CLIENT"})
    void stopsTheOperatorBeforeItCanWarnOfTheStoppedAgent(AgentRole role) {
        AgentWatch watch = watch(role);
        awaitPolls(1);

        watch.beforeStopSignal();

        assertTrue(operators.stopped);
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "stack", "bug"})
    void leavesAStopToConsulThoughNothingCanBeWatched(String kind) {
        whenOpened = () -> fail(kind);
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitLog("a bug in the watch of the agent, which has ended");
        watch.decide(ways::add);
        assertWays(Way.SIGNAL);
    }

    @Test
    void leavesAStopToConsulThoughThereIsNoThreadToWatch() {
        whenAThreadStarts = () -> fail("memory");
        watch(AgentRole.SERVER).decide(ways::add);
        assertWays(Way.SIGNAL);
        log.assertHas("a bug in the watch of the agent, which has ended");
    }

    @Test
    void leavesAStopToConsulThoughThereIsNoThreadToDecide() {
        announceTheEndOfAServerThatMayLeave();
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitNotice();
        whenAThreadStarts = () -> fail("memory");
        watch.decide(ways::add);
        assertWays(Way.SIGNAL);
        log.assertHas("a bug in deciding whether to leave, please report it: ");
    }

    /// Not even a line about it can be logged.
    @ParameterizedTest
    @ValueSource(strings = {"memory", "stack", "bug"})
    void leavesAStopToConsulThoughDecidingFails(String kind) {
        announceTheEndOfAServerThatMayLeave();
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitNotice();
        whenLogging = () -> {
            if (Thread.currentThread().getName().equals("leave")) {
                fail(kind);
            }
        };
        watch.decide(ways::add);
        Eventually.until("the decision", () -> !ways.isEmpty());
        assertWays(Way.SIGNAL);
        assertEquals(0, asked("/v1/agent/leave"));
    }

    @Test
    void endsTheOperatorWithConsul() {
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitPolls(1);

        watch.stopped();

        assertTrue(operators.closed);
    }
}
