package consul.launcher.start.plan;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.command.NodeMetaFlags;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.Flag;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.ContainerSettings.Mode;
import consul.launcher.common.settings.SecretSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.host.container.ContainerCommand;
import consul.launcher.host.container.GeneratedConfig;
import consul.launcher.host.container.Privileges;
import consul.launcher.host.container.SetupPlanner;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.process.ExecCommand;
import consul.launcher.start.advice.AgentAdvice;
import consul.launcher.start.advice.FeatureCheck;
import consul.launcher.start.context.IdentityRule;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.watch.protection.ProtectionSetup;
import consul.launcher.watch.protection.SafeguardRules;
import consul.launcher.watch.protection.Safeguards;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Plans a command that gets no flag from the launcher's variables.
final class GivenCommandPlanner {

    private final LauncherContext context;
    private final Settings settings;
    private final ContainerCommand command;
    private final LaunchProblems problems;
    private final Diagnostics diagnostics;
    private final ContainerPlanner container;

    GivenCommandPlanner(ContainerPlanner container) {
        this.context = container.context();
        this.settings = context.settings();
        this.command = container.command();
        this.problems = container.problems();
        this.diagnostics = problems.diagnostics();
        this.container = container;
    }

    /// `consul agent …`: an agent whose whole command line the user gives. The launcher adds flags only for a
    /// supervised server with a tag: those that recovery and restore depend on.
    LaunchPlanResult planAgent(IdentityLookup metadata) {
        AgentSettings noVariables = new AgentSettings(new Environment(Map.of()));
        var agent = new ConfiguredAgent(noVariables, ExplicitSettings.of(command.flags()));
        Discovery discovery = Discovery.of(agent, settings.agent().tag(), diagnostics);
        if (agent.isClusterMember()) {
            warnOfUnusedVariables();
        }

        Privileges user = container.user();
        DataLocation location = DataLocation.of(command, settings.container(), List.of());
        Path data = location.directory();
        SetupPlanner.Plan setup =
                container.setupForAgent(agent, user, location, new GeneratedConfig(), context.generatedFiles(data));
        new RaftStoreCheck(agent, context.runner(), problems).run(data);
        if (problems.hasProblems()) {
            return problems.refuse(agent.role(), data, discovery);
        }

        Settings cluster = settings.with(discovery.implied());
        new FeatureCheck(cluster, agent, diagnostics).run();
        var advice = new AgentAdvice(agent, user, diagnostics);
        advice.give(context, cluster, data, List.of());
        advice.giveOnStandby(settings, /* leavesByDefault= */ !agent.isServer());

        var newServer = new NewServer(agent, cluster, data);
        var rule = new IdentityRule(context, metadata, agent.role(), agent.explicit(), discovery, data);
        Identity identity = identity(newServer, new IdentityPlanner(cluster, agent, rule, problems));
        List<Flag> flags = new ArrayList<>(new NodeMetaFlags(agent, identity, diagnostics).all());
        MemoryPlanner.Room room = new MemoryPlanner(agent, cluster, discovery, diagnostics).plan(context.proc());
        Optional<ProtectionSetup> protectionSetup = new ProtectionPlanner(
                        agent, settings, discovery, context.proc(), diagnostics)
                .plan(data, List.of(), identity)
                .map(it -> it.withOperatorObstacle(room.obstacle()));
        Safeguards safeguards = protectionSetup
                .map(it -> new SafeguardRules(agent, it, identity, /* derivesFlags= */ false))
                .map(SafeguardRules::decide)
                .orElse(Safeguards.NONE);
        flags.addAll(newServer.deferralOfBootstrap(safeguards));
        Optional<String> refusal = agent.refusalToRejoin(data, context.clock().instant());
        var membership = new LaunchPlan.Membership(
                identity, /* servers= */ Optional.empty(), protectionSetup, safeguards, room.memory(), refusal);
        LaunchPlan.Invocation invocation = invocation(settings.container().mode(), flags, user, setup);
        return new LaunchPlan(agent.role(), data, discovery, invocation, membership, diagnostics);
    }

    private Identity identity(NewServer newServer, IdentityPlanner planner) {
        if (!newServer.isSupervisedServer()
                || newServer.settings().agent().tag().isEmpty()) {
            return Identity.unknown();
        }
        Identity instance = planner.withInstanceId(Identity.unknown());
        return newServer.withEmptySince(instance, context.clock().instant());
    }

    /// Another command of Consul, or another program. The launcher always replaces itself with such a command.
    LaunchPlanResult planOther() {
        Privileges user = container.user();
        Path data = settings.container().dataDirectory().value();
        SetupPlanner.Plan setup = container.setupForOtherCommand(user);
        if (problems.hasProblems()) {
            return problems.refuse(Optional.empty(), data, Discovery.NONE);
        }
        var noMember = new LaunchPlan.Membership(
                Identity.unknown(),
                Optional.empty(),
                Optional.empty(),
                Safeguards.NONE,
                LaunchPlan.Memory.ENOUGH,
                Optional.empty());
        LaunchPlan.Invocation invocation = invocation(Mode.EXEC, /* flags= */ List.of(), user, setup);
        return new LaunchPlan(/* role= */ Optional.empty(), data, Discovery.NONE, invocation, noMember, diagnostics);
    }

    private LaunchPlan.Invocation invocation(Mode mode, List<Flag> flags, Privileges user, SetupPlanner.Plan setup) {
        ExecCommand execution = ContainerPlanner.execution(user, command.added(), command.given())
                .followedBy(Flag.wordsOf(flags));
        return new LaunchPlan.Invocation(
                command.startsAgent(), mode, command.words(), flags, user, setup.steps(), execution);
    }

    private void warnOfUnusedVariables() {
        Environment environment = settings.environment();
        List<String> names = new ArrayList<>(environment.present(
                Variables.CONSUL_BIND,
                Variables.CONSUL_BIND_INTERFACE,
                Variables.CONSUL_CLIENT,
                Variables.CONSUL_CLIENT_INTERFACE));
        names.addAll(settings.agent().names());
        names.addAll(SecretSettings.names(environment));
        if (!names.isEmpty()) {
            diagnostics.warn("a command that begins with 'consul agent' gets no flag from variables; not passed to"
                    + " Consul: " + String.join(", ", names) + "; begin it with 'agent' to have them passed");
        }
    }
}
