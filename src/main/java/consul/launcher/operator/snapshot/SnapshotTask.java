package consul.launcher.operator.snapshot;

import consul.launcher.config.Log;
import consul.launcher.config.ResourceLimits;
import consul.launcher.config.Settings;
import consul.launcher.consul.ConsulClient;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.operator.cluster.Observer;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import consul.launcher.protocol.Next;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// The leader's duty for snapshots. Each step is one [SnapshotRound], whose outcome is logged and saved.
public final class SnapshotTask implements Task {

    private final Settings settings;
    private final ConsulClient agent;
    private final Observer observer;
    private final RecoveryFiles files;
    private final Log log;
    private final InstantSource clock = InstantSource.system();

    /// Opened once, since a store in S3 holds connections and credentials.
    private @Nullable SnapshotStore store;

    public SnapshotTask(Settings settings, ConsulClient agent, Observer observer, RecoveryFiles files, Log log) {
        this.settings = settings;
        this.agent = agent;
        this.observer = observer;
        this.files = files;
        this.log = log;
    }

    @Override
    public Next run(Step step) {
        SnapshotReport report = runRound();
        save(report);
        if (report.trouble().isEmpty()) {
            step.forgetLogged();
        } else {
            step.warn(report.trouble(), report.trouble());
        }
        if (report.next().isEmpty()) {
            return new Next.Retry();
        }
        return new Next.After(Duration.between(clock.instant(), report.next().get()));
    }

    /// Runs one round without a launcher, and returns whether its outcome could be saved.
    public boolean runOnce() {
        return save(runRound());
    }

    private SnapshotReport runRound() {
        try {
            ScratchDirectory.deleteAbandoned(settings.environment());
            if (store == null) {
                store = SnapshotStore.open(settings);
            }
            return new SnapshotRound(settings, agent, observer, store, files, clock, log).run();
        } catch (IOException e) {
            return SnapshotReport.failed(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return SnapshotReport.failed("the restore was interrupted");
        } catch (RuntimeException | Error e) {
            return SnapshotReport.failed(ResourceLimits.explain(e, "a bug in taking a snapshot"));
        }
    }

    private boolean save(SnapshotReport report) {
        try {
            report.write(files);
            return true;
        } catch (IOException e) {
            log.error("the outcome of a snapshot can't be saved: " + e.getMessage());
            return false;
        }
    }
}
