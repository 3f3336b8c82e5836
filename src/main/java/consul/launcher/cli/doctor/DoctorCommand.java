package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.ReportLine;
import consul.launcher.cli.health.FormationSurvey;
import consul.launcher.cli.health.OutageSurvey;
import consul.launcher.cli.health.RestoreSurvey;
import consul.launcher.cli.snapshot.SnapshotAge;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.time.SteadyClock;
import consul.launcher.host.container.UserIds;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.operator.hooks.LifecycleHookExam;
import consul.launcher.start.context.IdentityRule;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.RunningSetup;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.start.plan.CloudAutoJoin;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanResult;
import consul.launcher.start.plan.LaunchPlanner;
import consul.launcher.start.plan.PassedServers;
import consul.launcher.watch.health.PendingRestore;
import consul.launcher.watch.protection.Observations;
import consul.launcher.watch.protection.OwnInstance;
import consul.launcher.watch.protection.ProtectionSetup;
import consul.launcher.watch.status.MissingVoters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// `doctor [agent ARGS…]`: checks everything that an agent needs, from the metadata service to the cluster, and prints
/// what is fine, what isn't, and what to do about it. Changes no data. Beside an agent that no launcher has started, it
/// says what a move would change. This class decides which checks run, and in which order.
public final class DoctorCommand {

    /// Until then `doctor` may wait for a warning of Consul, so that it ends within a minute.
    private static final Duration PATIENCE = Duration.ofSeconds(50);

    private final Deadline deadline = new Deadline(PATIENCE);
    private final LauncherContext context;
    private final TargetAgent target;
    private final DoctorReport report;

    public DoctorCommand(LauncherContext context) {
        this.context = context;
        this.target = TargetAgent.find(context);
        this.report = new DoctorReport(context);
    }

    /// @param words `agent` and its arguments; if there are none, those of the running agent are checked
    public int run(List<String> words) {
        if (!words.isEmpty() && !words.getFirst().equals("agent")) {
            throw LaunchException.usage("doctor [agent ARGS…]");
        }
        Optional<WriteExam> write = beginWrite(words);
        boolean hasDiskStalled = new DiskExam(target, report).run();
        if (hasDiskStalled) {
            // The role is in files on that disk.
            write.ifPresent(exam -> exam.run(AgentRole.SERVER));
        } else {
            checkEverything(words, write);
        }
        report.verdict();
        return report.exitCode();
    }

    /// Only for the agent that runs here. Other arguments may mean another agent.
    private Optional<WriteExam> beginWrite(List<String> words) {
        if (!words.isEmpty() || target.process().isEmpty()) {
            return Optional.empty();
        }
        Optional<WriteExam> write = new OutageSurvey(target).agent().map(agent -> new WriteExam(agent, report));
        write.ifPresent(WriteExam::begin);
        return write;
    }

    private void checkEverything(List<String> words, Optional<WriteExam> write) {
        Optional<PendingRestore> restore =
                words.isEmpty() ? new RestoreSurvey(target, context.clock()).find() : Optional.empty();
        if (restore.isPresent()) {
            report.problem("leader", FormationExam.ofWait(restore.get().line()));
        } else if (words.isEmpty()) {
            new OutageSurvey(target).findMissingVoters().ifPresent(this::reportOutage);
        }
        // Each check must describe the same agent.
        List<List<String>> running = target.arguments().stream().limit(1).toList();
        List<String> arguments = agentArguments(words, running);

        boolean mayBeMove = !words.isEmpty() && !isLaunchedHere();
        // `docker exec` may run this as another user than the container's.
        Optional<UserIds> user = target.process().filter(_ -> !mayBeMove).flatMap(agent -> UserIds.of(agent.process()));

        Identity identity =
                new MetadataExam(context.settings().metadata(), identityRule(arguments, user), report).run();
        LaunchPlanResult planned = plan(arguments, identity, Optional.empty(), user);
        Settings settings = context.settings().with(planned.discovery().implied());
        AgentRole role = planned.role().orElse(AgentRole.CLIENT);

        Optional<List<String>> checkedAgent = words.isEmpty() ? running.stream().findFirst() : Optional.empty();
        var settingsExam = new SettingsExam(context, planned, checkedAgent, report);
        settingsExam.run();
        var data = new DataExam(context, planned, report);
        data.run(identity);
        RunningSetup setup = setupOf(words, planned, identity);
        settingsExam.reportWarnings(setup.agent().start() == ProtectionSetup.Start.FOREIGN);
        var protections = new ProtectionExam(setup, report);
        Ec2Exam ec2 = new Ec2Exam(settings, identity, report);
        ec2.run();
        ec2.observe(role).ifPresent(protections::add);
        if (planned instanceof LaunchPlan plan && plan.discovery().searchesByTag()) {
            checkConsulSearch(settings, identity, plan);
        }
        if (role == AgentRole.SERVER) {
            LifecycleHookExam.of(settings, identity, ec2.client()).ifPresent(exam -> protections.add(exam.observe()));
        }
        var snapshots = new SnapshotAge(
                setup.agent(), target.dataDirectory(), context.clock().instant());

        boolean isCompared =
                mayBeMove && planned instanceof LaunchPlan plan && new MoveExam(context, plan, report).run();
        if (isCompared && running.isEmpty() && !data.isHeldByLauncher()) {
            // The other checks would write, or would fault the old agent for what the move is to bring.
            report.skipped("ports", "in use by the agent that runs now");
            report.skipped("agent", "checked after the move");
            snapshots.observeAccess().ifPresent(protections::add);
            protections.run();
            return;
        }
        snapshots.observe().ifPresent(protections::add);
        if (running.isEmpty()) {
            data.checkOtherUser();
        }
        checkPorts(planned, running, isCompared);

        List<String> completed = planned instanceof LaunchPlan plan ? plan.agentArguments() : arguments;
        List<List<String>> agents = words.isEmpty() ? running : List.of(completed);
        var catalog = new CatalogExam(setup, SteadyClock.start(), Thread::sleep, report);
        new AgentExam(
                        target.withServersHttps(
                                settings.with(setup.agent().discovery().implied()), agents),
                        role,
                        target.process(),
                        target::certificates,
                        new DiagnosisSurvey(context, target, role)::take,
                        this::beginFormation,
                        restore.isPresent(),
                        ec2,
                        protections,
                        catalog,
                        write,
                        report)
                .run(agents);
        protections.run();
    }

    private boolean isLaunchedHere() {
        return RunningSetup.of(target)
                .filter(setup -> setup.agent().start() != ProtectionSetup.Start.FOREIGN)
                .isPresent();
    }

    private FormationExam beginFormation(ConsulClient agent) {
        var bootstrap = new BootstrapReport(new LauncherFiles(target.dataDirectory()));
        Supplier<Optional<ReportLine>> bootstrapWait =
                () -> bootstrap.read(context.clock().instant()).map(BootstrapReport.Wait::line);
        return new FormationExam(agent, new FormationSurvey(target)::take, bootstrapWait, deadline, report);
    }

    /// Comes before all other rows, since their remedies may restart a server.
    private void reportOutage(MissingVoters voters) {
        report.problem("leader", "the agent knows no leader: " + voters.describe(), MissingVoters.REMEDY);
    }

    private List<String> agentArguments(List<String> words, List<List<String>> running) {
        if (!words.isEmpty()) {
            return words.subList(1, words.size());
        }
        if (!running.isEmpty()) {
            return running.getFirst();
        }
        report.skipped(
                "arguments",
                "none given, and no agent runs here: for a server run 'consul-launcher doctor agent -server'");
        return List.of();
    }

    /// Plans the launch without asking the metadata service again.
    private LaunchPlanResult plan(
            List<String> arguments, Identity identity, Optional<PassedServers> servers, Optional<UserIds> user) {
        List<String> command = new ArrayList<>(arguments);
        command.addFirst("agent");
        IdentityLookup known = (_, _) -> new IdentityLookup.Found(identity);
        return new LaunchPlanner(context, known, servers, user).plan(command);
    }

    /// A plan without metadata and without a search shows what the rule needs to know of the agent.
    private IdentityRule identityRule(List<String> arguments, Optional<UserIds> user) {
        LaunchPlanResult planned = plan(arguments, Identity.unknown(), Optional.of(PassedServers.NONE), user);
        List<String> completed = planned instanceof LaunchPlan plan ? plan.agentArguments() : arguments;
        return new IdentityRule(
                context,
                context.metadata(),
                planned.role(),
                ExplicitSettings.of(completed),
                planned.discovery(),
                planned.dataDirectory());
    }

    private void checkConsulSearch(Settings settings, Identity identity, LaunchPlan plan) {
        Optional<String> obstacle = new CloudAutoJoin(settings, identity, context.runner(), plan.hasRoomForOperator())
                .obstacle(plan.discovery())
                .map(CloudAutoJoin.SearchObstacle::text);
        if (obstacle.isPresent()) {
            report.warning("join", obstacle.get() + ", so the agent depends on the launcher's own search");
        }
    }

    /// The setup of the running agent, unless the user has given other arguments to check.
    private RunningSetup setupOf(List<String> words, LaunchPlanResult planned, Identity identity) {
        Optional<RunningSetup> running = words.isEmpty() ? RunningSetup.of(target) : Optional.empty();
        if (running.isPresent()) {
            return running.get();
        }
        if (planned instanceof LaunchPlan plan && plan.membership().setup().isPresent()) {
            Observation instance = new OwnInstance(context.settings(), identity).afterAsking();
            return new RunningSetup(plan.membership().setup().get(), Observations.NONE.with(instance));
        }
        Settings settings = context.settings().with(planned.discovery().implied());
        return RunningSetup.assumed(settings, planned.role().orElse(AgentRole.CLIENT));
    }

    private void checkPorts(LaunchPlanResult planned, List<List<String>> running, boolean isCompared) {
        if (!running.isEmpty()) {
            report.skipped("ports", "in use by the agent that runs here");
        } else if (new DataExam(context, planned, report).isWaitingStandby()) {
            report.skipped("ports", "in use by the client for which this standby waits");
        } else if (isCompared) {
            report.skipped("ports", "in use by the agent that runs now");
        } else if (planned instanceof LaunchPlan plan) {
            new PortExam(context, report).run(plan);
        } else {
            report.skipped("ports", "not checked until the settings are right");
        }
    }
}
