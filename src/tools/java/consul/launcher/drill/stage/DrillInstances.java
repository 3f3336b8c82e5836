package consul.launcher.drill.stage;

import consul.launcher.testkit.InstanceNetwork;
import consul.launcher.testkit.InstanceNetwork.Cut;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Resolver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The EC2 instances of one scenario: launches them, starts their agents, and knows which servers run.
public final class DrillInstances {

    static final int FIRST = 11;
    private static final int LAST = 29;
    private static final int FIRST_CLIENT = 41;
    private static final int FIRST_OTHER = 51;

    static final String GROUP = "servers";

    private final LocalCluster cluster;
    private final Run run;
    private final Optional<InstanceNetwork> network;
    private final IntFunction<String> addressOfNumber;
    private final AgentStarter starter;
    private final DrillReport report;
    private final Scenario scenario;
    private final List<LocalAgent> servers = new CopyOnWriteArrayList<>();

    /// The instances that are stopped or terminated. In a network they answer no packet, not even by a reset.
    private final Map<LocalAgent.Spec, Cut> poweredOff = new ConcurrentHashMap<>();

    private int nextClient = FIRST_CLIENT;
    private boolean joinsOthers = true;
    private int nextOther = FIRST_OTHER;
    private int next = FIRST;

    DrillInstances(
            LocalCluster cluster,
            Run run,
            Optional<InstanceNetwork> network,
            IntFunction<String> addressOfNumber,
            AgentStarter starter,
            DrillReport report) {
        this.cluster = cluster;
        this.run = run;
        this.network = network;
        this.addressOfNumber = addressOfNumber;
        this.starter = starter;
        this.report = report;
        this.scenario = run.scenario();
    }

    /// The servers that run, oldest first. This view follows later changes.
    List<LocalAgent> servers() {
        return Collections.unmodifiableList(servers);
    }

    /// Takes a server out of those that get requests.
    void withdraw(LocalAgent agent) {
        servers.remove(agent);
    }

    public String address(int number) {
        return addressOfNumber.apply(number);
    }

    /// From now on Consul's own retry-join finds only the agent itself, which ends it.
    public void joinByLauncherOnly() {
        joinsOthers = false;
    }

    /// Launches an instance and starts a server on it.
    public LocalAgent launch() {
        int number = next++;
        LocalAgent.Spec spec = serverSpec(number);
        if (scenario.hasThreeZones()) {
            spec = spec.inZone("eu-central-1" + "abc".charAt(number % 3));
        }
        String group = "tag:aws:autoscaling:groupName="
                + (scenario.usesGroupWithHooks() ? GROUP : AgentStarter.GROUP_WITHOUT_HOOKS);
        cluster.ec2().command("launch", spec.instance() + ",tag:Role=consul," + group);
        if (run.isSecond(number) && run.otherLauncher().isPresent()) {
            cluster.useLauncher(spec, run.otherLauncher().get());
            report.note(spec.id() + " gets the other revision");
        }
        LocalAgent agent = start(spec);
        servers.add(agent);
        report.note("launched " + agent);
        return agent;
    }

    /// The instances that form the cluster, even before they are launched.
    public List<LocalAgent.Spec> firstServers() {
        return IntStream.range(FIRST, FIRST + scenario.servers())
                .mapToObj(this::serverSpec)
                .toList();
    }

    private LocalAgent.Spec serverSpec(int number) {
        return LocalAgent.Spec.server("i-0dd000000000000" + number, address(number))
                .on(run.stackOfServer(number));
    }

    /// Launches an instance without the servers' tag, and starts a client on it.
    public LocalAgent launchClient() {
        return start(launchClientInstance());
    }

    /// As above, for a client with TLS that is given no server's address.
    public LocalAgent launchSecureClientByTag() {
        LocalAgent.Spec spec = launchClientInstance();
        starter.joinByTagOnly(spec);
        report.note(spec.id() + " joins only by tag");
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
        String address = client.spec().address();
        return Resolver.start(network.map(it -> it.enter(address)).orElse(List.of()), script, address, directory);
    }

    /// Starts three servers of another cluster, whose instances have a tag of their own.
    public List<LocalAgent> startOthers() {
        int first = nextOther;
        nextOther += 3;
        String tag = "other-" + first;
        starter.set("TAG_VALUE", tag);
        List<LocalAgent> others = new ArrayList<>();
        for (int number = first; number < nextOther; number++) {
            LocalAgent.Spec spec = serverSpec(number);
            cluster.ec2().command("launch", spec.instance() + ",tag:Role=" + tag);
            others.add(starter.start(spec, Map.of(), joinAddresses(spec, first, nextOther - 1)));
        }
        starter.set("TAG_VALUE", "consul");
        report.note("launched three servers of another cluster");
        return others;
    }

    /// Starts an agent with everything that the recovery needs.
    LocalAgent start(LocalAgent.Spec spec) {
        return start(spec, Map.of());
    }

    /// @param ofTask variables beside those of its role
    public LocalAgent start(LocalAgent.Spec spec, Map<String, String> ofTask) {
        return starter.start(spec, ofTask, joinAddresses(spec, FIRST, LAST));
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

    private List<String> addresses(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(this::address).toList();
    }

    void powerOff(LocalAgent agent) {
        network.ifPresent(it -> poweredOff.computeIfAbsent(agent.spec(), spec -> it.isolate(spec.address())));
        agent.kill();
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
        report.note("started again " + agent);
        return again;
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
}
