package consul.launcher.operator.schedule;

import static consul.launcher.common.protocol.Prerequisite.SNAPSHOT_ROUND;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.SnapshotService;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.log.Log;
import consul.launcher.common.log.ResourceLimits;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.time.Durations;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.schedule.SnapshotRound.Occasion;
import consul.launcher.operator.snapshot.ScratchDirectory;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The leader's duty for snapshots. Each step is one [SnapshotRound], whose outcome is logged and saved.
public final class SnapshotTask implements Task {

    /// The note of how many rounds have failed to save since the last one without trouble.
    private static final String FAILED_SAVES = "failedSaves";

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
    private static final Duration LONGEST_RETRY_PAUSE = Duration.ofMinutes(1);

    /// How often a save that keeps failing is tried in the end.
    private static final int SAVES_PER_INTERVAL = 4;

    /// @param hasFailed false if only the snapshot's age can't be shown, although the report then has a trouble
    private record Outcome(SnapshotReport report, boolean hasFailed, boolean isFailedSave) {}

    private final Settings settings;
    private final ConsulClient agent;
    private final ClusterObserver observer;
    private final LauncherFiles files;
    private final Log log;
    private final InstantSource clock = InstantSource.system();

    /// Opened once, since a store in S3 holds connections and credentials.
    private @Nullable SnapshotStore store;

    public SnapshotTask(Settings settings, ConsulClient agent, ClusterObserver observer, LauncherFiles files, Log log) {
        this.settings = settings;
        this.agent = agent;
        this.observer = observer;
        this.files = files;
        this.log = log;
    }

    @Override
    public Next run(Step step) {
        return step.need().cause() == Need.Cause.TERMINATING ? takeLast(step) : followSchedule(step);
    }

    private Next takeLast(Step step) {
        Outcome outcome = runRound(Occasion.TERMINATION);
        publish(outcome.report(), step);
        return outcome.hasFailed() ? new Next.Retry() : new Next.Done();
    }

    private Next followSchedule(Step step) {
        Outcome outcome = runRound(Occasion.SCHEDULE);
        SnapshotReport report = outcome.report();
        publish(report, step);
        step.observe(outcome.hasFailed() ? SNAPSHOT_ROUND.fails(report.trouble()) : SNAPSHOT_ROUND.holds(""));

        if (outcome.isFailedSave()) {
            return afterFailedSave(step);
        }
        if (report.next().isEmpty()) {
            return new Next.Retry();
        }
        return new Next.After(Duration.between(clock.instant(), report.next().get()));
    }

    private void publish(SnapshotReport report, Step step) {
        save(report);
        if (report.trouble().isEmpty()) {
            step.forgetLogged();
            step.remember(FAILED_SAVES, 0);
        } else {
            step.warn(report.trouble(), report.trouble());
        }
    }

    /// Each attempt costs the leader a snapshot, so the pauses grow beyond those of a [Next.Retry].
    private Next afterFailedSave(Step step) {
        int failures = step.recall(FAILED_SAVES, Integer.class).orElse(0);
        step.remember(FAILED_SAVES, failures + 1);
        Duration share = settings.snapshot().interval().dividedBy(SAVES_PER_INTERVAL);
        Duration longest = Collections.max(List.of(share, LONGEST_RETRY_PAUSE));
        return new Next.After(Durations.backoff(FIRST_PAUSE, longest, failures));
    }

    private Outcome runRound(Occasion occasion) {
        try {
            ScratchDirectory.deleteAbandoned(settings.environment());
            if (store == null) {
                store = SnapshotStore.open(settings);
            }
            SnapshotReport report =
                    new SnapshotRound(settings, agent, observer, store, files, clock, log).run(occasion);
            return new Outcome(report, false, false);
        } catch (IOException e) {
            return new Outcome(
                    showFailure(String.valueOf(e.getMessage())), true, e instanceof SnapshotRound.FailedSave);
        } catch (RuntimeException | Error e) {
            return new Outcome(showFailure(ResourceLimits.explain(e, "taking a snapshot")), true, false);
        }
    }

    /// Shows the failure in the output of the service's check, without delaying when the check turns critical.
    private SnapshotReport showFailure(String trouble) {
        var _ = new SnapshotService(agent, clock).showFailure(trouble);
        return SnapshotReport.failed(trouble);
    }

    private void save(SnapshotReport report) {
        try {
            report.write(files);
        } catch (IOException e) {
            log.error("the outcome of a snapshot can't be saved: " + e.getMessage());
        }
    }
}
