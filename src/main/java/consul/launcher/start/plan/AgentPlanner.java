package consul.launcher.start.plan;

import consul.launcher.agent.command.AgentCommandBuilder;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.command.Host;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.Flag;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.container.AddressFlags;
import consul.launcher.host.container.ContainerCommand;
import consul.launcher.host.container.GeneratedConfig;
import consul.launcher.host.container.GeneratedFiles;
import consul.launcher.host.container.NetworkInterfaces;
import consul.launcher.host.container.Privileges;
import consul.launcher.host.container.SetupPlanner;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.process.ExecCommand;
import consul.launcher.start.advice.AgentAdvice;
import consul.launcher.start.advice.DefinitionCheck;
import consul.launcher.start.advice.FeatureCheck;
import consul.launcher.start.context.IdentityRule;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.watch.protection.ProtectionSetup;
import consul.launcher.watch.protection.SafeguardRules;
import consul.launcher.watch.protection.Safeguards;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Plans `agent …`, whose command line the launcher completes.
final class AgentPlanner {

    private static final List<String> PROGRAM = List.of("consul", "agent");

    private final LauncherContext context;
    private final Settings settings;
    private final IdentityLookup metadata;
    private final ContainerCommand command;
    private final List<String> arguments;
    private final LaunchProblems problems;
    private final Diagnostics diagnostics;
    private final ContainerPlanner container;
    private final NetworkInterfaces interfaces;

    AgentPlanner(ContainerPlanner container, IdentityLookup metadata) {
        this.context = container.context();
        this.settings = context.settings();
        this.metadata = metadata;
        this.command = container.command();
        this.arguments = command.flags();
        this.problems = container.problems();
        this.diagnostics = problems.diagnostics();
        this.container = container;
        this.interfaces = new NetworkInterfaces(context.runner());
    }

    /// @param knownServers see [LaunchPlanner]
    LaunchPlanResult plan(Optional<PassedServers> knownServers) {
        // What the user asks for.
        List<Flag> addressFlags = addressFlags();
        ConfiguredAgent given = readDefinition(addressFlags);
        new DefinitionCheck(given, diagnostics).run();
        DataLocation location = DataLocation.of(command, settings.container(), addressFlags);
        Path data = location.directory();
        GeneratedFiles files = context.generatedFiles(data);
        GeneratedConfig generated = new SecretsPlanner(context, given, files, diagnostics).plan();
        var agent = new ConfiguredAgent(given.variables(), given.explicit().withGenerated(generated));
        Discovery discovery = Discovery.of(agent, settings.agent().tag(), diagnostics);
        Settings cluster = settings.with(discovery.implied());
        if (!agent.wanted().isEmpty()) {
            diagnostics.problems().addAll(settings.problems(Part.METADATA));
        }
        new FeatureCheck(cluster, agent, diagnostics).run();

        // What the container needs for it.
        Privileges user = container.user();
        SetupPlanner.Plan setup = container.setupForAgent(agent, user, location, generated, files);
        new RaftStoreCheck(agent, context.runner(), problems).run(data);

        // Which instance this is. Asked even after a problem was found, so that all problems are reported at once.
        var rule = new IdentityRule(context, metadata, agent.role(), agent.explicit(), discovery, data);
        Identity instance = new IdentityPlanner(cluster, agent, rule, problems).find();
        if (problems.hasProblems()) {
            return problems.refuse(agent.role(), data, discovery);
        }
        var newServer = new NewServer(agent, cluster, data);
        Identity identity = newServer.withEmptySince(instance, context.clock().instant());

        // What fits into the memory limit.
        MemoryPlanner.Room room = new MemoryPlanner(agent, cluster, discovery, diagnostics).plan(context.proc());

        // The command line.
        var autoJoin = new CloudAutoJoin(
                cluster, identity, context.runner(), room.memory().letsOperatorStay());
        PassedServers servers =
                knownServers.orElseGet(() -> autoJoin.serversToPass(discovery, diagnostics::warn, context.log()));
        servers.explain(diagnostics);
        Host host = host(network(agent, instance, rule), data, servers.addresses());
        var builder = new AgentCommandBuilder(agent, identity, host, diagnostics);
        List<Flag> first = directoryFlags(setup);
        List<Flag> last = new ArrayList<>();
        if (agent.isClusterMember() && !generated.isEmpty()) {
            // Before the user's files, which thus win.
            Origin origin = Origin.byDefault("what the variables set");
            first.addFirst(Flag.of(origin, files.flag(GeneratedFiles.SECRETS)));
            if (!generated.refilled().isEmpty()) {
                last.add(Flag.of(origin, files.flag(GeneratedFiles.REFILLED)));
            }
        }
        List<Flag> flags = builder.build(first);

        // What the user should know about it.
        var advice = new AgentAdvice(agent, user, diagnostics);
        advice.give(context, cluster, data, generated.secrets());
        advice.giveOnDerivedFlags(settings);
        advice.giveOnStandby(settings, /* leavesByDefault= */ false);
        Optional<ProtectionSetup> protectionSetup = new ProtectionPlanner(
                        agent, settings, discovery, context.proc(), diagnostics)
                .plan(data, generated.secrets(), identity)
                .map(it -> it.withOperatorObstacle(room.obstacle()));
        Safeguards safeguards = protectionSetup
                .map(it -> new SafeguardRules(agent, it, identity, /* derivesFlags= */ true))
                .map(SafeguardRules::decide)
                .orElse(Safeguards.NONE);
        last.addAll(newServer.deferralOfBootstrap(safeguards));

        var invocation = new LaunchPlan.Invocation(
                /* startsAgent= */ true,
                settings.container().mode(),
                PROGRAM,
                Stream.concat(flags.stream(), last.stream()).toList(),
                user,
                setup.steps(),
                execution(user, flags).followedBy(Flag.wordsOf(last)).with(servers.environment()));
        Optional<String> refusal = agent.refusalToRejoin(data, context.clock().instant());
        var membership = new LaunchPlan.Membership(
                identity, Optional.of(servers), protectionSetup, safeguards, room.memory(), refusal);
        return new LaunchPlan(agent.role(), data, discovery, invocation, membership, diagnostics);
    }

    private List<Flag> addressFlags() {
        AddressFlags addresses = AddressFlags.of(settings.container(), interfaces);
        problems.add(LaunchProblem.Kind.CONTAINER, addresses.interfaceProblems());
        diagnostics.problems().addAll(addresses.syntaxProblems());
        diagnostics.notes().addAll(addresses.notices());
        return addresses.flags().stream()
                .map(words -> new Flag(words.value(), words.origin()))
                .toList();
    }

    /// Reads the configuration as it will be after the set-up.
    private ConfiguredAgent readDefinition(List<Flag> addressFlags) {
        Path directory = settings.container().configDirectory().value();
        Optional<String> localJson = settings.container().localConfig();
        return new ConfiguredAgent(
                settings.agent(), ExplicitSettings.read(arguments, addressFlags, directory, localJson));
    }

    private Host.Network network(ConfiguredAgent agent, Identity instance, IdentityRule rule) {
        if (instance.hasMetadata()
                || !NetworkInterfaces.areOfHost(context.proc().resolveSibling("sys"))) {
            return Host.Network.ORDINARY;
        }
        if (settings.metadata().mode() == MetadataSettings.Mode.NONE) {
            return Host.Network.HOST_WITHOUT_METADATA;
        }
        boolean needsNoMetadata =
                Collections.disjoint(agent.wanted(), Set.of(IdentityField.NODE_NAME, IdentityField.ADDRESS));
        return needsNoMetadata && rule.isOnAws() ? Host.Network.ORDINARY : Host.Network.UNKNOWN_HOST;
    }

    private Host host(Host.Network network, Path data, Sourced<List<String>> foundServers) {
        // If the file can't be checked, assume that it exists.
        boolean hasNodeId = !Files.notExists(data.resolve("node-id"));
        return new Host(
                NetworkInterfaces::has,
                interfaces::isOnPhysicalInterface,
                interfaces::isBesideRouteToHost,
                network,
                hasNodeId,
                context.hostName(),
                data,
                foundServers,
                () -> ConsulVersion.ask(context.runner()));
    }

    private List<Flag> directoryFlags(SetupPlanner.Plan setup) {
        List<Flag> flags = new ArrayList<>();
        directoryFlag("-data-dir", settings.container().dataDirectory(), setup).ifPresent(flags::add);
        directoryFlag("-config-dir", settings.container().configDirectory(), setup)
                .ifPresent(flags::add);
        return flags;
    }

    private Optional<Flag> directoryFlag(String name, Sourced<Path> directory, SetupPlanner.Plan setup) {
        String obstacle = setup.withheld().get(name);
        if (obstacle != null) {
            diagnostics.note(name + " not passed, since this agent doesn't need it: " + obstacle);
            return Optional.empty();
        }
        return Optional.of(new Flag(List.of(name + "=" + directory.value()), directory.origin()));
    }

    /// @param flags all flags, of which the user's arguments are the last
    private ExecCommand execution(Privileges user, List<Flag> flags) {
        List<String> words = new ArrayList<>(PROGRAM);
        words.addAll(Flag.wordsOf(flags));
        List<String> added = words.subList(0, words.size() - arguments.size());
        return ContainerPlanner.execution(user, added, arguments);
    }
}
