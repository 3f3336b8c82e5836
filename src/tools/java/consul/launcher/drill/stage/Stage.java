package consul.launcher.drill.stage;

import static consul.launcher.testkit.Unchecked.io;
import static consul.launcher.testkit.Unchecked.read;

import consul.launcher.mockec2.Options;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.InstanceNetwork;
import consul.launcher.testkit.Ipv6Aws;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Unchecked;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The cluster of one scenario, on addresses of its own and under a load of writes.
///
/// A scenario configures agents by [#starter], launches them by [#instances], breaks them by [#faults], waits by
/// [#await], and records the outcome in [#report].
public final class Stage implements AutoCloseable {

    /// How many addresses of the run's subnet a stage has. That leaves room for two neighbours.
    private static final int ADDRESSES = 80;

    private final Path directory;
    private final Run run;
    private final Scenario scenario;
    private final PrintStream out;
    private final Instant start;
    private final boolean isNeighbour;
    private final List<Stage> neighbours = new CopyOnWriteArrayList<>();
    private final LocalCluster cluster;
    private final Optional<InstanceNetwork> network;
    private final Writes writes;
    private final AgentStarter starter;
    private final DrillInstances instances;
    private final InstanceFaults faults;
    private final ClusterWaits waits;
    private final DrillReport report;

    /// @param directory is created, and gets the agents' data and logs
    /// @param out for the timeline
    public Stage(Path launcher, RealConsul consul, Path directory, Run run, PrintStream out) {
        this(launcher, consul, directory, run, out, Instant.now(), 0, createNetwork(run));
    }

    private static Optional<InstanceNetwork> createNetwork(Run run) {
        return run.needsNamespaces()
                ? Optional.of(new InstanceNetwork(run.subnet(), run.isDualStack()))
                : Optional.empty();
    }

    private Stage(
            Path launcher,
            RealConsul consul,
            Path directory,
            Run run,
            PrintStream out,
            Instant start,
            int addressOffset,
            Optional<InstanceNetwork> network) {
        this.start = start;
        this.directory = directory;
        this.run = run;
        this.scenario = run.scenario();
        this.out = out;
        io(() -> Files.createDirectories(directory));
        String subnet = run.subnet();
        IntFunction<String> address = number -> subnet + (addressOffset + number);
        this.network = network;
        this.isNeighbour = addressOffset > 0;
        Options mock = scenario == Scenario.IPV6 ? new Ipv6Aws(directory).create() : Options.loopback();
        List<String> firstServers = IntStream.range(DrillInstances.FIRST, DrillInstances.FIRST + scenario.servers())
                .mapToObj(address)
                .toList();
        cluster = new LocalCluster(launcher, consul, directory, firstServers, mock);
        network.ifPresent(cluster::useNetwork);
        String hooks = run.hooks() ? ",launch=launch,termination=leave,timeout=60" : "";
        cluster.ec2().command("group", "name=" + DrillInstances.GROUP + hooks);

        report = new DrillReport(out, start, this::agentsWithNeighbours);
        starter = new AgentStarter(cluster, run);
        instances = new DrillInstances(cluster, run, network, address, starter, report);
        faults = new InstanceFaults(cluster, run, network, instances, report);
        waits = new ClusterWaits(instances, report);
        writes = new Writes(instances.servers(), report::note);
    }

    /// Adds a stage for an independent cluster, with its own addresses and EC2 mock. It shares this stage's timeline
    /// and network, and is closed with it.
    public Stage addNeighbour() {
        int number = neighbours.size() + 1;
        Path home = cluster.share("neighbour-" + number);
        var neighbour =
                new Stage(cluster.launcher(), cluster.consul(), home, run, out, start, number * ADDRESSES, network);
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

    private List<LocalAgent> agentsWithNeighbours() {
        List<LocalAgent> agents = new ArrayList<>(cluster.agents());
        neighbours.forEach(neighbour -> agents.addAll(neighbour.agentsWithNeighbours()));
        return agents;
    }

    public AgentStarter starter() {
        return starter;
    }

    public DrillInstances instances() {
        return instances;
    }

    public InstanceFaults faults() {
        return faults;
    }

    public ClusterWaits await() {
        return waits;
    }

    public DrillReport report() {
        return report;
    }

    /// Where a server of this process listens for the instances: at this address, or else at their network's gateway.
    public String listenAddress(String onLoopback) {
        return network.map(InstanceNetwork::gateway).orElse(onLoopback);
    }

    /// Whether no timer is to be shortened.
    public boolean hasDefaultTimes() {
        return run.defaults();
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
        return List.copyOf(instances.servers());
    }

    /// From the loss of the quorum to a leader. Half a minute of it is the time between the two answers of EC2 that
    /// prove a death.
    public Duration longestRecovery() {
        return Duration.ofSeconds(run.defaults() ? 180 : 75);
    }

    public void form(int count) {
        for (int i = 0; i < count; i++) {
            instances.launch();
        }
        cluster.awaitFormed();
        until("writes", () -> writes.acknowledged() > 20);
        until(
                "every launcher to know its servers, or every instance to be in service",
                () -> servers().stream()
                        .allMatch(scenario.usesGroupWithHooks() ? this::isInService : this::isPreparedForRecovery));
        report.note(count + " servers form a cluster, " + writes.acknowledged() + " writes are acknowledged");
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
        starter.useScript(spec -> "ip-" + spec.address().replace('.', '-'));
        for (int i = 0; i < scenario.servers(); i++) {
            instances.launch();
        }
        waits.voters(servers().getFirst(), scenario.servers());
        until("writes", () -> writes.acknowledged() > 20);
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

    public boolean hasHooks() {
        return run.hooks();
    }

    public Writes writes() {
        return writes;
    }

    /// As [InstanceFaults#letPass], and fails as soon as one of these servers knows a leader.
    public void requireNoLeader(List<LocalAgent> waiting, Duration time) {
        report.note("nobody acts for " + time.toSeconds() + " s");
        Instant end = Instant.now().plus(time);
        Callable<Boolean> isOver = () -> Instant.now().isAfter(end) || knowLeader(waiting);
        Eventually.until("the time to pass", time.multipliedBy(2), isOver);
        require(Instant.now().isAfter(end), "servers without raft data have no leader");
    }

    public static boolean knowLeader(List<LocalAgent> agents) {
        return agents.stream().anyMatch(agent -> agent.leader().isPresent());
    }

    public void until(String what, Callable<Boolean> condition) {
        LocalCluster.until(what, condition);
    }

    /// Waits until new servers ask a person for the restore, and restores the newest snapshot on one of them.
    public void restoreByHand() {
        LocalAgent server = waits.blockedRestore(servers(), "snapshot restore");
        cluster.command(server, "snapshot", "restore", "--yes", "latest")
                .run(longestRecovery())
                .exits(0);
        report.note("a person has restored the newest snapshot");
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
        List<Instant> lost = LocalCluster.value(
                () -> "an answer", () -> writes.lost(servers().getFirst()));
        report.figure("writes acknowledged", writes.acknowledged());
        report.figure("writes lost", lost.size());
        return lost;
    }

    public static void require(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError("not so: " + what);
        }
    }

    @Override
    public void close() {
        writes.close();
        cluster.running().forEach(LocalAgent::kill);
        try {
            cluster.close();
        } finally {
            neighbours.forEach(Stage::close);
            network.ifPresent(this::release);
        }
    }

    private void release(InstanceNetwork shared) {
        if (isNeighbour) {
            shared.remove(cluster.agents().stream()
                    .map(agent -> agent.spec().address())
                    .toList());
        } else {
            shared.close();
        }
    }
}
