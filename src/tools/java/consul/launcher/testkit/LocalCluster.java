package consul.launcher.testkit;

import static consul.launcher.testkit.Unchecked.io;

import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Real Consul agents on loopback addresses, each started by a launcher of its own, which asks the mock EC2 who it
/// is. Closing it stops whatever still runs: clients first, so that servers are there to hear them leave.
public final class LocalCluster implements AutoCloseable {

    /// How long a test waits for something to become true among agents: seconds on an idle machine.
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    /// A variable with a value of its own for each cluster: finds the processes that outlive their agent, and no
    /// others.
    private static final String MARK = "LOCAL_CLUSTER_MARK";

    /// The parent-death watchdog of a launcher ends a moment after it; on a busy machine it may be a long one.
    private static final Duration GRACE = Duration.ofSeconds(30);

    /// What starts an agent.
    public enum Entrypoint {
        LAUNCHER,
        /// The launcher, with a command that begins with `consul agent`.
        CONSUL_AGENT,
        /// A task's own entry point, which starts Consul without the launcher.
        SHELL,
        /// The stand-in for the official image's script, which reads none of the launcher's variables.
        SCRIPT
    }

    private static final Path SCRIPT = Path.of("bin/lib/image/stand-in/docker-entrypoint.sh");

    private final Path launcher;
    private final RealConsul consul;
    private final Path directory;
    private final List<String> join;
    private final Ec2Mock ec2;
    private final List<LocalAgent> agents = new ArrayList<>();
    private final Map<LocalAgent.Spec, Path> otherLaunchers = new ConcurrentHashMap<>();
    private final Map<LocalAgent.Spec, List<Object>> ownPrefixes = new ConcurrentHashMap<>();
    private final String mark = UUID.randomUUID().toString();
    private volatile Optional<InstanceNetwork> network = Optional.empty();
    private volatile List<Object> prefix = List.of();
    private boolean closed;
    private volatile String token = "";

    /// @param launcher the program `consul-launcher`
    /// @param directory an existing one; gets the agents' data and logs
    /// @param join what all agents are told by `CONSUL_RETRY_JOIN`, and as many servers are expected
    public LocalCluster(Path launcher, RealConsul consul, Path directory, List<String> join) {
        this(launcher, consul, directory, join, Options.loopback());
    }

    /// @param options what the mock EC2 starts with
    public LocalCluster(Path launcher, RealConsul consul, Path directory, List<String> join, Options options) {
        this.launcher = launcher.toAbsolutePath();
        this.consul = consul;
        this.directory = directory.toAbsolutePath();
        this.join = List.copyOf(join);
        this.ec2 = Ec2Mock.start(options);
    }

    /// Of the launcher that this build made, and the Consul of this machine.
    public static LocalCluster ofBuiltLauncher(Path directory, List<String> join) {
        return ofBuiltLauncher(directory, join, Options.loopback());
    }

    public static LocalCluster ofBuiltLauncher(Path directory, List<String> join, Options options) {
        return new LocalCluster(
                Command.LAUNCHER.resolve("consul-launcher"), RealConsul.find(), directory, join, options);
    }

    /// Waits until something is true among agents.
    public static void until(String what, Callable<Boolean> condition) {
        Eventually.until(what, PATIENCE, condition);
    }

    public static void until(Supplier<String> what, Callable<Boolean> condition) {
        value(what, () -> condition.call() ? Optional.of(true) : Optional.empty());
    }

    public static <T> T value(Supplier<String> what, Callable<Optional<T>> source) {
        return Eventually.value(what, PATIENCE, source);
    }

    /// Creates a directory for what the agents share.
    public Path share(String name) {
        return io(() -> Files.createDirectories(directory.resolve(name)));
    }

    /// The program `consul-launcher`.
    public Path launcher() {
        return launcher;
    }

    /// Gives an instance another `consul-launcher`, such as that of another revision.
    public void useLauncher(LocalAgent.Spec spec, Path other) {
        otherLaunchers.put(spec, other.toAbsolutePath());
    }

    /// Gives an instance a bash script in the place of `consul-launcher`. The real one is `$launcher` there.
    public void wrapLauncher(LocalAgent.Spec spec, String lines) {
        Path wrapper = share("wrapper-" + spec.id()).resolve("consul-launcher");
        io(() -> Files.writeString(wrapper, "#!/usr/bin/env bash\nlauncher='" + launcher + "'\n" + lines + "\n"));
        io(() -> Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwx------")));
        useLauncher(spec, wrapper);
    }

    private Path launcherOf(LocalAgent.Spec spec) {
        return otherLaunchers.getOrDefault(spec, launcher);
    }

    /// Runs each instance in a namespace of this network. To be called before the first start.
    public void useNetwork(InstanceNetwork instances) {
        network = Optional.of(instances);
    }

    /// Puts these words before each command on an instance. To be called before the first start.
    public void usePrefix(List<Object> words) {
        prefix = words;
    }

    /// As above, for one instance.
    public void usePrefix(LocalAgent.Spec spec, List<Object> words) {
        ownPrefixes.put(spec, words);
    }

    /// A command that runs on an instance.
    private Command commandOn(LocalAgent.Spec spec, Object... words) {
        List<String> enter = network.map(it -> it.enter(spec.address())).orElse(List.of());
        return Command.of(enter, prefix, ownPrefixes.getOrDefault(spec, List.of()), words)
                .without("");
    }

    /// Where the instances reach the mock's APIs.
    public String apiEndpoint() {
        return ec2.endpoint(network.map(InstanceNetwork::gateway).orElse("127.0.0.1"));
    }

    /// On loopback the mock knows an instance by the address that it connects to, otherwise by the one it comes from.
    private String metadataEndpoint(LocalAgent.Spec spec) {
        return network.isPresent() ? apiEndpoint() : ec2.endpoint(spec.address());
    }

    public RealConsul consul() {
        return consul;
    }

    /// The ACL token with which the agents are asked from now on.
    public void useToken(String secret) {
        token = secret;
    }

    /// That of [#useToken], or an empty text.
    public String token() {
        return token;
    }

    public Ec2Mock ec2() {
        return ec2;
    }

    /// All that were started, in order.
    public synchronized List<LocalAgent> agents() {
        return List.copyOf(agents);
    }

    /// The agents that weren't stopped.
    public List<LocalAgent> running() {
        return agents().stream().filter(LocalAgent::isExpected).toList();
    }

    /// The one that was started last on this instance.
    public LocalAgent agent(String id) {
        return agents().reversed().stream()
                .filter(agent -> agent.spec().id().equals(id))
                .findFirst()
                .orElseThrow(() -> new NoSuchElementException("no agent was started on " + id));
    }

    /// Waits until all that run know the same leader and each other as alive, and all servers among them are raft
    /// peers.
    ///
    /// @throws AssertionError if they don't, or as soon as one of them ends
    public void awaitFormed() {
        List<LocalAgent> expected = running();
        List<String> servers = expected.stream()
                .filter(agent -> agent.spec().role() == LocalAgent.Role.SERVER)
                .map(agent -> agent.spec().raftAddress())
                .sorted()
                .toList();
        Eventually.value(
                () -> "a leader and " + expected.size() + " living members; " + seenBy(expected),
                PATIENCE,
                () -> ended(expected)
                        .or(() -> expected.stream().findFirst().filter(any -> hasFormed(expected, servers))));
        ended(expected).ifPresent(agent -> {
            throw new AssertionError("the agent " + agent + " ended by itself, with exit code "
                    + agent.process().await().exitCode() + "\n" + agent.logTail());
        });
    }

    /// Waits until autopilot lists the server as a healthy voter, which can be seconds after it is ready.
    public void awaitVoter(LocalAgent server) {
        // Before its Consul runs, `ready` would ask another agent of this machine.
        until(server::logTail, server::answers);
        until(server::logTail, () -> ask(server, "ready", "--voter").exitCode() == 0);
    }

    private static Optional<LocalAgent> ended(List<LocalAgent> agents) {
        return agents.stream().filter(agent -> !agent.process().isAlive()).findFirst();
    }

    private static String seenBy(List<LocalAgent> agents) {
        return agents.stream()
                .map(agent ->
                        agent + " sees the leader " + agent.leader().orElse("none") + " and alive " + agent.living())
                .collect(Collectors.joining("; "));
    }

    private static boolean hasFormed(List<LocalAgent> agents, List<String> servers) {
        Optional<String> leader = agents.getFirst().leader();
        if (leader.isEmpty()
                || !agents.stream().allMatch(agent -> agent.leader().equals(leader))) {
            return false;
        }
        Set<String> ids = agents.stream().map(agent -> agent.spec().id()).collect(Collectors.toSet());
        return agents.getFirst().peers().equals(servers)
                && agents.stream().allMatch(agent -> agent.living().containsAll(ids));
    }

    /// Launches an instance with the servers' tag, and starts nothing on it.
    public void launchInstance(LocalAgent.Spec spec) {
        ec2.command("launch", spec.instance() + ",tag:Role=consul");
    }

    /// Launches the instance if there is none yet, and the agent on it, with `run agent`.
    ///
    /// @param more variables beside or instead of the usual ones
    /// @param arguments behind `agent`
    public LocalAgent start(LocalAgent.Spec spec, Map<String, String> more, String... arguments) {
        return start(Entrypoint.LAUNCHER, spec, more, List.of(arguments));
    }

    /// As above, by any entrypoint.
    public synchronized LocalAgent start(
            Entrypoint entrypoint, LocalAgent.Spec spec, Map<String, String> more, List<String> arguments) {
        if (closed) {
            throw new IllegalStateException("the cluster is closed");
        }
        if (!ec2.has(spec.id())) {
            launchInstance(spec);
        }
        Map<String, String> environment = environment(spec);
        environment.putAll(more);
        Path log = directory.resolve(spec.id() + ".log");
        for (String directory : List.of("CONSUL_DATA_DIR", "CONSUL_CONFIG_DIR")) {
            io(() -> Files.createDirectories(Path.of(environment.get(directory))));
        }
        List<Object> program = switch (entrypoint) {
            case LAUNCHER -> List.of(launcherOf(spec), "run");
            case CONSUL_AGENT -> List.of(launcherOf(spec), "run", "consul");
            case SHELL -> List.of("sh", "-ec", "exec consul \"$@\"", "sh");
            case SCRIPT -> List.of("sh", SCRIPT.toAbsolutePath());
        };
        // Under nohup, or in the background, it would ignore some signals.
        Running process = commandOn(spec, "env", "--default-signal", program, "agent", arguments)
                .with(environment)
                .to(log)
                .start();
        LocalAgent agent = new LocalAgent(spec, environment, log, process, () -> token);
        agents.add(agent);
        return agent;
    }

    public LocalAgent start(LocalAgent.Spec spec) {
        return start(spec, Map.of());
    }

    /// What `consul-launcher` says when it is called in the agent's place, with `plan agent` for example.
    public Running.Finished ask(LocalAgent agent, String... arguments) {
        return command(agent, arguments).run();
    }

    /// The command of [#ask], for a caller that changes it, or waits longer.
    public Command command(LocalAgent agent, String... arguments) {
        return commandOn(agent.spec(), launcherOf(agent.spec()), arguments).with(agent.environment());
    }

    /// Runs a line of shell in the agent's place, as a health check of the type `CMD-SHELL` is run.
    public Running.Finished shell(LocalAgent agent, String line) {
        return runOnPath(agent, "sh", "-c", line);
    }

    /// As above. After the timeout it is killed, and so fails.
    public Running.Finished shell(LocalAgent agent, String line, Duration timeout) {
        return runOnPath(agent, "timeout", "--signal=KILL", timeout.toSeconds(), "sh", "-c", line);
    }

    private Running.Finished runOnPath(LocalAgent agent, Object... words) {
        return commandBeside(agent, words).run();
    }

    /// Any command in the agent's place, with its variables and its programs.
    public Command commandBeside(LocalAgent agent, Object... words) {
        return commandOn(agent.spec(), words)
                .with(agent.environment())
                .before(launcherOf(agent.spec()).resolveSibling(""));
    }

    /// The variables of an agent that outlives all others: it joins whatever runs at these addresses, since Consul
    /// can't be told where the EC2 API is, and its launcher finds servers by their tag.
    ///
    /// @param configuration members of Consul's configuration, each with a comma behind it
    public Map<String, String> variables(String configuration, List<String> join) {
        String addresses = "[\"" + String.join("\", \"", join) + "\"]";
        return new TreeMap<>(Map.of(
                "CONSUL_LOCAL_CONFIG",
                        "{" + configuration + "\"retry_interval\": \"1s\", \"retry_join\": " + addresses + "}",
                "CONSUL_RETRY_JOIN", "",
                "TAG_KEY", "Role",
                "TAG_VALUE", "consul",
                "AWS_REGION", "eu-central-1",
                "AWS_ACCESS_KEY_ID", "mock",
                "AWS_SECRET_ACCESS_KEY", "mock",
                "AWS_ENDPOINT_URL_EC2", apiEndpoint()));
    }

    /// Everything that the launcher on this instance is told: nothing of this process's own settings gets in.
    private Map<String, String> environment(LocalAgent.Spec spec) {
        Map<String, String> environment = AwsIsolation.withDefaults(Map.of());
        environment.put(MARK, mark);
        Path home = directory.resolve(spec.id());
        environment.put(
                "PATH",
                String.join(
                        File.pathSeparator,
                        consul.binary().resolveSibling("").toString(),
                        System.getenv("PATH"),
                        launcherOf(spec).resolveSibling("").toString()));
        environment.put("HOME", directory.toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("LANG", "C.UTF-8");
        // No call home; a leader and a join soon: Consul's defaults suit larger networks.
        environment.put("CHECKPOINT_DISABLE", "1");
        environment.put(
                "CONSUL_LOCAL_CONFIG", "{\"performance\": {\"raft_multiplier\": 1}, \"retry_interval\": \"1s\"}");
        // As the current user: the user consul exists in the image only.
        environment.put("CONSUL_DISABLE_PERM_MGMT", "1");
        environment.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        environment.put("CONSUL_CONFIG_DIR", home.resolve("config").toString());
        environment.put("CONSUL_BIND", bindFlags(spec));
        environment.put("CONSUL_CLIENT", "-client=" + (spec.stack() == IpStack.SINGLE ? spec.address() : "0.0.0.0"));
        environment.put("CONSUL_RETRY_JOIN", String.join(" ", join));
        environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadataEndpoint(spec));
        // The second of the default is short where many start at once on a machine with few cores.
        environment.put("AWS_METADATA_SERVICE_TIMEOUT", "20");
        if (spec.role() == LocalAgent.Role.SERVER) {
            environment.put("CONSUL_SERVER", "true");
            environment.put("BOOTSTRAP_EXPECT", Integer.toString(join.size()));
        }
        return environment;
    }

    private static String bindFlags(LocalAgent.Spec spec) {
        return switch (spec.stack()) {
            case SINGLE -> "-bind=" + spec.address();
            case DUAL -> "-bind=::";
            case DUAL_AT_IPV4 -> "-bind=:: -advertise=" + spec.address();
        };
    }

    /// Stops what still runs.
    ///
    /// @throws AssertionError if something had to be killed, or was left
    @Override
    public synchronized void close() {
        closed = true;
        List<String> problems = new ArrayList<>();
        stop(LocalAgent.Role.CLIENT, problems);
        stop(LocalAgent.Role.SERVER, problems);
        ec2.close();
        try {
            Eventually.until(
                    "the end of all processes", GRACE, () -> leftovers().isEmpty());
        } catch (AssertionError e) {
            List<ProcessHandle> left = leftovers();
            problems.add("killed " + left.stream().map(ProcessHandle::info).toList());
            Running.kill(left);
        }
        agents.forEach(agent -> new Generated(agent.data()).remove());
        if (!problems.isEmpty()) {
            throw new AssertionError("the stop left something: " + String.join("; ", problems));
        }
    }

    private List<ProcessHandle> leftovers() {
        try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
            return all.filter(process -> {
                        try {
                            return Files.readString(
                                            Path.of("/proc", Long.toString(process.pid()), "environ"),
                                            StandardCharsets.ISO_8859_1)
                                    .contains(MARK + "=" + mark);
                        } catch (IOException e) {
                            // It has ended meanwhile, or belongs to another user.
                            return false;
                        }
                    })
                    .toList();
        }
    }

    /// All of a role at once.
    private void stop(LocalAgent.Role role, List<String> problems) {
        List<LocalAgent> running = agents.stream()
                .filter(agent -> agent.spec().role() == role && agent.process().isAlive())
                .toList();
        for (LocalAgent agent : running) {
            try {
                agent.process().signal("TERM");
            } catch (AssertionError e) {
                // It ended by itself just now.
            }
        }
        for (LocalAgent agent : running) {
            try {
                agent.process().await(PATIENCE);
            } catch (AssertionError e) {
                problems.add(agent + " ignored TERM for " + PATIENCE.toSeconds() + " s");
                agent.process().close();
            }
        }
    }
}
