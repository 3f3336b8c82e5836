package consul.launcher.operator;

import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.LockFile;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.agent.servers.VoterProgress;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.ConsulControl;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.time.SteadyClock;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.operator.acl.TokenTask;
import consul.launcher.operator.aws.Ec2Client;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import consul.launcher.operator.aws.LifecycleActions;
import consul.launcher.operator.bootstrap.BootstrapPolicy;
import consul.launcher.operator.bootstrap.BootstrapTask;
import consul.launcher.operator.bootstrap.BootstrapWatch;
import consul.launcher.operator.bootstrap.Restorer;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.evidence.RecoveryEvidence;
import consul.launcher.operator.hooks.HookTask;
import consul.launcher.operator.hooks.LifecycleHookExam;
import consul.launcher.operator.join.FindServersTask;
import consul.launcher.operator.join.FirstJoinTask;
import consul.launcher.operator.join.RejoinByNameTask;
import consul.launcher.operator.join.RejoinTask;
import consul.launcher.operator.join.ServerJoiner;
import consul.launcher.operator.join.TagSearch;
import consul.launcher.operator.recovery.NewerSnapshotSearch;
import consul.launcher.operator.recovery.QuorumTask;
import consul.launcher.operator.restore.DiskRaftSeed;
import consul.launcher.operator.restore.OwnServer;
import consul.launcher.operator.restore.RestoreContext;
import consul.launcher.operator.restore.RestoreWatch;
import consul.launcher.operator.schedule.SnapshotTask;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.operator.task.Task;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Makes the task for each duty. All tasks share the clients of one observer.
final class TaskFactory {

    private static final Duration API_TIMEOUT = Duration.ofSeconds(3);

    /// The requests before and after a snapshot go through the raft log, and so take longer.
    private static final Duration SNAPSHOT_API_TIMEOUT = Duration.ofSeconds(10);

    /// A server without a leader can take 7 s to answer `/v1/agent/self`, and must not count as unreachable for that.
    private static final Duration OTHER_SERVERS_TIMEOUT = Duration.ofSeconds(10);

    private final Settings settings;
    private final Message.Assignment assignment;
    private final LauncherLink launcher;
    private final Log log;
    private final LauncherFiles files;
    private final ConsulClient agent;
    private final ClusterObserver observer;

    TaskFactory(Settings settings, Message.Assignment assignment, LauncherLink launcher, Log log) {
        this.settings = settings;
        this.assignment = assignment;
        this.launcher = launcher;
        this.log = log;
        this.files = new LauncherFiles(settings.container().dataDirectory().value());
        this.agent = localAgent(API_TIMEOUT);
        this.observer = new ClusterObserver(
                assignment.instanceId(),
                new ConsulAgents(agent, host -> agent.at(host, OTHER_SERVERS_TIMEOUT)),
                new Ec2Client(settings, this::identity, this::report),
                SteadyClock.withOrigin(assignment.clockOrigin()));
    }

    Task create(Duty duty) {
        return switch (duty) {
            case FIND_SERVERS -> new FindServersTask(searcher());
            case TAG_CHECK -> awsCheck();
            case FIRST_JOIN -> new FirstJoinTask(joiner(), Math::random);
            case REJOIN -> new RejoinTask(joiner(), Math::random);
            case REJOIN_BY_NAME -> new RejoinByNameTask(agent, settings.agent().retryJoin(), Math::random);
            case LAUNCH_HOOK -> hook(settings.hooks().launch().orElseThrow());
            case TERMINATION_HOOK -> hook(settings.hooks().termination().orElseThrow());
            case TOKENS -> new TokenTask(agent, log);
            case QUORUM -> quorum();
            case BOOTSTRAP -> bootstrap();
            case SNAPSHOT -> new SnapshotTask(settings, localAgent(SNAPSHOT_API_TIMEOUT), observer, files, log);
        };
    }

    private Task quorum() {
        ConsulControl consul = consul();
        var goal = BootstrapPolicy.Goal.of(settings, assignment);
        return new QuorumTask(
                settings.recovery(), goal, restorer(goal, consul), observer, files, this::snapshotsOf, consul, log);
    }

    /// Without quorum recovery and without a tag, a server may have no access to EC2.
    private Task bootstrap() {
        ConsulControl consul = consul();
        var goal = BootstrapPolicy.Goal.of(settings, assignment);
        Ec2InstanceLookup ec2 = goal.canAskEc2() ? observer.ec2() : Ec2InstanceLookup.NOT_ASKED;
        var watcher = new ClusterObserver(observer.instanceId(), observer.agents(), ec2, observer.clock());
        var evidence = new RecoveryEvidence(settings.recovery(), watcher, files, log);
        var report = new BootstrapReport(files);
        var watch = new BootstrapWatch(goal, watcher, consul, evidence, report, restorer(goal, consul));
        return new BootstrapTask(watch, evidence, observer.clock());
    }

    private Restorer restorer(BootstrapPolicy.Goal goal, ConsulControl consul) {
        if (!new FailSafe(settings).restoresSnapshots()) {
            return Restorer.NONE;
        }
        SnapshotStore store = SnapshotStore.openWithTimeLimit(settings);
        var own = new OwnServer(observer.agents(), expectedNode(), assignment.server(), CommandRunner.real());
        return new RestoreWatch(new RestoreContext(
                settings.snapshot(),
                goal.servers(),
                StoreOwner.scopeOf(settings, assignment.region()),
                store,
                new DiskRaftSeed(settings, store, own, files.files().restoredSnapshot(), log),
                observer.agents(),
                consul,
                files,
                InstantSource.system(),
                log));
    }

    private Task awsCheck() {
        Optional<LifecycleHookExam> hooks = LifecycleHookExam.of(settings, identity(), observer.ec2());
        return new AwsCheckTask(searcher(), settings.agent().tag(), hooks);
    }

    private ServerJoiner joiner() {
        return new ServerJoiner(searcher(), agent, agent::at);
    }

    /// The observer for the duties that search for servers.
    private ClusterObserver searcher() {
        Optional<AgentSettings.Tag> tag = settings.agent().tag();
        if (tag.isEmpty()) {
            return observer;
        }
        var search = new TagSearch(observer.ec2(), tag.get(), launcher::send);
        return new ClusterObserver(observer.instanceId(), observer.agents(), search, observer.clock());
    }

    private void report(Problem problem) {
        launcher.send(new Message.FaultFound("settings", problem.what(), problem.line(), /* isTimeout= */ false));
    }

    private Task hook(String name) {
        LifecycleActions group = new LifecycleActions(settings, this::identity, observer.ec2());
        int expectedServers = settings.agent().bootstrapExpect().orElse(0);
        return new HookTask(name, expectedServers, agent, new VoterProgress(), files, group::send, observer.clock());
    }

    private List<NewerSnapshotSearch.Entry> snapshotsOf(String datacenter) throws IOException {
        if (!new FailSafe(settings).takesSnapshots()) {
            return List.of();
        }
        return SnapshotStore.open(settings).list().stream()
                .map(StoredSnapshot::name)
                .filter(name -> name.datacenter().equals(datacenter))
                .map(name -> new NewerSnapshotSearch.Entry(name.toString(), name.time(), name.index()))
                .toList();
    }

    private ConsulControl consul() {
        return new RemoteConsul(launcher, LockFile.pause(files.data()));
    }

    private ConsulClient localAgent(Duration timeout) {
        ConsulApiSettings api = settings.consulApi();
        // The launcher logs what is wrong with the token's file.
        return ConsulClient.own(ApiLocator.locationByData(api, files.data()), api, expectedNode(), timeout, _ -> {});
    }

    private ExpectedNode expectedNode() {
        return new ExpectedNode(assignment.nodeId(), files.data());
    }

    private Identity identity() {
        Origin origin = Origin.metadata("the launcher");
        Optional<Sourced<String>> instanceId = assignment.instanceId().map(id -> new Sourced<>(id, origin));
        Optional<Sourced<String>> region = assignment.region().map(name -> new Sourced<>(name, origin));
        return new Identity(instanceId, Optional.empty(), region, Map.of(), NetworkMode.UNKNOWN);
    }
}
