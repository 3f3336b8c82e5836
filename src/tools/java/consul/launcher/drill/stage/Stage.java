package consul.launcher.drill.stage;

import static consul.launcher.testkit.Unchecked.io;
import static consul.launcher.testkit.Unchecked.read;

import consul.launcher.mockec2.Options;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.InstanceNetwork;
import consul.launcher.testkit.InstanceNetwork.Cut;
import consul.launcher.testkit.InstanceNetwork.Traffic;
import consul.launcher.testkit.IpStack;
import consul.launcher.testkit.Ipv6Aws;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.LocalCluster.Entrypoint;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Resolver;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The servers of one scenario, on addresses of its own, and what happened to them when.
public final class Stage implements AutoCloseable {

    /// Of each launcher's log: enough for two recovery plans and what led to them.
    private static final int LINES_SHOWN = 100;

    private static final int FIRST = 11;
    private static final int LAST = 29;
    private static final int FIRST_CLIENT = 41;
    private static final int FIRST_OTHER = 51;

    /// How many addresses of the run's subnet a stage has. That leaves room for two neighbours.
    private static final int ADDRESSES = 80;

    private static final String GROUP = "servers";
    private static final String GROUP_WITHOUT_HOOKS = "plain-servers";

    /// Consul's own.
    public static final int DEFAULT_RAFT_MULTIPLIER = 5;

    private final Path directory;
    private final Run run;
    private final Scenario scenario;
    private final boolean defaults;
    private final boolean replaces;
    private final boolean hooks;
    private final PrintStream out;
    private final Instant start;
    private final Map<String, String> figures = new LinkedHashMap<>();
    private final List<LocalAgent> servers = new CopyOnWriteArrayList<>();
    private final Writes writes = new Writes(servers, this::note);
    private final String subnet;
    private final int addressOffset;
    private final List<Stage> neighbours = new CopyOnWriteArrayList<>();
    private final LocalCluster cluster;
    private final Optional<InstanceNetwork> network;

    /// The instances that are stopped or terminated. In a network they answer no packet, not even by a reset.
    private final Map<LocalAgent.Spec, Cut> poweredOff = new ConcurrentHashMap<>();

    private final Map<String, String> variables = new ConcurrentHashMap<>();
    private final Map<LocalAgent.Role, Map<String, String>> variablesOfRole = new ConcurrentHashMap<>();
    private final Map<LocalAgent.Role, List<String>> scriptFlags = new ConcurrentHashMap<>();
    private final Set<LocalAgent.Spec> joiningByTag = ConcurrentHashMap.newKeySet();
    private volatile String configuration = "";
    private volatile String serverConfiguration = "";
    private int nextClient = FIRST_CLIENT;
    private boolean joinsOthers = true;
    private int nextOther = FIRST_OTHER;
    private int next = FIRST;
    private int raftMultiplier;

    /// While agents are started by the official script: the node name of each.
    private Optional<Function<LocalAgent.Spec, String>> scriptNames = Optional.empty();

    /// @param directory is created, and gets the agents' data and logs
    /// @param out for the timeline
    public Stage(Path launcher, RealConsul consul, Path directory, Run run, PrintStream out) {
        this(launcher, consul, directory, run, out, Instant.now(), 0);
    }

    private Stage(
            Path launcher,
            RealConsul consul,
            Path directory,
            Run run,
            PrintStream out,
            Instant start,
            int addressOffset) {
        this.start = start;
        this.addressOffset = addressOffset;
        this.directory = directory;
        this.run = run;
        this.scenario = run.scenario();
        this.defaults = run.defaults();
        this.replaces = scenario.isReplacement() || scenario == Scenario.LAST_COPY || scenario == Scenario.IPV6;
        this.hooks = run.hooks();
        this.out = out;
        this.raftMultiplier = defaults ? DEFAULT_RAFT_MULTIPLIER : 1;
        io(() -> Files.createDirectories(directory));
        subnet = run.subnet();
        network =
                run.needsNamespaces() ? Optional.of(new InstanceNetwork(subnet, run.isDualStack())) : Optional.empty();
        Options mock = scenario == Scenario.IPV6 ? new Ipv6Aws(directory).create() : Options.loopback();
        cluster = new LocalCluster(launcher, consul, directory, addresses(FIRST, FIRST + scenario.servers() - 1), mock);
        network.ifPresent(cluster::useNetwork);
        cluster.ec2().command("group", "name=" + GROUP + (hooks ? ",launch=launch,termination=leave,timeout=60" : ""));
    }

    /// Adds a stage for an independent cluster, with its own addresses and EC2 mock. It shares this stage's timeline,
    /// and is closed with it.
    public Stage addNeighbour() {
        int number = neighbours.size() + 1;
        Path home = cluster.share("neighbour-" + number);
        var neighbour = new Stage(cluster.launcher(), cluster.consul(), home, run, out, start, number * ADDRESSES);
        neighbours.add(neighbour);
        return neighbour;
    }

    /// Closes the neighbours and deletes their files, so that new ones can take their place.
    public void removeNeighbours() {
        for (Stage neighbour : neighbours) {
            neighbour.close();
            Unchecked.delete(neighbour.directory);
        }
        neighbours.clear();
    }

    private List<String> addresses(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(this::address).toList();
    }

    public String address(int number) {
        return subnet + (addressOffset + number);
    }

    /// Where a server of this process listens for the instances: at this address, or else at their network's gateway.
    public String listenAddress(String onLoopback) {
        return network.map(InstanceNetwork::gateway).orElse(onLoopback);
    }

    /// Whether no timer is to be shortened.
    public boolean hasDefaultTimes() {
        return defaults;
    }

    public long seed() {
        return run.seed();
    }

    public Optional<Path> otherLauncher() {
        return run.otherLauncher();
    }

    public LocalCluster cluster() {
        return cluster;
    }

    /// Those that run, oldest first.
    public List<LocalAgent> servers() {
        return List.copyOf(servers);
    }

    /// Figures of the report, by name.
    public Map<String, String> figures() {
        return figures;
    }

    public void figure(String name, Object value) {
        figures.put(name, value.toString());
    }

    public void figure(String name, Instant from, Instant to) {
        figure(name, Duration.between(from, to));
    }

    public void figure(String name, Duration time) {
        figure(name, String.format("%.1f s", time.toMillis() / 1000.0));
    }

    /// For how long an instance is `shutting-down` before it is `terminated`: 45 s is usual.
    private int shuttingDown() {
        return defaults ? 45 : 5;
    }

    /// From the loss of the quorum to a leader. Half a minute of it is the time between the two answers of EC2 that
    /// prove a death.
    public Duration longestRecovery() {
        return Duration.ofSeconds(defaults ? 180 : 75);
    }

    /// A figure that `--check` insists on; on a busy machine it may be missed.
    public void figure(String name, Duration time, Duration most) {
        figure(name, time);
        if (time.compareTo(most) > 0) {
            miss(name, most.toSeconds() + " s");
        }
    }

    /// As above, for a count.
    public void figure(String name, long count, long most) {
        figure(name, count);
        if (count > most) {
            miss(name, most);
        }
    }

    /// As above, for any number.
    public void figure(String name, double value, double most) {
        figure(name, String.format(Locale.ROOT, "%.1f", value));
        if (value > most) {
            miss(name, String.format(Locale.ROOT, "%.1f", most));
        }
    }

    /// Shows the logs, since a miss can rarely be repeated, and the run's files are deleted.
    private void miss(String name, Object most) {
        figure(name + " NOT REACHED", most);
        note(name + " NOT REACHED: " + most);
        showLogs();
    }

    /// A line of the timeline.
    public void note(String text) {
        double seconds = Duration.between(start, Instant.now()).toMillis() / 1000.0;
        out.println(String.format("    %7.1f s  %s", seconds, text));
    }

    public void form(int count) {
        for (int i = 0; i < count; i++) {
            launch();
        }
        cluster.awaitFormed();
        until("writes", () -> writes.acknowledged() > 20);
        until(
                "every launcher to know its servers, or every instance to be in service",
                () -> servers.stream().allMatch(replaces ? this::isInService : this::isPreparedForRecovery));
        note(count + " servers form a cluster, " + writes.acknowledged() + " writes are acknowledged");
    }

    private boolean isInService(LocalAgent server) {
        return !cluster.ec2().groupWaitsFor(server.spec().id());
    }

    public boolean isPreparedForRecovery(LocalAgent server) {
        return Files.exists(launcherFile(server, "owner"))
                && read(launcherFile(server, "ledger")).contains("\ncomplete ");
    }

    /// Forms the cluster by the official script, with host names as node names. They are passed by `-node`, since all
    /// servers share one host here. The launcher never gets that flag.
    public void formByScript() {
        useScript(spec -> "ip-" + spec.address().replace('.', '-'));
        for (int i = 0; i < scenario.servers(); i++) {
            launch();
        }
        awaitVoters(servers.getFirst(), scenario.servers());
        until("writes", () -> writes.acknowledged() > 20);
    }

    /// Starts agents by the official script from now on.
    public void useScript(Function<LocalAgent.Spec, String> nodeName) {
        scriptNames = Optional.of(nodeName);
    }

    /// Further flags for the agents that the script starts from now on.
    public void setScriptFlags(LocalAgent.Role role, List<String> flags) {
        scriptFlags.put(role, flags);
    }

    /// From now on Consul's own retry-join finds only the agent itself, which ends it.
    public void joinByLauncherOnly() {
        joinsOthers = false;
    }

    public void useLauncher() {
        scriptNames = Optional.empty();
    }

    public void writeToReadyServersOnly() {
        writes.awaitReadiness();
    }

    public void endWrites() {
        writes.close();
    }

    public int acknowledged() {
        return writes.acknowledged();
    }

    /// Sets a variable for the agents that are started from now on.
    public void set(String name, String value) {
        variables.put(name, value);
    }

    /// The variables of a task definition. Those of [#set] beat them.
    public void setForRole(LocalAgent.Role role, Map<String, String> environment) {
        variablesOfRole.put(role, environment);
    }

    /// Adds members to the configuration of the agents that are started from now on.
    public void configure(String json) {
        configuration = json + ", ";
    }

    /// As above, for members that only servers may have.
    public void configureServers(String json) {
        serverConfiguration = json + ", ";
    }

    /// For the agents that are started from now on.
    public void useRaftMultiplier(int multiplier) {
        raftMultiplier = multiplier;
    }

    /// That member of Consul's configuration, with a comma behind it.
    public String performance() {
        return "\"performance\": {\"raft_multiplier\": " + raftMultiplier + "}, ";
    }

    /// Launches an instance and starts a server on it.
    public LocalAgent launch() {
        int number = next++;
        LocalAgent.Spec spec = serverSpec(number);
        if (Scenario.alarms().contains(scenario)) {
            spec = spec.inZone("eu-central-1" + "abc".charAt(number % 3));
        }
        String group = "tag:aws:autoscaling:groupName=" + (replaces ? GROUP : GROUP_WITHOUT_HOOKS);
        cluster.ec2().command("launch", spec.instance() + ",tag:Role=consul," + group);
        if (run.isSecond(number) && run.otherLauncher().isPresent()) {
            cluster.useLauncher(spec, run.otherLauncher().get());
            note(spec.id() + " gets the other revision");
        }
        LocalAgent agent = start(spec);
        servers.add(agent);
        note("launched " + agent);
        return agent;
    }

    private LocalAgent.Spec serverSpec(int number) {
        return LocalAgent.Spec.server("i-0dd000000000000" + number, address(number))
                .on(run.stackOfServer(number));
    }

    /// Launches an instance without the servers' tag, and starts a client on it.
    public LocalAgent launchClient() {
        return start(launchClientInstance());
    }

    /// As above, for a client with TLS that is given no server's address. Consul's own search by tag can't reach the
    /// EC2 mock, so the client depends on its launcher's search.
    public LocalAgent launchSecureClientByTag() {
        LocalAgent.Spec spec = launchClientInstance();
        joiningByTag.add(spec);
        note(spec.id() + " joins only by tag");
        return start(spec);
    }

    private LocalAgent.Spec launchClientInstance() {
        int number = nextClient++;
        LocalAgent.Spec spec = LocalAgent.Spec.client("i-0dd000000000000" + number, address(number))
                .on(run.stackOfClient());
        cluster.ec2().command("launch", spec.instance() + ",tag:Role=client");
        return spec;
    }

    /// Starts the resolver of the launcher's revision on a client's instance. The caller closes it.
    public Resolver startResolver(LocalAgent client) {
        Path script = cluster.launcher().resolveSibling("../../terraform/forward-dns.sh");
        Path directory = cluster.share("resolver-" + client.spec().id());
        return Resolver.start(script, client.spec().address(), directory);
    }

    /// Starts an agent with everything that the recovery needs.
    LocalAgent start(LocalAgent.Spec spec) {
        return start(spec, Map.of());
    }

    /// @param ofTask variables beside those of its role
    public LocalAgent start(LocalAgent.Spec spec, Map<String, String> ofTask) {
        return start(spec, ofTask, FIRST, LAST);
    }

    /// Starts three servers of another cluster, whose instances have a tag of their own.
    public List<LocalAgent> startOthers() {
        int first = nextOther;
        nextOther += 3;
        String tag = "other-" + first;
        set("TAG_VALUE", tag);
        List<LocalAgent> others = new ArrayList<>();
        for (int number = first; number < nextOther; number++) {
            LocalAgent.Spec spec = serverSpec(number);
            cluster.ec2().command("launch", spec.instance() + ",tag:Role=" + tag);
            others.add(start(spec, Map.of(), first, nextOther - 1));
        }
        set("TAG_VALUE", "consul");
        note("launched three servers of another cluster");
        return others;
    }

    private LocalAgent start(LocalAgent.Spec spec, Map<String, String> ofTask, int first, int last) {
        String ofRole = spec.role() == LocalAgent.Role.SERVER ? serverConfiguration : "";
        String members = configuration + ofRole + performance();
        Map<String, String> all = cluster.variables(members, joinAddresses(spec, first, last));
        if (joiningByTag.contains(spec)) {
            all.put("CONSUL_LOCAL_CONFIG", "{" + members.replaceFirst(", $", "") + "}");
        }
        all.putAll(Map.of(
                // Several agents run here.
                "CONSUL_HTTP_ADDR", spec.at(8500),
                "AWS_ENDPOINT_URL_AUTO_SCALING", cluster.apiEndpoint(),
                "CONSUL_LAUNCH_HOOK", replaces && hooks ? "launch" : "",
                "CONSUL_TERMINATION_HOOK", replaces && hooks ? "leave" : "",
                "CONSUL_AUTOSCALING_GROUP", replaces ? "" : GROUP_WITHOUT_HOOKS,
                "CONSUL_QUORUM_RECOVERY", replaces ? "off" : "auto",
                "CONSUL_QUORUM_RECOVERY_CONFIRM", defaults ? "60s" : "10s"));
        all.putAll(scenario.variables());
        all.putAll(variablesOfRole.getOrDefault(spec.role(), Map.of()));
        all.putAll(ofTask);
        all.putAll(variables);
        if (spec.role() == LocalAgent.Role.CLIENT) {
            all.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        }
        boolean lacksMetadata = scriptNames.isPresent() || "none".equals(all.get("CONSUL_METADATA"));
        if (lacksMetadata && spec.stack() == IpStack.DUAL) {
            // Consul itself chooses only among public IPv6 addresses.
            all.put("CONSUL_BIND", "-bind=:: -advertise=" + spec.advertised());
        }
        if (scriptNames.isEmpty()) {
            return cluster.start(spec, all);
        }
        List<String> flags = new ArrayList<>(scriptFlags.getOrDefault(spec.role(), List.of()));
        if (spec.role() == LocalAgent.Role.SERVER) {
            flags.addAll(List.of("-server", "-bootstrap-expect=" + scenario.servers()));
        }
        flags.add("-node=" + scriptNames.get().apply(spec));
        return cluster.start(Entrypoint.SCRIPT, spec, all, flags);
    }

    /// What stands for Consul's own search by tag. In a network an address without a running instance costs a timeout,
    /// so there it has only those that EC2 would list.
    private List<String> joinAddresses(LocalAgent.Spec spec, int first, int last) {
        if (!joinsOthers) {
            return List.of(spec.address());
        }
        if (network.isEmpty()) {
            return addresses(first, last);
        }
        List<String> off =
                poweredOff.keySet().stream().map(LocalAgent.Spec::address).toList();
        // The first instances are launched together.
        int newest = Math.max(next, first + scenario.servers()) - 1;
        return addresses(first, newest).stream()
                .filter(address -> !off.contains(address))
                .toList();
    }

    public boolean hasHooks() {
        return hooks;
    }

    public Writes writes() {
        return writes;
    }

    /// The autoscaling group begins to terminate an instance. Nobody is sent to it any more, as by a load balancer.
    public void announceTermination(LocalAgent agent) {
        servers.remove(agent);
        cluster.ec2().command("notice", "kind=autoscaling,id=" + agent.spec().id());
        note("about to terminate " + agent);
    }

    /// Ends an instance as one that loses its power, and lets EC2 say so.
    ///
    /// @param command of the EC2 mock: `terminate` or `stop`
    public void lose(LocalAgent agent, String command) {
        servers.remove(agent);
        powerOff(agent);
        String after = command.equals("terminate") ? ",after=" + shuttingDown() : "";
        cluster.ec2().command(command, "id=" + agent.spec().id() + after);
        note(command + " " + agent);
    }

    private void powerOff(LocalAgent agent) {
        network.ifPresent(it -> poweredOff.computeIfAbsent(agent.spec(), spec -> it.isolate(spec.address())));
        agent.kill();
    }

    /// Ends an instance that hangs, and that EC2 calls `terminated` only after so many seconds.
    public void terminateSlowly(LocalAgent agent, int seconds) {
        servers.remove(agent);
        agent.signalConsul("STOP");
        note("hangs: " + agent);
        cluster.ec2().command("terminate", "id=" + agent.spec().id() + ",after=" + seconds);
        CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(() -> powerOff(agent));
    }

    /// Starts the agent again on its instance, after whatever ended it.
    public LocalAgent restart(LocalAgent agent) {
        return restart(agent, Map.of());
    }

    /// @param ofTask variables beside those of its role
    LocalAgent restart(LocalAgent agent, Map<String, String> ofTask) {
        return restartBy(agent, () -> start(agent.spec(), ofTask));
    }

    /// As above, with the variables that it had.
    LocalAgent restartAsItWas(LocalAgent agent) {
        return restartBy(agent, () -> cluster.start(agent.spec(), agent.environment()));
    }

    private LocalAgent restartBy(LocalAgent agent, Supplier<LocalAgent> start) {
        servers.remove(agent);
        agent.kill();
        Optional.ofNullable(poweredOff.remove(agent.spec())).ifPresent(Cut::heal);
        cluster.ec2().command("start", "id=" + agent.spec().id());
        LocalAgent again = start.get();
        if (again.spec().role() == LocalAgent.Role.SERVER) {
            servers.add(again);
        }
        note("started again " + agent);
        return again;
    }

    /// That of a scenario which [cuts it][Scenario#cutsNetwork].
    public InstanceNetwork network() {
        return network.orElseThrow();
    }

    /// Cuts an instance off from all others. It still reaches EC2.
    public Cut cutOff(LocalAgent agent) {
        return noted("all traffic of " + agent, network().isolate(agent.spec().address()));
    }

    /// As above, for some of its traffic.
    public Cut cutOff(LocalAgent agent, Traffic... traffic) {
        Cut cut = network().cutBetween(agent.spec().address(), network().everyone(), traffic);
        return noted(List.of(traffic) + " of " + agent, cut);
    }

    /// Puts a cut, and later its end, into the timeline.
    private Cut noted(String what, Cut cut) {
        note("cut: " + what);
        return () -> {
            cut.heal();
            note("passes again: " + what);
        };
    }

    /// Fills or frees the disk for Consul. A limit on the size of its files stands for that, since it needs no root.
    public void fillDisk(LocalAgent agent, boolean full) {
        String limit = full ? "--fsize=1:" : "--fsize=unlimited:";
        for (ProcessHandle consul : agent.processes("consul")) {
            Running.Finished said =
                    Command.of("prlimit", "--pid", consul.pid(), limit).run();
            require(said.exitCode() == 0 || !consul.isAlive(), "prlimit works: " + said);
        }
        note("the disk of " + agent + (full ? " is full" : " has room again"));
    }

    /// The length of a fault, not a wait for something.
    public void letPass(Duration time) {
        note("nobody acts for " + time.toSeconds() + " s");
        Instant end = Instant.now().plus(time);
        Eventually.until(
                "the time to pass", time.multipliedBy(2), () -> Instant.now().isAfter(end));
    }

    /// As [#letPass], and fails as soon as one of these servers knows a leader.
    public void requireNoLeader(List<LocalAgent> waiting, Duration time) {
        note("nobody acts for " + time.toSeconds() + " s");
        Instant end = Instant.now().plus(time);
        Callable<Boolean> isOver = () -> Instant.now().isAfter(end) || knowLeader(waiting);
        Eventually.until("the time to pass", time.multipliedBy(2), isOver);
        require(Instant.now().isAfter(end), "servers without raft data have no leader");
    }

    public static boolean knowLeader(List<LocalAgent> agents) {
        return agents.stream().anyMatch(agent -> agent.leader().isPresent());
    }

    public LocalAgent leader() {
        String leader = servers.getFirst().leader().orElseThrow();
        return servers.stream()
                .filter(agent -> leader.equals(agent.spec().raftAddress()))
                .findFirst()
                .orElseThrow();
    }

    /// A server that doesn't lead.
    public LocalAgent follower() {
        String leader = servers.getFirst().leader().orElseThrow();
        return servers.stream()
                .filter(agent -> !leader.equals(agent.spec().raftAddress()))
                .findFirst()
                .orElseThrow();
    }

    public void until(String what, Callable<Boolean> condition) {
        LocalCluster.until(what, condition);
    }

    public void awaitLeader(LocalAgent by) {
        until("a leader that " + by + " knows", () -> by.leader().isPresent());
        note("leader: " + by.leader().orElse("gone again") + ", as " + by + " sees it");
    }

    public void awaitNoLeader(LocalAgent by) {
        until("no leader any more for " + by, () -> by.leader().isEmpty());
        note("no leader any more, as " + by + " sees it");
    }

    /// Waits until that is so in the log of each server: the leader's own answer comes before the others have it, and a
    /// leader that dies then takes it along.
    public void awaitVoters(LocalAgent by, int count) {
        until(count + " living voters", () -> areVoters(by, count));
        note(count + " voters, all alive: " + by.peers());
    }

    public boolean areVoters(LocalAgent by, int count) {
        List<String> living =
                servers.stream().map(agent -> agent.spec().raftAddress()).toList();
        return servers.stream().allMatch(agent -> hasLivingVoters(agent, count, living))
                && living.containsAll(by.peers());
    }

    /// By one answer: between two, autopilot may have removed a dead voter whose replacement has no vote yet.
    private static boolean hasLivingVoters(LocalAgent agent, int count, List<String> living) {
        List<String> voters = agent.voters();
        return voters.size() == count && living.containsAll(voters);
    }

    /// Waits until all servers are healthy voters. Autopilot may not have noticed a short stop, so this server also
    /// has to show a new write in its own state.
    public void awaitCaughtUp(LocalAgent server) {
        String key = "/v1/kv/restarted/" + System.nanoTime();
        until("a write through " + server, () -> server.put(key, "value") == 200);
        until(server + " to catch up", () -> server.get(key + "?stale").isPresent());
        awaitVoters(server, servers.size());
        until(
                "all servers to be healthy",
                () -> server.get("/v1/operator/autopilot/health").isPresent());
    }

    /// Waits until each server has the leader's raft configuration and keys in its own state. Writes must have ended.
    public void awaitSameData() {
        for (LocalAgent server : servers) {
            Eventually.until(server + " to have the leader's configuration and keys", () -> hasLeadersData(server));
        }
        note("every server has the leader's configuration and keys");
    }

    private boolean hasLeadersData(LocalAgent server) {
        LocalAgent leader = leader();
        String keys = leader.get("/v1/kv/?recurse&consistent").orElseThrow();
        return server.leader().equals(leader.leader())
                && server.raftServers().equals(leader.raftServers())
                && server.get("/v1/kv/?recurse&stale").equals(Optional.of(keys));
    }

    public void awaitLog(LocalAgent agent, String text) {
        until("'" + text + "' in the log of " + agent, () -> agent.log().contains(text));
        note(agent + " says: " + text);
    }

    /// Waits until one of the servers that run says it.
    public LocalAgent awaitAnyLog(String text) {
        return awaitAnyLog(servers, text);
    }

    public LocalAgent awaitAnyLog(List<LocalAgent> agents, String text) {
        until(
                "'" + text + "' in a log",
                () -> agents.stream().anyMatch(agent -> agent.log().contains(text)));
        LocalAgent agent = agents.stream()
                .filter(each -> each.log().contains(text))
                .findFirst()
                .orElseThrow();
        note(agent + " says: " + text);
        return agent;
    }

    /// How often a plan was applied, by any server.
    public long applied() {
        return audit().split("applying plan", -1).length - 1L;
    }

    /// The audit logs of all instances, one after the other.
    public String audit() {
        return cluster.agents().stream()
                .map(agent -> launcherFile(agent, "audit.log"))
                .distinct()
                .map(Unchecked::read)
                .collect(Collectors.joining());
    }

    public Path launcherFile(LocalAgent agent, String name) {
        return agent.data().resolve("launcher").resolve(name);
    }

    /// Counts the acknowledged writes that are gone.
    public int lost() {
        return lostWrites().size();
    }

    /// When the writes were acknowledged that are gone.
    public List<Instant> lostWrites() {
        List<Instant> lost = LocalCluster.value(() -> "an answer", () -> writes.lost(servers.getFirst()));
        figure("writes acknowledged", writes.acknowledged());
        figure("writes lost", lost.size());
        return lost;
    }

    public static void require(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError("not so: " + what);
        }
    }

    /// The last lines of each launcher.
    public void showLogs() {
        for (LocalAgent agent : cluster.agents()) {
            List<String> lines = agent.log()
                    .lines()
                    .filter(line -> line.contains("launcher: ") && !line.contains("launcher: flag "))
                    .toList();
            out.println("---- " + agent);
            lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size()).forEach(out::println);
        }
        neighbours.forEach(Stage::showLogs);
    }

    @Override
    public void close() {
        writes.close();
        cluster.running().forEach(LocalAgent::kill);
        try {
            cluster.close();
        } finally {
            network.ifPresent(InstanceNetwork::close);
            neighbours.forEach(Stage::close);
        }
    }
}
