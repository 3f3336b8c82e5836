package consul.launcher.operator.hooks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.ReportLine;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.protocol.Duty;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsFailure.Kind;
import consul.launcher.operator.aws.LifecycleActions;
import consul.launcher.testkit.DutyDriver;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.TestVoters;
import consul.launcher.watch.duty.AgentState;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.duty.DutyProfiles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A group that answers as the test says, and a clock that only the test moves.
final class HookTaskTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    @TempDir
    private Path data;

    private final RecordedLog log = new RecordedLog();
    private final List<String> sent = new ArrayList<>();
    private Instant now = Instant.EPOCH;
    private boolean waits = true;
    private boolean denied;

    private DutyDriver launch() {
        return driver(Duty.LAUNCH_HOOK, "in", AgentState.Instance.IN_SERVICE);
    }

    private DutyDriver termination() {
        return driver(Duty.TERMINATION_HOOK, "out", AgentState.Instance.TERMINATING);
    }

    /// Of a voter in a cluster of three.
    private DutyDriver driver(Duty duty, String hook, AgentState.Instance instance) {
        makeVoter(true);
        agent.leader = "10.0.0.2:8300";
        ConsulClient client = agent.open();
        HookTask task =
                new HookTask(hook, 3, client, TestVoters.progress(), new LauncherFiles(data), this::send, () -> now);
        DutyProfile profile = DutyProfiles.of(AgentRole.SERVER, Set.of(duty), 3, agent.name, 0);
        DutyDriver driver = new DutyDriver(profile, task, new ConsulAgents(client, _ -> client), () -> now, log.log());
        driver.setInstance(instance);
        return driver;
    }

    private boolean send(LifecycleActions.Operation operation, String hook) throws AwsException {
        sent.add(operation + " " + hook);
        if (denied) {
            throw new AwsException(Kind.DENIED, "autoscaling:CompleteLifecycleAction", "denied; allow it");
        }
        return waits;
    }

    private void makeVoter(boolean voter) {
        agent.configuration = List.of(
                new RaftServer(agent.id, agent.raftAddress(), voter),
                new RaftServer("id-2", "10.0.0.2:8300", true),
                new RaftServer("id-3", "10.0.0.3:8300", true));
    }

    /// The regular poll, 5 s later each time.
    private void poll(DutyDriver hooks, int times) {
        for (int i = 0; i < times; i++) {
            hooks.poll(agent.leader);
            now = now.plusSeconds(5);
        }
    }

    @Test
    void keepsALaunchOpenUntilTheServerIsAVoterAndCompletesItAtOnce() {
        DutyDriver hooks = launch();
        makeVoter(false);
        poll(hooks, 5);
        assertEquals(List.of("HEARTBEAT in", "HEARTBEAT in"), sent);

        makeVoter(true);
        poll(hooks, 50);

        assertEquals(List.of("HEARTBEAT in", "HEARTBEAT in", "COMPLETE in"), sent);
        assertEquals(1, log.count("launch hook in not completed yet: this server is no voter yet"));
        assertEquals(1, log.count("launch hook in completed: this server is a healthy voter of 3"));
    }

    @Test
    void keepsALaunchOpenBesideAVoterThatStoresNothing() {
        DutyDriver hooks = launch();
        agent.lastIndexes.put("id-3", 99L);
        poll(hooks, 2);
        assertEquals(List.of("HEARTBEAT in"), sent);
        log.assertHas("i-00000003 stores none of the leader's writes");

        agent.lastIndexes.clear();
        poll(hooks, 1);

        assertEquals("COMPLETE in", sent.getLast());
    }

    /// A launcher that was started again on an instance in service, or before the group waits for the instance.
    @Test
    void asksForTwoMinutesWhetherTheGroupWaitsForALaunch() {
        DutyDriver hooks = launch();
        waits = false;

        poll(hooks, 12);
        assertEquals(3, sent.size());
        poll(hooks, 1000);

        assertEquals(8, sent.size());
        assertEquals("", log.toString());
    }

    @Test
    void asksNoAutopilotWithoutALeader() {
        DutyDriver hooks = launch();
        agent.leader = "";

        poll(hooks, 1);

        assertEquals(List.of("HEARTBEAT in"), sent);
        assertEquals(0, agent.asked("/v1/operator"));
    }

    @ParameterizedTest
    @CsvSource({"BLOCKED_RESTORE, COMPLETE in", "RESTORE, HEARTBEAT in", "EARLIER_CLUSTER, HEARTBEAT in"})
    void completesALaunchWithoutALeaderOnlyWhileARestoreIsBlocked(BootstrapReport.Cause cause, String answer) {
        DutyDriver hooks = launch();
        agent.leader = "";
        new BootstrapReport(new LauncherFiles(data)).write(new BootstrapReport.Wait(cause, new ReportLine("a line")));

        poll(hooks, 1);

        assertEquals(List.of(answer), sent);
    }

    @Test
    void saysAnErrorOnceAndTriesAgain() {
        DutyDriver hooks = launch();
        denied = true;

        poll(hooks, 12);
        assertEquals(List.of("COMPLETE in", "COMPLETE in", "COMPLETE in"), sent);
        assertEquals(1, log.count("launch hook in can't be answered, "));
        assertEquals(1, log.count(": denied; allow it"));
        denied = false;
        poll(hooks, 5);

        assertEquals(1, log.count("launch hook in completed"));
    }

    @Test
    void endsItsHeartbeatsAfterAnHour() {
        DutyDriver hooks = termination();

        poll(hooks, 1000);

        assertEquals(180, sent.size());
        assertEquals(1, log.count("termination hook out gets no more heartbeats, and its default result decides"));
    }

    /// The group may wait for a load balancer first.
    @Test
    void completesTheTerminationWheneverTheGroupBeginsToWait() {
        DutyDriver hooks = termination();
        poll(hooks, 1);
        waits = false;

        hooks.setInstance(AgentState.Instance.LEFT);
        poll(hooks, 76);
        assertEquals(20, sent.size());
        waits = true;
        poll(hooks, 100);

        assertEquals("HEARTBEAT out", sent.getFirst());
        assertEquals(21, sent.size());
        assertEquals(1, log.count("termination hook out completed: this server has left the cluster"));
    }

    @Test
    void sendsOnlyHeartbeatsForAnHourForAServerThatIsStillAVoter() {
        poll(termination(), 1000);

        assertEquals(180, sent.size());
        assertEquals(List.of("HEARTBEAT out"), sent.stream().distinct().toList());
    }

    @Test
    void doesNotTryForeverToCompleteATermination() {
        denied = true;

        DutyDriver hooks = termination();
        hooks.setInstance(AgentState.Instance.LEFT);
        poll(hooks, 1000);

        assertEquals(182, sent.size());
    }
}
