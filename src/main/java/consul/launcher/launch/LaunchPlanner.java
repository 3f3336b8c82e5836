package consul.launcher.launch;

import consul.launcher.command.AgentCommandBuilder;
import consul.launcher.command.AgentRole;
import consul.launcher.command.ConfigurationText;
import consul.launcher.command.Diagnostics;
import consul.launcher.command.Discovery;
import consul.launcher.command.ExplicitSettings;
import consul.launcher.command.Flag;
import consul.launcher.config.AgentSettings;
import consul.launcher.config.ContainerSettings;
import consul.launcher.config.Environment;
import consul.launcher.config.Problem;
import consul.launcher.config.SecretSettings;
import consul.launcher.config.SecretSettings.Secret;
import consul.launcher.config.Settings;
import consul.launcher.config.Settings.Part;
import consul.launcher.config.Sourced;
import consul.launcher.config.VariableNames;
import consul.launcher.container.AddressFlags;
import consul.launcher.container.ConfigFile;
import consul.launcher.container.ContainerCommand;
import consul.launcher.container.ContainerCommand.Kind;
import consul.launcher.container.NetworkInterfaces;
import consul.launcher.container.Privileges;
import consul.launcher.container.ProcessCredentials;
import consul.launcher.container.SetupPlanner;
import consul.launcher.metadata.Identity;
import consul.launcher.metadata.IdentityField;
import consul.launcher.metadata.IdentityLookup;
import consul.launcher.metadata.TerminationNotices;
import consul.launcher.process.ExecCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides what a launch does: which command, as whom, with which flags, and what is changed before. Reads files and
/// asks the metadata service, but changes nothing. All problems are collected first. For one plan.
public final class LaunchPlanner {

    private static final SetupPlanner.Plan NO_SETUP = new SetupPlanner.Plan(List.of(), Map.of());

    private final LauncherContext context;
    private final IdentityLookup metadata;
    private final Settings settings;
    private final ContainerSettings container;
    private final NetworkInterfaces interfaces;
    private final ProcessCredentials self;

    /// Problems for which the official script ends with exit code 1 too.
    private final List<Problem> scriptProblems = new ArrayList<>();

    /// The same, of directories.
    private final List<Problem> directoryProblems = new ArrayList<>();

    private final List<Problem> metadataProblems = new ArrayList<>();

    /// The problems of the settings, and all warnings and notes.
    private final Diagnostics diagnostics = new Diagnostics();

    private Optional<AgentRole> role = Optional.empty();

    private Discovery discovery = Discovery.NONE;

    /// That the planned agent reads.
    private List<Path> configurationFiles = List.of();

    public LaunchPlanner(LauncherContext context) {
        this(context, context.metadata());
    }

    public LaunchPlanner(LauncherContext context, IdentityLookup metadata) {
        this.context = context;
        this.metadata = metadata;
        this.settings = context.settings();
        this.container = settings.container();
        this.interfaces = new NetworkInterfaces(context.runner());
        this.self = ProcessCredentials.read(context.proc().resolve("self/status"));
    }

    /// @throws LaunchException with all problems
    public LaunchPlan plan(List<String> arguments) {
        ContainerCommand command = ContainerCommand.parse(arguments, this::help);
        // Rule 1: what is wrong with an agent's settings stops no other command.
        if (command.startsAgent()) {
            diagnostics.problems().addAll(settings.problems(Part.CONTAINER));
            diagnostics.warnings().addAll(VariableNames.warnings(settings.environment()));
        }
        return switch (command.kind()) {
            case AGENT -> agent(command);
            case EXPLICIT_AGENT -> explicitAgent(command);
            case CONSUL, OTHER -> asGiven(command);
        };
    }

    /// The problems of the directories that the planned agent needs.
    public List<Problem> directoryProblems() {
        return directoryProblems;
    }

    /// The planned agent's role, also where the launch is refused.
    public Optional<AgentRole> role() {
        return role;
    }

    /// `agent …`: the launcher completes the command line.
    private LaunchPlan agent(ContainerCommand command) {
        List<String> arguments = command.flags();
        AddressFlags addresses =
                AddressFlags.of(container, interfaces, scriptProblems::add, diagnostics.problems()::add);
        diagnostics.notes().addAll(addresses.notices());
        Privileges privileges = privileges(true, scriptProblems::add);
        Optional<String> local = localConfig(command);
        ExplicitSettings explicit = explicit(arguments, addresses);
        AgentCommandBuilder agent = new AgentCommandBuilder(settings.agent(), explicit, diagnostics);
        role = agent.role();
        if (!agent.isPlain()) {
            discovery =
                    Discovery.of(explicit, settings.agent(), settings.agent().tag(), diagnostics);
        }
        boolean asks = !agent.wanted().isEmpty();
        if (asks) {
            diagnostics.problems().addAll(settings.problems(Part.METADATA));
        }
        if (container.mode() == ContainerSettings.Mode.SUPERVISE && !agent.isPlain()) {
            checkWatch();
        }
        SecretSettings secretSettings = SecretSettings.read(settings.environment(), agent::passesSecret);
        secretSettings.problems().forEach(diagnostics.problems()::add);
        List<Secret> secrets = secretSettings.secrets();
        SetupPlanner.Plan setup = role.isEmpty() ? NO_SETUP : setup(local, command, privileges, secrets);
        if (asks && !settings.problems(Part.METADATA).isEmpty()) {
            throwIfRefused();
        }
        // Also where something is wrong already: all problems come at once.
        Path data = ExplicitSettings.ofArgumentsAlone(arguments)
                .dataDirectory()
                .orElse(container.dataDirectory().value());
        Identity identity = NewServer.tell(identity(agent), role, data, context);
        throwIfRefused();

        if (!agent.isPlain()) {
            warnOfForeignData(data, privileges);
        }
        // If the file can't be checked, assume that it exists.
        boolean hasNodeId = !Files.notExists(data.resolve("node-id"));
        List<String> foundServers =
                new ConsulSearch(clusterSettings(), identity, context.runner()).serversToPass(discovery, diagnostics);
        var host = new AgentCommandBuilder.Host(
                interfaces::has, interfaces::isOnCard, hasNodeId, hostName(), data, foundServers);
        List<Flag> flags = agent.complete(
                List.of(
                        directory("-data-dir=", container.dataDirectory()),
                        directory("-config-dir=", container.configDirectory())),
                setup.withheld(),
                identity,
                host);
        List<String> program = List.of("consul", "agent");
        List<String> words = Stream.concat(program.stream(), flags.stream().flatMap(flag -> flag.words().stream()))
                .toList();
        warn(privileges);
        tellFiles(privileges);
        warnOfRefusalToRejoin(agent);
        if (agent.isAlone()) {
            diagnostics.note("no server to join is set, so this client waits until another agent joins it: set TAG_KEY"
                    + " and TAG_VALUE, or CONSUL_RETRY_JOIN, or give -retry-join");
        }
        role.ifPresent(it -> WatchNotes.add(clusterSettings(), it, diagnostics));
        return new LaunchPlan(
                true,
                role,
                container.mode(),
                program,
                flags,
                privileges,
                setup.steps(),
                execution(privileges, words.subList(0, words.size() - arguments.size()), arguments),
                identity,
                discovery,
                diagnostics.notes(),
                diagnostics.warnings());
    }

    /// `consul agent …`: the command line is the user's alone.
    private LaunchPlan explicitAgent(ContainerCommand command) {
        ExplicitSettings explicit = ExplicitSettings.of(command.flags());
        configurationFiles = explicit.files();
        AgentSettings noVariables = AgentSettings.from(new Environment(Map.of()));
        AgentCommandBuilder agent = new AgentCommandBuilder(noVariables, explicit, new Diagnostics());
        role = agent.role();
        if (!agent.isPlain()) {
            discovery = Discovery.of(explicit, noVariables, settings.agent().tag(), diagnostics);
        }
        // Rule 15: what the variables would add to `agent …` isn't added here.
        List<String> names = new ArrayList<>(settings.environment()
                .present("CONSUL_BIND", "CONSUL_BIND_INTERFACE", "CONSUL_CLIENT", "CONSUL_CLIENT_INTERFACE"));
        names.addAll(settings.agent().names());
        names.addAll(SecretSettings.names(settings.environment()));
        if (!names.isEmpty() && !agent.isPlain()) {
            diagnostics.warn("a command that begins with 'consul agent' gets no flag from variables; not passed to"
                    + " Consul: " + String.join(", ", names) + "; begin it with 'agent' to have them passed");
        }
        warnOfRefusalToRejoin(agent);
        return asGiven(command);
    }

    /// Any command that is run as it was given, behind `consul` where that was left out.
    private LaunchPlan asGiven(ContainerCommand command) {
        Privileges privileges = privileges(command.runsConsul(), scriptProblems::add);
        Optional<String> local = localConfig(command);
        SetupPlanner.Plan setup =
                command.startsAgent() && role.isEmpty() ? NO_SETUP : setup(local, command, privileges, List.of());
        throwIfRefused();
        if (command.startsAgent()) {
            warn(privileges);
            tellFiles(privileges);
            role.ifPresent(it -> WatchNotes.add(clusterSettings(), it, diagnostics));
        }
        return new LaunchPlan(
                command.startsAgent(),
                role,
                command.startsAgent() ? container.mode() : ContainerSettings.Mode.EXEC,
                command.words(),
                List.of(),
                privileges,
                setup.steps(),
                execution(privileges, command.added(), command.given()),
                Identity.unknown(),
                discovery,
                diagnostics.notes(),
                diagnostics.warnings());
    }

    private static ExecCommand execution(Privileges privileges, List<String> leading, List<String> tail) {
        return privileges instanceof Privileges.Dropped user
                ? new ExecCommand(
                        Stream.concat(user.prefix().stream(), leading.stream()).toList(),
                        tail,
                        Map.of("HOME", user.home()))
                : new ExecCommand(leading, tail, Map.of());
    }

    private static Flag directory(String flag, Sourced<Path> directory) {
        return new Flag(List.of(flag + directory.value()), directory.origin());
    }

    private ExplicitSettings explicit(List<String> arguments, AddressFlags addresses) {
        Path directory = container.configDirectory().value();
        boolean removed = container.localConfig().isEmpty()
                && ConfigFile.isOwn(directory.resolve(ContainerSettings.LOCAL_CONFIG_FILE));
        ExplicitSettings explicit = ExplicitSettings.read(
                arguments,
                addresses.flags().stream()
                        .map(words -> new Flag(words.value(), words.origin()))
                        .toList(),
                directory,
                removed ? Optional.of("") : container.localConfig(),
                diagnostics.problems()::add);
        configurationFiles = explicit.files();
        return explicit;
    }

    private Identity identity(AgentCommandBuilder agent) {
        IdentityLookup.Result result = metadata.find(settings.metadata(), agent.wanted());
        if (result instanceof IdentityLookup.NotFound none) {
            metadataProblems.add(
                    new Problem("can't find out who this instance is", String.join("; ", none.remedies())));
            diagnostics.warnings().addAll(none.attempts());
        }
        return result instanceof IdentityLookup.Found(Identity identity)
                ? withInstanceId(identity)
                : Identity.unknown();
    }

    /// Adds the node metadata `instance-id` for a server whose flags needed nothing from EC2. The other servers know
    /// its instance by it when they recover a quorum. EC2 is asked once, and the start goes on without an answer.
    private Identity withInstanceId(Identity identity) {
        boolean isTaggedServer = role.equals(Optional.of(AgentRole.SERVER))
                && clusterSettings().agent().tag().isPresent();
        boolean canAsk = TerminationNotices.isPossible(settings.metadata())
                && settings.problems(Part.METADATA).isEmpty();
        if (!isTaggedServer
                || !canAsk
                || identity.nodeName().isPresent()
                || identity.instanceId().isPresent()) {
            return identity;
        }
        var wanted = EnumSet.of(IdentityField.NODE_NAME, IdentityField.NODE_META);
        if (metadata.find(settings.metadata().tryingOnce(), wanted) instanceof IdentityLookup.Found(Identity found)) {
            return new Identity(
                    found.nodeName(), identity.address(), found.region(), found.nodeMeta(), found.networkMode());
        }
        return identity;
    }

    /// The settings, with what the planned agent's own configuration says about its cluster.
    public Settings clusterSettings() {
        return settings.with(discovery.implied());
    }

    /// The name that Consul takes without `-node`; empty if it can't be read.
    private String hostName() {
        try {
            return Files.readString(context.proc().resolve("sys/kernel/hostname"))
                    .strip();
        } catch (IOException e) {
            return "";
        }
    }

    /// The settings that are used once Consul runs; told now. The EC2 API is asked for instances by tag only.
    private void checkWatch() {
        List<Problem> problems = diagnostics.problems();
        problems.addAll(settings.problems(Part.RECOVERY));
        problems.addAll(settings.problems(Part.HOOKS));
        problems.addAll(settings.problems(Part.SNAPSHOT));
        if (settings.agent().tag().isPresent() || settings.hooks().areSet()) {
            problems.addAll(settings.problems(Part.EC2_API));
        }
        problems.addAll(settings.problems(Part.CONSUL_API));
        problems.addAll(settings.consulApi().tokenFileProblems());
    }

    /// The text of `CONSUL_LOCAL_CONFIG`, if it is to be written (rules 1 and 9): one that Consul can't read ends the
    /// start of an agent, and any other command goes on without it. The launcher's own commands write none.
    private Optional<String> localConfig(ContainerCommand command) {
        Optional<String> text = container.localConfig().filter(_ -> !command.isLauncher());
        Optional<Problem> problem =
                text.flatMap(it -> ConfigurationText.check(it, command.flags(), command.startsAgent()));
        if (command.startsAgent()) {
            problem.ifPresent(scriptProblems::add);
            return text;
        }
        Optional<Problem> any =
                problem.or(() -> text.flatMap(_ -> settings.environment().unreadable("CONSUL_CONFIG_DIR")));
        any.ifPresent(it -> diagnostics.warn(it.what() + ", so CONSUL_LOCAL_CONFIG isn't written; " + it.remedy()));
        return any.isEmpty() ? text : Optional.empty();
    }

    private Privileges privileges(boolean runsConsul, Consumer<Problem> problems) {
        return Privileges.decide(container, runsConsul, self, context.etc(), settings.environment(), problems);
    }

    private SetupPlanner.Plan setup(
            Optional<String> local, ContainerCommand command, Privileges privileges, List<Secret> secrets) {
        if (!command.runsConsul() && local.isEmpty()) {
            return NO_SETUP;
        }
        Optional<Path> ownData = command.kind() == Kind.AGENT
                ? ExplicitSettings.ofArgumentsAlone(command.flags()).dataDirectory()
                : Optional.empty();
        return new SetupPlanner(
                        container,
                        local,
                        command,
                        self,
                        // A wrapper may start an agent, for which the local configuration is to be readable.
                        !command.runsConsul() && self.canChangeOwners() ? privileges(true, _ -> {}) : privileges,
                        settings.environment(),
                        directoryProblems::add)
                .plan(ownData, role.filter(AgentRole.DEV::equals).isEmpty(), secrets);
    }

    private void warn(Privileges privileges) {
        if (privileges instanceof Privileges.Kept kept) {
            kept.warning().ifPresent(diagnostics::warn);
        }
        if (container.mode() == ContainerSettings.Mode.SUPERVISE
                && privileges instanceof Privileges.Dropped user
                && user.uid() != 0
                && !self.canSignalOthers()) {
            diagnostics.warn("no signal will reach Consul, which runs as uid " + user.uid()
                    + ": the capability KILL is missing, so a stop of the container kills it without a leave; add KILL, or"
                    + " start the container as that user");
        }
    }

    /// Names the configuration files, and warns of those that only root can read, as `COPY` leaves them in an image.
    private void tellFiles(Privileges privileges) {
        if (!configurationFiles.isEmpty()) {
            diagnostics
                    .notes()
                    .add("Consul reads "
                            + configurationFiles.stream().map(Path::toString).collect(Collectors.joining(", ")));
        }
        if (privileges instanceof Privileges.Dropped user) {
            configurationFiles.stream()
                    .flatMap(file -> user.refusalToRead(file).stream())
                    .forEach(why -> diagnostics.warn(why + ", so Consul won't start: give it mode 0644"));
        }
    }

    /// Consul's files are for its user only, and that changes with an image or a setting.
    private void warnOfForeignData(Path data, Privileges privileges) {
        Path file = data.resolve("node-id");
        Optional<String> why = privileges instanceof Privileges.Dropped user
                ? user.refusalToRead(file)
                : Optional.of(file + " can't be read").filter(_ -> Files.exists(file) && !Files.isReadable(file));
        why.ifPresent(it -> diagnostics.warn(
                it + ", so Consul won't start: give all of " + data + " to the user that it runs as (chown -R)"));
    }

    private void warnOfRefusalToRejoin(AgentCommandBuilder agent) {
        agent.refusalToRejoin(container.dataDirectory().value(), context.clock().instant())
                .ifPresent(diagnostics::warn);
    }

    private String help(String word) {
        try {
            return context.runner().run(List.of("consul", "--help", word)).output();
        } catch (IOException e) {
            return "";
        }
    }

    private void throwIfRefused() {
        List<String> lines = Stream.of(scriptProblems, directoryProblems, diagnostics.problems(), metadataProblems)
                .flatMap(List::stream)
                .map(Problem::line)
                .toList();
        if (!lines.isEmpty()) {
            int code = !scriptProblems.isEmpty() || !directoryProblems.isEmpty()
                    ? LaunchException.FAILED
                    : diagnostics.problems().isEmpty() ? LaunchException.UNAVAILABLE : LaunchException.CONFIGURATION;
            throw new LaunchException(code, lines, diagnostics.warnings());
        }
    }
}
