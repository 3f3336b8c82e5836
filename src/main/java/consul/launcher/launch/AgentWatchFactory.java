package consul.launcher.launch;

import consul.launcher.command.AgentRole;
import consul.launcher.command.ExplicitSettings;
import consul.launcher.config.AgentSettings;
import consul.launcher.config.ConsulApiSettings;
import consul.launcher.config.HookSettings;
import consul.launcher.config.LeaveMode;
import consul.launcher.config.Log;
import consul.launcher.config.MetadataSettings;
import consul.launcher.config.RecoveryMode;
import consul.launcher.config.Settings;
import consul.launcher.config.UrlMasker;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.ExpectedNode;
import consul.launcher.metadata.Identity;
import consul.launcher.metadata.IdentityField;
import consul.launcher.metadata.IdentityLookup;
import consul.launcher.metadata.TerminationNotices;
import consul.launcher.operator.aws.AutoScalingClient;
import consul.launcher.operator.aws.Ec2Client;
import consul.launcher.operator.recovery.ConsulAgents;
import consul.launcher.operator.recovery.QuorumRecovery;
import consul.launcher.operator.recovery.RecoveryFiles;
import consul.launcher.operator.recovery.SteadyClock;
import consul.launcher.process.AgentControl;
import consul.launcher.process.SupervisorListener;
import consul.launcher.watch.AgentWatch;
import consul.launcher.watch.Feature;
import consul.launcher.watch.FirstJoin;
import consul.launcher.watch.LifecycleHooks;
import consul.launcher.watch.ReadyFile;
import consul.launcher.watch.RejoinByTag;
import consul.launcher.watch.ServerJoiner;
import consul.launcher.watch.SnapshotSchedule;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the watch of a supervised agent uses. Made on its thread once Consul runs, so that nothing delays the start.
public final class AgentWatchFactory implements AgentWatch.Dependencies {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final LaunchPlan plan;
    private final AgentRole role;
    private final Path data;
    private final LauncherContext context;
    private final Settings settings;
    private final Log log;

    /// One for all, since the AWS SDK's clients stay in memory.
    private final Ec2Client ec2;

    private @Nullable Identity identity;

    private AgentWatchFactory(LaunchPlan plan, AgentRole role, LauncherContext context) {
        this.plan = plan;
        this.role = role;
        this.context = context;
        this.settings = context.settings().with(plan.discovery().implied());
        this.log = context.log();
        this.ec2 = new Ec2Client(settings, this::identity, problem -> log.warn(problem.line()));
        this.data = ExplicitSettings.dataDirectory(plan.agentArguments())
                .orElse(settings.container().dataDirectory().value());
    }

    /// @param keepsReadiness whether health checks of this container ask about this agent
    static SupervisorListener watch(LaunchPlan plan, boolean keepsReadiness, LauncherContext context) {
        Settings settings = context.settings();
        AgentRole role = plan.role().orElseThrow();
        ReadyFile readyFile = keepsReadiness
                ? new ReadyFile(
                        settings.container().dataDirectory().value(),
                        UrlMasker.of(settings.environment()
                                .get(ConsulApiSettings.ADDRESS)
                                .orElse("")),
                        context.clock())
                : ReadyFile.none();
        return new AgentWatch(
                role,
                settings.agent().leave(),
                new AgentWatchFactory(plan, role, context),
                readyFile,
                settings.container().stopTimeout(),
                context.log());
    }

    @Override
    public ConsulClient agent() {
        settings.problems(Settings.Part.CONSUL_API).forEach(problem -> log.warn(problem.line()));
        ConsulApiSettings api = settings.consulApi();
        return ConsulClient.own(
                AgentLocator.api(api, List.of(plan.agentArguments())),
                api,
                new ExpectedNode(
                        ExplicitSettings.of(plan.agentArguments())
                                .value("-node-id", "node_id")
                                .filter(id -> !id.isEmpty()),
                        data),
                TIMEOUT,
                problem -> log.warn(problem.line()));
    }

    @Override
    public Set<Feature> features() {
        return features(role, settings);
    }

    /// What is done to an agent by its API.
    public static Set<Feature> features(AgentRole role, Settings settings) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        if (role == AgentRole.SERVER && settings.agent().leave() != LeaveMode.NEVER) {
            features.add(Feature.LEAVE);
        }
        if (role == AgentRole.SERVER && settings.hooks().launch().isPresent()) {
            features.add(Feature.LAUNCH_HOOK);
        }
        if (role == AgentRole.SERVER && settings.recovery().mode() != RecoveryMode.OFF) {
            features.add(Feature.RECOVERY);
        }
        if (role != AgentRole.DEV && settings.agent().tag().isPresent()) {
            features.add(Feature.REJOIN);
        }
        if (role == AgentRole.SERVER && settings.snapshot().location().isPresent()) {
            features.add(Feature.SNAPSHOTS);
        }
        return features;
    }

    @Override
    public Optional<TerminationNotices> notices() {
        MetadataSettings metadata = settings.metadata();
        // Unless EC2 has answered before, this needn't be EC2.
        boolean isEc2 = metadata.mode() == MetadataSettings.Mode.EC2
                || (role != AgentRole.DEV && identity().instanceId().isPresent());
        return isEc2 && TerminationNotices.isPossible(metadata)
                ? Optional.of(new TerminationNotices(metadata))
                : Optional.empty();
    }

    @Override
    public Optional<LifecycleHooks> hooks(ConsulClient agent) {
        HookSettings hooks = settings.hooks();
        if (role != AgentRole.SERVER || !hooks.areSet()) {
            return Optional.empty();
        }
        settings.problems(Settings.Part.HOOKS).forEach(problem -> log.warn(problem.line()));
        return Optional.of(new LifecycleHooks(
                hooks.launch(),
                hooks.termination().filter(_ -> settings.agent().leave() != LeaveMode.NEVER),
                settings.agent().bootstrapExpect().orElse(0),
                agent,
                new AutoScalingClient(settings, this::identity, ec2)::send,
                new SteadyClock(),
                log));
    }

    @Override
    public Optional<AgentWatch.Quorum> quorum(ConsulClient agent, AgentControl control) {
        InstantSource clock = new SteadyClock();
        AgentSettings variables = settings.agent();
        settings.problems(Settings.Part.RECOVERY).forEach(problem -> log.warn(problem.line()));
        String instanceId = identity().instanceId().orElse("");
        Optional<RejoinByTag> rejoin = variables
                .tag()
                .map(_ -> new RejoinByTag(
                        instanceId,
                        agent,
                        role == AgentRole.SERVER ? variables.bootstrapExpect().orElse(1) : 0,
                        () -> ec2.tagged(Ec2Client.TIMEOUT),
                        agent::at,
                        Math::random,
                        clock,
                        log));
        Optional<QuorumRecovery> recovery = features().contains(Feature.RECOVERY)
                ? Optional.of(new QuorumRecovery(
                        settings.recovery(),
                        instanceId,
                        new RecoveryFiles(data),
                        new ConsulAgents(agent, agent::at),
                        ec2,
                        control,
                        clock,
                        log))
                : Optional.empty();
        return rejoin.isEmpty() && recovery.isEmpty()
                ? Optional.empty()
                : Optional.of(status -> {
                    rejoin.ifPresent(it -> it.poll(status.hasLeader()));
                    recovery.ifPresent(it -> it.poll(status));
                });
    }

    @Override
    public Optional<FirstJoin> firstJoin(ConsulClient agent) {
        if (!plan.discovery().searchesByTag() || plan.discovery().hasOwnPace()) {
            return Optional.empty();
        }
        // A server that isn't told the cluster's size looks for one other server.
        int servers =
                role == AgentRole.SERVER ? settings.agent().bootstrapExpect().orElse(2) : 1;
        ServerJoiner joiner = new ServerJoiner(identity().instanceId().orElse(""), agent, agent::at, new SteadyClock());
        return Optional.of(new FirstJoin(joiner, servers, () -> ec2.tagged(Ec2Client.TIMEOUT), Math::random, log));
    }

    @Override
    public Optional<SnapshotSchedule> snapshots(ConsulClient agent) {
        return role == AgentRole.SERVER && settings.snapshot().location().isPresent()
                ? Optional.of(new SnapshotSchedule(new SnapshotProcess(settings, data), agent, context.clock(), log))
                : Optional.empty();
    }

    /// The plan's identity, or where the start had no need of the instance id, as with `-node` and `-advertise`
    /// given, what EC2 answers now: the end of the instance and the recovery of a quorum need it.
    private synchronized Identity identity() {
        Identity known = identity;
        if (known == null) {
            known = plan.identity().instanceId().isPresent() || !TerminationNotices.isPossible(settings.metadata())
                    ? plan.identity()
                    : askForInstance();
            identity = known;
        }
        return known;
    }

    /// Each request once, since this needn't be EC2.
    private Identity askForInstance() {
        MetadataSettings once = settings.metadata().tryingOnce();
        return switch (context.metadata().find(once, EnumSet.of(IdentityField.NODE_NAME, IdentityField.NODE_META))) {
            case IdentityLookup.Found(Identity found) -> {
                found.instanceId()
                        .ifPresent(
                                id -> log.info("this is EC2 instance " + id + ", by metadata asked after the start"));
                yield found;
            }
            case IdentityLookup.NotFound none -> {
                log.info("which EC2 instance this is isn't known, so its end isn't foreseen and a lost quorum isn't"
                        + " recovered: " + String.join("; ", none.attempts()) + "; on EC2, "
                        + String.join("; or ", none.remedies()));
                yield plan.identity();
            }
        };
    }
}
