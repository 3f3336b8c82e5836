package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.consul.RaftServer;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsFailure.Kind;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A group that answers as the test says, and a clock that only the test moves.
final class LifecycleHooksTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final RecordedLog log = new RecordedLog();
    private final List<String> sent = new ArrayList<>();
    private Instant now = Instant.EPOCH;
    private boolean waits = true;
    private boolean denied;

    /// In a cluster of three.
    private LifecycleHooks hooks(boolean voter) {
        makeVoter(voter);
        return new LifecycleHooks(
                Optional.of("in"),
                Optional.of("out"),
                3,
                agent.open(),
                (operation, hook) -> {
                    sent.add(operation + " " + hook);
                    if (denied) {
                        throw new AwsException(Kind.DENIED, "autoscaling:CompleteLifecycleAction", "denied; allow it");
                    }
                    return waits;
                },
                () -> now,
                log.log());
    }

    private void makeVoter(boolean voter) {
        agent.configuration = List.of(
                new RaftServer(agent.id, agent.raftAddress(), voter),
                new RaftServer("id-2", "10.0.0.2:8300", true),
                new RaftServer("id-3", "10.0.0.3:8300", true));
    }

    /// The regular poll, 5 s later each time.
    private void launching(LifecycleHooks hooks, int times) {
        for (int i = 0; i < times; i++) {
            hooks.poll(false, true);
            now = now.plusSeconds(5);
        }
    }

    @Test
    void keepsALaunchOpenUntilTheServerIsAVoterAndCompletesItAtOnce() {
        LifecycleHooks hooks = hooks(false);
        launching(hooks, 5);
        assertEquals(List.of("HEARTBEAT in", "HEARTBEAT in"), sent);

        makeVoter(true);
        launching(hooks, 50);

        assertEquals(List.of("HEARTBEAT in", "HEARTBEAT in", "COMPLETE in"), sent);
        assertEquals(1, log.count("launch hook in not completed yet: this server is no voter yet"));
        assertEquals(1, log.count("launch hook in completed: this server is a healthy voter of 3"));
    }

    /// A launcher that was started again on an instance in service, or before the group waits for the instance.
    @Test
    void asksForTwoMinutesWhetherTheGroupWaitsForALaunch() {
        LifecycleHooks hooks = hooks(true);
        waits = false;

        launching(hooks, 12);
        assertEquals(3, sent.size());
        launching(hooks, 1000);

        assertEquals(8, sent.size());
        assertEquals("", log.toString());
    }

    @Test
    void saysAnErrorOnceAndTriesAgain() {
        LifecycleHooks hooks = hooks(true);
        denied = true;

        launching(hooks, 12);
        assertEquals(List.of("COMPLETE in", "COMPLETE in", "COMPLETE in"), sent);
        assertEquals(1, log.count("launch hook in can't be answered, "));
        assertEquals(1, log.count(": denied; allow it"));
        denied = false;
        launching(hooks, 5);

        assertEquals(1, log.count("launch hook in completed"));
    }

    @Test
    void endsItsHeartbeatsAfterAnHour() {
        LifecycleHooks hooks = hooks(false);

        for (int i = 0; i < 1000; i++) {
            hooks.poll(true, true);
            now = now.plusSeconds(5);
        }

        assertEquals(180, sent.size());
        assertEquals(1, log.count("termination hook out gets no more heartbeats, and its default result decides"));
    }

    /// The group may wait for a load balancer first.
    @Test
    void completesTheTerminationWheneverTheGroupBeginsToWait() {
        LifecycleHooks hooks = hooks(false);
        hooks.poll(true, true);
        waits = false;

        hooks.completeTermination(() -> true, (_, work) -> work.run(), pause -> {
            now = now.plus(pause);
            if (sent.size() == 20) {
                waits = true;
            }
        });

        assertEquals("HEARTBEAT out", sent.getFirst());
        assertEquals(21, sent.size());
        assertEquals(1, log.count("termination hook out completed: this server has left the cluster"));
    }

    @Test
    void sendsOnlyHeartbeatsForAnHourForAServerThatIsStillAVoter() {
        hooks(true).completeTermination(() -> false, (_, work) -> work.run(), pause -> now = now.plus(pause));

        assertEquals(180, sent.size());
        assertEquals(List.of("HEARTBEAT out"), sent.stream().distinct().toList());
    }

    @Test
    void doesNotTryForeverToCompleteATermination() {
        denied = true;

        hooks(false).completeTermination(() -> true, (_, work) -> work.run(), pause -> now = now.plus(pause));

        assertEquals(182, sent.size());
    }
}
