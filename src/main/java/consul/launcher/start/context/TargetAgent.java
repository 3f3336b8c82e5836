package consul.launcher.start.context;

import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.Addresses;
import consul.launcher.agent.config.AgentArguments;
import consul.launcher.agent.config.CertificateExpiry;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.process.DiskWait;
import consul.launcher.host.process.RunningAgents;
import consul.launcher.host.process.RunningAgents.Agent;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The running agent that a command such as `ready` or `recovery` refers to, as one search of `/proc` has found it.
///
/// There can be several: a host's PID namespace also has the agents of its containers. A command refers to the agent
/// that uses `CONSUL_DATA_DIR`, or else to those in its network namespace, or else to those that it reaches in another.
public record TargetAgent(Settings settings, Path proc, List<Agent> candidates) {

    public static TargetAgent find(LauncherContext context) {
        return new TargetAgent(context.settings(), context.proc(), search(context.settings(), context.proc()));
    }

    /// The settings of Consul's API, with the token read from its file.
    ///
    /// @throws LaunchException if they have a problem
    public static ConsulApiSettings apiSettings(Settings all) {
        List<Problem> problems = new ArrayList<>(all.problems(Part.CONSUL_API));
        ConsulApiSettings api = all.consulApi().withTokenOfFile(problems::add);
        LaunchException.throwIfAny(problems);
        return api;
    }

    /// As above, with what follows from the running agent's configuration, such as the other servers' HTTPS port.
    public ConsulApiSettings apiSettingsOfCluster() {
        return apiSettings(withServersHttps(
                settings.with(process().map(TargetAgent::impliedBy).orElse(Map.of())), arguments()));
    }

    /// These settings, and the servers' HTTPS if it doesn't follow from them only because this command can't read the
    /// agent's configuration.
    ///
    /// @param agents the arguments by which the agent's API is found
    public Settings withServersHttps(Settings known, List<List<String>> agents) {
        if (known.security().serversHaveHttps() || canReadConfiguration()) {
            return known;
        }
        return known.with(new ServersHttps(settings, agents).variables());
    }

    private static Map<String, String> impliedBy(Agent agent) {
        return Discovery.of(configurationOf(agent), agent.workingDirectory(), Optional.empty(), new Diagnostics())
                .implied();
    }

    /// Whether this command reads the same files as the agent.
    private boolean canReadConfiguration() {
        return process()
                .filter(agent -> configurationOf(agent).explicit().isWhollyKnown())
                .filter(agent -> AgentArguments.parse(agent.arguments())
                        .all("config-file", "config-dir")
                        .map(File::new)
                        .allMatch(file -> file.isAbsolute() && agent.means(file.toPath(), file.toPath())))
                .isPresent();
    }

    /// @throws LaunchException as [#apiSettings] does
    public ConsulClient client(Duration timeout) throws TlsException {
        return client(apiSettingsOfCluster(), timeout);
    }

    /// As above, for a caller that asks only the local agent.
    public ConsulClient client(ConsulApiSettings api, Duration timeout) throws TlsException {
        return new ConsulClient(ApiLocator.api(api, arguments()), api, timeout);
    }

    /// The agent's API for a command that replaces the whole state of a cluster. Refuses to choose among several
    /// agents.
    public Address onlyApi(ConsulApiSettings api) {
        if (api.address().isEmpty() && candidates.size() > 1) {
            String remedy = "set CONSUL_HTTP_ADDR to the address of the one that is meant";
            throw new LaunchException(LaunchException.FAILED, candidates.size() + " agents run here: " + remedy);
        }
        return ApiLocator.api(api, arguments());
    }

    public CertificateExpiry certificates() {
        List<String> arguments = process().map(Agent::arguments).orElse(List.of());
        return new CertificateExpiry(settings.environment(), ExplicitSettings.of(arguments));
    }

    /// The arguments of each agent that the command may refer to.
    public List<List<String>> arguments() {
        return candidates.stream().map(TargetAgent::definingArguments).toList();
    }

    /// Uses no variables: the process's arguments already contain everything that was derived from them.
    static ConfiguredAgent configurationOf(Agent agent) {
        var noVariables = new AgentSettings(new Environment(Map.of()));
        return new ConfiguredAgent(noVariables, ExplicitSettings.of(definingArguments(agent)));
    }

    /// Leaves out the flag with which the launcher defers the bootstrap, because it would hide how many servers the
    /// user expects.
    static List<String> definingArguments(Agent agent) {
        return agent.arguments().stream()
                .filter(word -> !AgentArguments.DEFERRALS.contains(word))
                .toList();
    }

    /// The container's command that has started the agent. If that isn't known, it has all of Consul's arguments.
    public static List<String> commandOf(Agent agent) {
        return agent.argumentsOfRun()
                .orElseGet(() -> Stream.concat(Stream.of("agent"), agent.arguments().stream())
                        .toList());
    }

    /// The process of the agent that the command refers to; empty if there is none, or more than one.
    public Optional<Agent> process() {
        return candidates.size() == 1 ? Optional.of(candidates.getFirst()) : Optional.empty();
    }

    /// Whether that process waits this long for a disk. Then even a read of a cached file can wait, to store its access
    /// time, and no signal ends a command that waits there. If there is no such process, a killed Consul counts.
    public boolean waitsForDisk(Duration time) {
        List<Path> processes = process().map(agent -> List.of(agent.process())).orElseGet(this::killed);
        return processes.stream().anyMatch(process -> DiskWait.lasts(process, time));
    }

    private List<Path> killed() {
        return RunningAgents.ending(proc).stream().filter(this::mayBeMeant).toList();
    }

    /// False if the launcher of that Consul and this command both set `CONSUL_DATA_DIR`, and to different paths.
    private boolean mayBeMeant(Path process) {
        Optional<Path> own = settings.environment().value(Variables.CONSUL_DATA_DIR);
        Optional<Path> its = RunningAgents.environmentOfParent(process).value(Variables.CONSUL_DATA_DIR);
        return own.isEmpty() || its.isEmpty() || own.equals(its);
    }

    /// The data directory of the agent that the command refers to, if a launcher keeps its files there. Returns
    /// `CONSUL_DATA_DIR` if there is no such directory, or more than one.
    public Path dataDirectory() {
        Set<Path> found = new HashSet<>();
        for (Agent agent : candidates) {
            Optional<Path> data = ExplicitSettings.dataDirectory(agent.arguments());
            if (data.isPresent() && Files.isDirectory(data.get().resolve("launcher"))) {
                found.add(data.get());
            }
        }
        return found.size() == 1 ? found.iterator().next() : configured(settings);
    }

    private static List<Agent> search(Settings settings, Path proc) {
        List<Agent> all = RunningAgents.all(proc);
        Stream<Predicate<Agent>> signs = Stream.of(
                agent -> ApiLocator.uses(agent, configured(settings)),
                Agent::isInThisNetwork,
                agent -> !isLoopback(apiOf(agent, settings)));
        return signs.map(sign -> all.stream().filter(sign).toList())
                .filter(agents -> !agents.isEmpty())
                .findFirst()
                .orElseGet(() -> onlyPublished(all, settings));
    }

    /// The agent whose container publishes its API on loopback. None if that port can be any of several agents'.
    private static List<Agent> onlyPublished(List<Agent> agents, Settings settings) {
        List<Agent> published = agents.stream()
                .filter(agent -> apiOf(agent, settings) instanceof Address.Tcp api && ApiLocator.isOpen(api))
                .toList();
        return published.size() == 1 ? published : List.of();
    }

    private static Address apiOf(Agent agent, Settings settings) {
        return ApiLocator.api(settings.consulApi(), List.of(agent.arguments()));
    }

    private static boolean isLoopback(Address api) {
        return api instanceof Address.Tcp tcp && (tcp.host().equals("localhost") || Addresses.isLoopback(tcp.host()));
    }

    private static Path configured(Settings settings) {
        return settings.container().dataDirectory().value();
    }
}
