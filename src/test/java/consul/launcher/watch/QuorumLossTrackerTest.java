package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.time.Timed;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.watch.dispatch.ServerSearch;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.HealthCheck;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QuorumLossTrackerTest {

    private static final List<String> ALL = List.of("10.0.0.1", "10.0.0.2", "10.0.0.3");

    @TempDir
    private Path data;

    private List<String> listed = ALL;
    private boolean ec2Fails;
    private Instant now = Instant.EPOCH;

    @Test
    void tellsTheNextTaskOfAnOutageUntilTheServerWorksAgain() {
        newTask().record(health(true, AgentCondition.SURVIVING));
        assertEquals(List.of(), newTask().runningHosts());

        newTask().record(health(true, AgentCondition.WORKING));
        assertEquals(ALL, newTask().runningHosts());
    }

    @Test
    void takesNoWordOfATaskThatNeverPassed() {
        newTask().record(health(false, AgentCondition.SURVIVING));

        assertEquals(ALL, newTask().runningHosts());
    }

    @Test
    void followsEc2AfterAPauseAndKeepsItsAnswerThroughAFailedSearch() {
        QuorumLossTracker task = newTask();
        assertEquals(ALL, task.runningHosts());

        ec2Fails = true;
        now = now.plusSeconds(30);
        assertEquals(ALL, task.runningHosts());

        ec2Fails = false;
        listed = List.of("10.0.0.1");
        assertEquals(ALL, task.runningHosts());
        now = now.plusSeconds(30);
        assertEquals(listed, task.runningHosts());
    }

    private QuorumLossTracker newTask() {
        return new QuorumLossTracker(
                new LauncherFiles(data),
                () -> ec2Fails
                        ? new ServerSearch.Unanswered(List.of())
                        : new ServerSearch.Found(List.of(), listed, List.of()),
                () -> now,
                new RecordedLog().log());
    }

    private HealthCheck health(boolean admitted, AgentCondition condition) {
        return new HealthCheck(admitted, new Timed<>(condition, now));
    }
}
