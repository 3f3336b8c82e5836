package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.StateClient;
import consul.launcher.operator.snapshot.SnapshotRound.Report;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class SnapshotScheduleTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final ConsulClient client = agent.open();
    private final RecordedLog log = new RecordedLog();
    private final List<Round> started = new ArrayList<>();
    private Report report = new Report(Optional.empty(), "");
    private boolean undecided;
    private Instant now = Instant.parse("2026-12-17T12:00:00Z");

    /// A process that ends when the test says so.
    private static final class Round extends Process {

        private boolean alive = true;
        private int exitCode;

        void end(int code) {
            exitCode = code;
            alive = false;
        }

        @Override
        public boolean isAlive() {
            return alive;
        }

        @Override
        public int exitValue() {
            return exitCode;
        }

        @Override
        public int waitFor() {
            return exitCode;
        }

        @Override
        public void destroy() {
            end(143);
        }

        @Override
        public OutputStream getOutputStream() {
            return OutputStream.nullOutputStream();
        }

        @Override
        public InputStream getInputStream() {
            return InputStream.nullInputStream();
        }

        @Override
        public InputStream getErrorStream() {
            return InputStream.nullInputStream();
        }
    }

    private SnapshotSchedule schedule() {
        var rounds = new SnapshotSchedule.Rounds() {
            @Override
            public Process start(ConsulClient consul) {
                started.add(new Round());
                return started.getLast();
            }

            @Override
            public Report report() {
                return report;
            }

            @Override
            public boolean isUndecided() {
                return undecided;
            }

            @Override
            public void settled() {
                undecided = false;
            }
        };
        return new SnapshotSchedule(rounds, client, () -> now, log.log());
    }

    private boolean poll(SnapshotSchedule schedule, String leader) {
        agent.leader = leader;
        return schedule.poll(client.status());
    }

    /// The leader's next poll after the round has ended.
    private void end(SnapshotSchedule schedule, int exitCode) {
        started.getLast().end(exitCode);
        poll(schedule, agent.raftAddress());
    }

    @Test
    void startsARoundOnTheLeaderWhenItIsDue() {
        SnapshotSchedule schedule = schedule();
        poll(schedule, "10.0.0.9:8300");
        assertEquals(0, started.size());

        poll(schedule, agent.raftAddress());
        poll(schedule, agent.raftAddress());
        assertEquals(1, started.size());

        report = new Report(Optional.of(now.plusSeconds(3600)), "");
        end(schedule, 0);
        now = now.plusSeconds(3599);
        poll(schedule, agent.raftAddress());
        assertEquals(1, started.size());
        now = now.plusSeconds(1);
        poll(schedule, agent.raftAddress());
        assertEquals(2, started.size());
    }

    @Test
    void triesAgainEverLessOftenAndSaysTheSameTroubleOnce() {
        SnapshotSchedule schedule = schedule();
        poll(schedule, agent.raftAddress());
        report = new Report(Optional.empty(), "the bucket is gone");
        List<Integer> pauses = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            int rounds = started.size();
            end(schedule, 0);
            Instant ended = now;
            while (started.size() == rounds) {
                now = now.plusSeconds(1);
                poll(schedule, agent.raftAddress());
            }
            pauses.add((int) Duration.between(ended, now).toSeconds());
        }

        assertEquals(List.of(5, 10, 20, 40, 60, 60), pauses);
        assertEquals(1, log.count("the bucket is gone"));
    }

    @Test
    void tellsThatARoundDied() {
        SnapshotSchedule schedule = schedule();
        poll(schedule, agent.raftAddress());

        end(schedule, 137);

        log.assertHas("ended with exit code 137");
    }

    @Test
    void takesTheServiceAwayOnceWhereThisServerIsntTheLeader() {
        SnapshotSchedule schedule = schedule();
        poll(schedule, "10.0.0.9:8300");
        poll(schedule, "10.0.0.9:8300");

        assertEquals(1, agent.asked("/v1/agent/service/consul-snapshot"));
    }

    @Test
    void isntReadyBeforeANewClusterIsSettled() {
        undecided = true;
        SnapshotSchedule schedule = schedule();
        agent.keys.put(StateClient.BLANK_ID, "new");
        assertFalse(poll(schedule, "10.0.0.9:8300"));
        now = now.plusSeconds(600);
        assertFalse(poll(schedule, "10.0.0.9:8300"));

        agent.keys.put(StateClient.CLUSTER_ID, "lost");

        assertTrue(poll(schedule, "10.0.0.9:8300"));
        assertFalse(undecided);
    }

    @Test
    void isReadyAfterHalfAMinuteWhereTheLeadersLauncherTakesNoSnapshots() {
        undecided = true;
        SnapshotSchedule schedule = schedule();
        assertFalse(poll(schedule, "10.0.0.9:8300"));
        now = now.plusSeconds(31);

        assertTrue(poll(schedule, "10.0.0.9:8300"));
    }

    @Test
    void asksNothingMoreWhileAllIsWell() {
        SnapshotSchedule schedule = schedule();
        poll(schedule, "10.0.0.9:8300");
        agent.asked.clear();

        poll(schedule, "10.0.0.9:8300");

        assertEquals(List.of("/v1/status/leader"), agent.asked);
    }

    @Test
    void endsARoundThatStillRuns() {
        SnapshotSchedule schedule = schedule();
        poll(schedule, agent.raftAddress());

        schedule.stop();

        assertFalse(started.getLast().isAlive());
    }
}
