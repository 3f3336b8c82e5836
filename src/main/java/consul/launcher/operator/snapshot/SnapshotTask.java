package consul.launcher.operator.snapshot;

import consul.launcher.config.Log;
import consul.launcher.config.ResourceLimits;
import consul.launcher.config.Settings;
import consul.launcher.consul.ConsulClient;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.cluster.Observer;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import consul.launcher.protocol.Next;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Optional;

/// The leader's work on snapshots: restores a lost cluster, and takes a snapshot when one is due.
public record SnapshotTask(Settings settings, ConsulClient agent, Observer observer, RecoveryFiles files, Log log)
        implements Task, SnapshotRound.Surroundings {

    @Override
    public Next run(Step step) {
        SnapshotReport report = runOnce();
        if (report.trouble().isEmpty()) {
            step.forgetLogged();
        } else {
            step.warn(report.trouble(), report.trouble());
        }
        if (report.next().isEmpty()) {
            return new Next.Retry();
        }
        return new Next.After(Duration.between(Instant.now(), report.next().get()));
    }

    public SnapshotReport runOnce() {
        SnapshotReport report;
        try {
            Path directory = Path.of(settings.environment().get("TMPDIR").orElse("/tmp"));
            report = new SnapshotRound(
                            settings.snapshot(),
                            agent,
                            SnapshotStore.open(settings),
                            this,
                            directory,
                            InstantSource.system(),
                            log)
                    .run();
        } catch (IOException | InterruptedException e) {
            report = new SnapshotReport(Optional.empty(), String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            report = new SnapshotReport(Optional.empty(), ResourceLimits.explain(e, "a bug in taking a snapshot"));
        }
        try {
            report.write(files);
        } catch (IOException e) {
            log.error("the outcome of a snapshot can't be saved: " + e.getMessage());
        }
        return report;
    }

    @Override
    public String instanceId() {
        return observer.instanceId();
    }

    @Override
    public Optional<DescribeInstancesResult> tagged() {
        return settings.agent().tag().map(_ -> observer.lookAtInstances());
    }

    @Override
    public DescribeInstancesResult instances(Collection<String> ids) {
        return observer.ec2().byIds(ids, Observer.Limits.USUAL.ec2());
    }

    @Override
    public void audit(String text) throws IOException {
        files.appendAudit(Instant.now() + " " + instanceId() + " " + text + "\n");
    }
}
