package consul.launcher.cli.snapshot;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.Settings;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.operator.aws.Ec2Client;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.schedule.SnapshotTask;
import consul.launcher.start.context.LauncherContext;
import java.util.EnumSet;
import java.util.Set;

/// `snapshot scheduled`: one step of the operator's snapshot duty, in the foreground. Its outcome is in
/// `launcher/snapshots`.
record ScheduledSnapshots(LauncherContext context, ConsulClient agent) {

    int run() {
        Settings settings = context.settings();
        Log log = context.log();
        Identity identity = identity();
        Ec2Client ec2 = new Ec2Client(settings, () -> identity, problem -> log.warn(problem.line()));
        ClusterObserver observer = new ClusterObserver(
                identity.instanceId().orElse(""), new ConsulAgents(agent, agent::at), ec2, context.clock());
        LauncherFiles files =
                new LauncherFiles(settings.container().dataDirectory().value());
        boolean reported = new SnapshotTask(settings, agent, observer, files, log).runOnce();
        return reported ? 0 : 1;
    }

    private Identity identity() {
        Set<IdentityField> wanted = EnumSet.of(IdentityField.NODE_NAME, IdentityField.REGION, IdentityField.NODE_META);
        IdentityLookup.Result result =
                context.metadata().find(context.settings().metadata(), wanted);
        return result instanceof IdentityLookup.Found(Identity found) ? found : Identity.unknown();
    }
}
