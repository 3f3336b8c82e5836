package consul.launcher.cli;

import consul.launcher.config.Log;
import consul.launcher.config.ResourceLimits;
import consul.launcher.config.Settings;
import consul.launcher.consul.ConsulClient;
import consul.launcher.launch.LauncherContext;
import consul.launcher.launch.SnapshotProcess;
import consul.launcher.metadata.Identity;
import consul.launcher.metadata.IdentityField;
import consul.launcher.metadata.IdentityLookup;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Client;
import consul.launcher.operator.recovery.RecoveryFiles;
import consul.launcher.operator.snapshot.SnapshotRound;
import consul.launcher.operator.snapshot.SnapshotRound.Report;
import consul.launcher.operator.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// `snapshot scheduled`: one round of the schedule, in the process that [SnapshotProcess] starts for it. Its outcome is
/// in the report, whatever it is.
final class ScheduledSnapshots implements SnapshotRound.Surroundings {

    private final LauncherContext context;
    private final Settings settings;
    private final ConsulClient agent;
    private final RecoveryFiles files;
    private final Log log;
    private final Ec2Client ec2;
    private @Nullable Identity identity;

    ScheduledSnapshots(LauncherContext context, ConsulClient agent) {
        this.context = context;
        this.settings = context.settings();
        this.agent = agent;
        this.files = new RecoveryFiles(settings.container().dataDirectory().value());
        this.log = context.log();
        this.ec2 = new Ec2Client(settings, this::identity, problem -> log.warn(problem.line()));
    }

    /// @param directory for snapshots on their way
    int run(SnapshotStore store, Path directory) {
        Report report;
        try {
            report = new SnapshotRound(settings.snapshot(), agent, store, this, directory, context.clock(), log).run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 1;
        } catch (IOException e) {
            report = new Report(Optional.empty(), String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            report = new Report(Optional.empty(), ResourceLimits.explain(e, "a bug in taking a snapshot"));
        }
        try {
            files.write(
                    SnapshotProcess.REPORT,
                    report.next().map(Object::toString).orElse(SnapshotProcess.SOON) + "\n" + report.trouble() + "\n");
            return 0;
        } catch (IOException e) {
            log.error("what came of a snapshot can't be kept: " + e.getMessage());
            return 1;
        }
    }

    @Override
    public String instanceId() {
        return identity().instanceId().orElse("");
    }

    @Override
    public Optional<DescribeInstancesResult> tagged() {
        return settings.agent().tag().map(_ -> ec2.tagged(Ec2Client.TIMEOUT));
    }

    @Override
    public DescribeInstancesResult instances(Collection<String> ids) {
        return ec2.byIds(ids, Ec2Client.TIMEOUT);
    }

    @Override
    public void audit(String text) throws IOException {
        files.appendAudit(context.clock().instant() + " " + instanceId() + " " + text + "\n");
    }

    private Identity identity() {
        Identity known = identity;
        if (known == null) {
            var wanted = EnumSet.of(IdentityField.NODE_NAME, IdentityField.REGION, IdentityField.NODE_META);
            known = context.metadata().find(settings.metadata(), wanted) instanceof IdentityLookup.Found(Identity found)
                    ? found
                    : Identity.unknown();
            identity = known;
        }
        return known;
    }
}
