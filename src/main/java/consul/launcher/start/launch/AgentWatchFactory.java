package consul.launcher.start.launch;

import consul.launcher.agent.api.ApiLocation;
import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.CertificateExpiry;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.LeaveSignals;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.NodeIdMark;
import consul.launcher.agent.servers.VoterProgress;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.time.SteadyClock;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.TerminationNotices;
import consul.launcher.host.process.AgentControl;
import consul.launcher.host.process.Session;
import consul.launcher.start.context.IdentityRule;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.watch.AgentWatch;
import consul.launcher.watch.ReadyFile;
import consul.launcher.watch.catalog.CatalogPoll;
import consul.launcher.watch.catalog.CatalogProbe;
import consul.launcher.watch.client.ClientRestarts;
import consul.launcher.watch.context.Threads;
import consul.launcher.watch.context.WatchedAgent;
import consul.launcher.watch.disk.DiskWatch;
import consul.launcher.watch.dispatch.ConsulPause;
import consul.launcher.watch.dispatch.Dispatcher;
import consul.launcher.watch.dispatch.OperatorCommand;
import consul.launcher.watch.dispatch.OperatorLimits;
import consul.launcher.watch.dispatch.OperatorRoom;
import consul.launcher.watch.dispatch.ServerSearch;
import consul.launcher.watch.dispatch.ThrashingGuard;
import consul.launcher.watch.duty.ApiFeature;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.formation.FormationPoll;
import consul.launcher.watch.formation.FormationProbe;
import consul.launcher.watch.health.HealthFile;
import consul.launcher.watch.protection.FaultFile;
import consul.launcher.watch.protection.OwnInstance;
import consul.launcher.watch.protection.ProtectionTracker;
import consul.launcher.watch.protection.Safeguard;
import consul.launcher.watch.status.AlarmFactsProbe;
import consul.launcher.watch.status.StatusLine;
import consul.launcher.watch.status.WriteProbe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Builds the [AgentWatch] for a supervised agent from its launch plan.
final class AgentWatchFactory {

    private static final Duration API_TIMEOUT = Duration.ofSeconds(3);

    private final LaunchPlan plan;
    private final JoinRenewal joins;
    private final AgentRole role;
    private final Path data;
    private final LauncherContext context;
    private final Settings settings;
    private final Log log;
    private final boolean isNewNode;

    /// Call it before Consul starts, since Consul writes to the data directory.
    AgentWatchFactory(LaunchPlan plan, JoinRenewal joins, LauncherContext context) {
        this.plan = plan;
        this.joins = joins;
        this.role = plan.role().orElseThrow();
        this.context = context;
        this.settings = context.settings().with(plan.discovery().implied());
        this.log = context.log();
        this.data = plan.dataDirectory();
        this.isNewNode = role == AgentRole.SERVER && NewNode.isOne(ExplicitSettings.of(plan.agentArguments()), data);
    }

    AgentWatch create(Optional<ReadyFile> readyFile, Optional<HealthFile> healthFile) {
        return new AgentWatch(
                control -> open(control, healthFile),
                settings.agent().leave(),
                readyFile,
                new NodeIdMark(new LauncherFiles(data), isNewNode),
                settings.container().stopTimeout(),
                Thread::sleep,
                Threads.DAEMON,
                log);
    }

    WatchedAgent open(AgentControl control, Optional<HealthFile> healthFile) {
        Identity identity = identity();
        SteadyClock clock = SteadyClock.start();
        LauncherFiles files = new LauncherFiles(data);
        ConsulPause pause = new ConsulPause(control, files, clock, log);
        ApiLocation location = ApiLocator.location(settings.consulApi(), List.of(plan.agentArguments()));
        ConsulClient client = client(location);
        ExplicitSettings explicit = ExplicitSettings.of(plan.agentArguments());
        Optional<ProtectionTracker> protections = protections(files, identity);
        Consumer<Observation> observations = seen -> protections.ifPresent(tracker -> tracker.add(seen));
        OperatorCommand operator = operatorCommand(location, identity, clock);
        DutyProfile profile = profile(identity);
        OperatorRoom room = room(profile, client);
        var controls = new WatchedAgent.Controls(
                pause,
                new Dispatcher(operator, room, OperatorLimits.DEFAULT, pause, observations, clock, log),
                () -> ServerSearch.run(operator, log),
                diskWatch(control, client, profile, identity, clock));
        var reporting = new WatchedAgent.Reporting(
                features(),
                observations,
                healthFile,
                protections.flatMap(it -> statusLine(client, files, it)),
                protections.map(it -> catalogPoll(client, it, clock)),
                protections.map(_ -> formationPoll(client, profile, clock)),
                new CertificateExpiry(settings.environment(), explicit));
        var stopping = new WatchedAgent.Stopping(
                LeaveSignals.of(explicit, role == AgentRole.SERVER),
                notices(identity),
                settings.environment().valueOrDefault(Variables.TMPDIR));
        var serverStart = new WatchedAgent.ServerStart(
                isNewNode, plan.defersBootstrap(), new FailSafe(settings).restoresSnapshots());
        return new WatchedAgent(
                profile,
                client,
                files,
                controls,
                reporting,
                stopping,
                serverStart,
                certificateWait(explicit, clock),
                clock);
    }

    private Optional<DiskWatch> diskWatch(
            AgentControl control, ConsulClient client, DutyProfile profile, Identity identity, SteadyClock clock) {
        if (!profile.isServer()) {
            return Optional.empty();
        }
        Optional<TerminationNotices> notices =
                profile.has(Duty.TERMINATION_HOOK) ? notices(identity) : Optional.empty();
        var server = new DiskWatch.Server(control, client, expectedNode(), notices);
        Optional<Duration> timeout = settings.environment().value(Variables.CONSUL_DISK_STALL_TIMEOUT);
        return Optional.of(new DiskWatch(server, timeout, context.proc(), clock, log));
    }

    private OperatorRoom room(DutyProfile profile, ConsulClient client) {
        return switch (plan.membership().memory()) {
            case ENOUGH, MODEST -> OperatorRoom.ENOUGH;
            case SMALL -> OperatorRoom.small(ThrashingGuard.of(context.proc(), client));
            case TIGHT -> OperatorRoom.tight(profile.duties(), ThrashingGuard.of(context.proc(), client));
        };
    }

    private DutyProfile profile(Identity identity) {
        DutyProfile profile = DutyProfile.of(role, settings, plan.discovery(), identity.instanceId());
        if (plan.hasRoomForOperator()) {
            return profile;
        }
        return profile.withOnly(plan.hasRoomForSearch() ? Set.of(Duty.REJOIN, Duty.REJOIN_BY_NAME) : Set.of());
    }

    private Set<ApiFeature> features() {
        Set<ApiFeature> features = ApiFeature.of(role, settings);
        if (!plan.hasRoomForSearch()) {
            features.removeAll(Set.of(ApiFeature.REJOIN, ApiFeature.RECOVERY));
        }
        return features;
    }

    private ClientRestarts.StartPoll certificateWait(ExplicitSettings explicit, SteadyClock clock) {
        if (!plan.has(Safeguard.CERTIFICATE_RESTART)) {
            return (_, _) -> {};
        }
        var client = new StartingClient(context.proc(), data, explicit.gossipPort(), joins);
        return new CertificateWait(client, clock, Math::random, log);
    }

    /// Empty for an agent that is neither server nor client.
    private Optional<ProtectionTracker> protections(LauncherFiles files, Identity identity) {
        var file = new FaultFile(files.files());
        Optional<ProtectionTracker> tracker =
                plan.membership().setup().map(agent -> new ProtectionTracker(agent, plan.observations(), file, log));
        tracker.ifPresent(protections -> protections.add(new OwnInstance(settings, identity).afterAsking()));
        return tracker;
    }

    private ConsulClient client(ApiLocation location) {
        ConsulApiSettings api = settings.consulApi();
        return ConsulClient.own(location, api, expectedNode(), API_TIMEOUT, problem -> log.warn(problem.line()));
    }

    private ExpectedNode expectedNode() {
        return ExpectedNode.of(ExplicitSettings.of(plan.agentArguments()), data);
    }

    private CatalogPoll catalogPoll(ConsulClient client, ProtectionTracker faults, SteadyClock clock) {
        var probe = new CatalogProbe(client, expectedNode(), clock);
        return new CatalogPoll(probe::observe, faults::add, clock.instant(), log);
    }

    private FormationPoll formationPoll(ConsulClient client, DutyProfile profile, SteadyClock clock) {
        Optional<Integer> size = Optional.of(profile.expectedServers());
        var probe = new FormationProbe(client, FormationProbe.View.SINCE_START, size, settings.environment());
        return new FormationPoll(() -> Deadline.inBackground(probe::take), clock.instant(), log);
    }

    private OperatorCommand operatorCommand(ApiLocation location, Identity identity, SteadyClock clock) {
        Map<String, String> variables = new HashMap<>(plan.discovery().implied());
        // Without an address the operator looks for the agent itself.
        String address = location.isFixed() ? location.current().toString() : "";
        variables.put(Variables.CONSUL_HTTP_ADDR.name(), address);
        variables.put(Variables.CONSUL_DATA_DIR.name(), data.toString());
        variables.put(
                Variables.CONSUL_RETRY_JOIN.name(),
                String.join(" ", plan.discovery().names()));
        Message.Assignment assignment = new Message.Assignment(
                variables,
                identity.instanceId(),
                identity.region().map(Sourced::value),
                expectedNode().given(),
                serverSetup(),
                clock.origin());
        boolean hasRoom = plan.membership().memory() == LaunchPlan.Memory.ENOUGH;
        return OperatorCommand.of(Session.available(settings.environment()), assignment, hasRoom);
    }

    private Message.ServerSetup serverSetup() {
        ExplicitSettings explicit = ExplicitSettings.of(plan.agentArguments());
        return new Message.ServerSetup(explicit.rpcPort(), plan.has(Safeguard.BOOTSTRAP_WAIT), explicit.isSecondary());
    }

    private Optional<StatusLine> statusLine(ConsulClient client, LauncherFiles files, ProtectionTracker protections) {
        if (role != AgentRole.SERVER) {
            return Optional.empty();
        }
        var probe = new AlarmFactsProbe(
                plan.membership().setup().orElseThrow(), client, new VoterProgress(), files, context.clock());
        return settings.environment()
                .value(Variables.CONSUL_STATUS_LOG)
                .map(mark -> new StatusLine(mark, probe, new WriteProbe(client), protections, log));
    }

    private Optional<TerminationNotices> notices(Identity identity) {
        MetadataSettings metadata = settings.metadata();
        boolean ec2HasAnswered = role != AgentRole.DEV && identity.instanceId().isPresent();
        boolean isEc2 = ec2HasAnswered || metadata.mode() == MetadataSettings.Mode.EC2;
        if (isEc2 && TerminationNotices.isPossible(metadata)) {
            return Optional.of(new TerminationNotices(metadata));
        }
        return Optional.empty();
    }

    /// The identity including the instance id. If the launch needed nothing from EC2, the metadata service is first
    /// asked here.
    private Identity identity() {
        ExplicitSettings explicit = ExplicitSettings.of(plan.agentArguments());
        var rule = new IdentityRule(context, context.metadata(), plan.role(), explicit, plan.discovery(), data);
        Optional<IdentityRule.Choice> answer = role == AgentRole.DEV
                ? Optional.empty()
                : rule.findInstanceOnce(plan.membership().identity());
        if (answer.isEmpty()) {
            return plan.membership().identity();
        }
        return switch (answer.get()) {
            case IdentityRule.FromMetadata(Identity found, var _) -> {
                found.instanceId()
                        .ifPresent(
                                id -> log.info("this is EC2 instance " + id + ", by metadata asked after the start"));
                yield found;
            }
            case IdentityRule.LeftToConsul _ -> plan.membership().identity();
            case IdentityRule.Unanswered(IdentityLookup.NotFound none) -> {
                log.info("the EC2 instance is unknown, so its termination isn't noticed and a lost quorum isn't"
                        + " recovered: " + String.join("; ", none.attempts()) + "; on EC2, "
                        + String.join("; or ", none.remedies()));
                yield plan.membership().identity();
            }
        };
    }
}
