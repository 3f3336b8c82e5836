package consul.launcher.operator.recovery;

import static consul.launcher.operator.recovery.Scene.address;
import static consul.launcher.operator.recovery.Scene.id;
import static consul.launcher.operator.recovery.Scene.instance;
import static consul.launcher.operator.recovery.Scene.server;
import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.Launches;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.bootstrap.BootstrapPolicy;
import consul.launcher.testkit.AgentReports;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.watch.health.AgentObservation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// The server `a` with two others, `b` and `c`, for the procedure: agents, EC2, files and Consul's process are what
/// a test says, and no time passes but the test's own.
public class Outage implements InProcessLauncher.World, Agents {

    /// How long it takes to copy the raft directory for the first time.
    Duration copying = Duration.ZERO;

    boolean hasRoomForConsul = true;
    Executor background = Runnable::run;

    public final MemoryFiles disk = new MemoryFiles(new HashMap<>()) {
        @Override
        public void update(String copy, Pass pass, BooleanSupplier late) throws IOException {
            Instant end = pass == Pass.LAST ? now : now.plus(copying);
            while (now.isBefore(end)) {
                pass(Duration.ofSeconds(5));
                assertFalse(late.getAsBoolean());
            }
            // The second time little has changed.
            copying = Duration.ZERO;
            super.update(copy, pass, late);
        }

        @Override
        public void requireRoomForConsul() throws IOException {
            if (!hasRoomForConsul) {
                throw new IOException("no room for Consul");
            }
        }
    };
    public final LauncherFiles files = new LauncherFiles(disk);
    public Instant now = Instant.parse("2026-11-22T12:00:00Z");
    RecoveryMode mode = RecoveryMode.AUTO;
    Duration maxLoss = Variables.CONSUL_QUORUM_RECOVERY_MAX_LOSS.defaultValue();

    /// What the agents say, by letter; one that is down isn't there.
    public final Map<String, AgentReport> reports = new TreeMap<>();

    public final Map<String, String> refusals = new HashMap<>();
    /// The servers that take a request, and don't answer in time.
    final List<String> late = new ArrayList<>();

    public List<Member> members = new ArrayList<>();
    Runnable onAskedForLeader = () -> {};
    int askedSelf;

    /// The instances in the catalog, by node name.
    public final Map<String, String> catalog = new HashMap<>();

    /// Whether the log has an entry that Consul dies of in a recovery. A snapshot ends that.
    boolean hasSplitEntry;

    boolean maySnapshot = true;
    int panics;

    public final Map<String, State> instances = new TreeMap<>();
    public Optional<AwsFailure> failure = Optional.empty();
    public final List<Duration> given = new ArrayList<>();
    public Collection<String> askedIds = List.of();
    public Runnable onEc2 = () -> {};

    /// The autoscaling group of the instances, by id.
    public final Map<String, String> groups = new HashMap<>();

    /// When the instances were launched, by id.
    public final Map<String, Launches> launches = new HashMap<>();

    /// What the agents that give no report show without a token, by letter.
    public final Map<String, PeerProbe> probes = new HashMap<>();

    /// Whether EC2 lists another address before the advertised one. An agent reports at both.
    public boolean hasTwoAddresses;

    public boolean defersBootstrap;
    boolean isNewNode;
    /// The variables that the bootstrap depends on.
    public final Map<String, String> variables =
            new HashMap<>(Map.of("BOOTSTRAP_EXPECT", "3", "CONSUL_LAUNCH_HOOK", "launch"));

    NewerSnapshotSearch.Store store = _ -> List.of();

    /// What was done to Consul.
    public final List<String> did = new ArrayList<>();

    boolean runs = true;
    Runnable onStop = () -> {};

    /// Why Consul can't be started, once.
    String broken = "";

    /// Whether Consul elects a leader with what it took in.
    boolean elects = true;
    /// How long Consul runs before it reads peers.json.
    Duration starting = Duration.ZERO;

    private Instant takesInAt = Instant.MAX;
    private @Nullable InProcessLauncher latest;

    /// Before each line of the log.
    Runnable onLog = () -> {};

    public final RecordedLog said = new RecordedLog();
    public final Log log = said.log();

    @SuppressWarnings("this-escape") // no subclass overrides what this calls
    public Outage() {
        for (String letter : List.of("a", "b", "c")) {
            raft(letter, 100);
            members.add(Scene.member(instance(letter), id(letter), address(letter), Member.Status.ALIVE, 3));
            instances.put(instance(letter), State.RUNNING);
        }
        leader(address("b"));
    }

    // ---- what a test says

    public void raft(String letter, long index) {
        raft(letter, Scene.raft(2, index, server("a", true), server("b", true), server("c", true)));
    }

    public void raft(String letter, RaftStats raft) {
        String leader = reports.containsKey(letter) ? reports.get(letter).leader() : "";
        reports.put(letter, Scene.report(instance(letter), id(letter), address(letter), raft, leader));
    }

    /// Every agent knows this one.
    public void leader(String leader) {
        reports.replaceAll((_, it) -> knowing(it, leader));
    }

    public void leader(String letter, String leader) {
        reports.computeIfPresent(letter, (_, it) -> knowing(it, leader));
    }

    private static AgentReport knowing(AgentReport it, String leader) {
        return Scene.report(it.name(), it.raftId(), it.address(), it.raft(), leader);
    }

    void fail(String letter) {
        members.replaceAll(it -> it.id().equals(Optional.of(id(letter)))
                ? Scene.member(it.name(), id(letter), it.raftAddress(), Member.Status.FAILED)
                : it);
        reports.remove(letter);
    }

    /// The other two are gone for good, and EC2 says so.
    void lose() {
        for (String letter : List.of("b", "c")) {
            fail(letter);
            instances.put(instance(letter), State.TERMINATED);
        }
        leader("");
    }

    public void pass(Duration time) {
        now = now.plus(time);
        takeInIfDue();
    }

    // ---- the launcher

    public RecoverySettings settings() {
        return new RecoverySettings(mode, RecoverySettings.LEAST_CONFIRMATION, maxLoss, Optional.of("Role=consul"));
    }

    @Override
    public BootstrapPolicy.Goal goal() {
        Settings settings =
                Settings.read(new Environment(variables)).with(Map.of("TAG_KEY", "Role", "TAG_VALUE", "consul"));
        var server = new Message.ServerSetup(8300, /* waitsForEarlierCluster= */ true, /* isSecondary= */ false);
        return BootstrapPolicy.Goal.of(
                settings,
                new Message.Assignment(
                        Map.of(), Optional.of("i-1"), Optional.empty(), Optional.empty(), server, Instant.EPOCH));
    }

    @Override
    public boolean isNewNode() {
        return isNewNode;
    }

    @Override
    public boolean defersBootstrap() {
        return defersBootstrap;
    }

    @Override
    public List<NewerSnapshotSearch.Entry> snapshotsOf(String datacenter) throws IOException {
        return store.snapshotsOf(datacenter);
    }

    /// A new launcher on the same disk.
    public InProcessLauncher launcher() {
        latest = new InProcessLauncher(settings(), instance("a"), this, this);
        return latest;
    }

    boolean hasLeader() {
        return !ownLeader().isEmpty();
    }

    private String ownLeader() {
        AgentReport own = reports.get("a");
        return own == null ? "" : own.leader();
    }

    AgentObservation status() {
        return AgentObservation.of(new ApiAnswer.Ok<>(ownLeader()));
    }

    /// Polls every two seconds while there is a leader, until the log is known to be complete.
    public InProcessLauncher calm(InProcessLauncher launcher) {
        for (int i = 0; i < 12; i++) {
            launcher.poll(status());
            pass(Duration.ofSeconds(2));
        }
        return launcher;
    }

    /// Polls every second.
    public void poll(InProcessLauncher launcher, int seconds) {
        for (int i = 0; i < seconds; i++) {
            launcher.poll(status());
            pass(Duration.ofSeconds(1));
        }
    }

    /// Polls every second until something is true, two minutes at most.
    ///
    /// @return whether it came true
    public boolean pollUntil(InProcessLauncher launcher, BooleanSupplier condition) {
        for (int i = 0; i < 120 && !condition.getAsBoolean(); i++) {
            poll(launcher, 1);
        }
        return condition.getAsBoolean();
    }

    /// Seconds from one time to the next, without those that follow at once.
    static List<Long> pauses(List<Instant> times) {
        List<Instant> distinct = times.stream().distinct().toList();
        return IntStream.range(1, distinct.size())
                .mapToObj(i ->
                        Duration.between(distinct.get(i - 1), distinct.get(i)).toSeconds())
                .toList();
    }

    String read(String name) {
        return disk.texts.getOrDefault(name, "");
    }

    // ---- agents

    private ApiAnswer<AgentReport> answer(String letter) {
        if (refusals.containsKey(letter)) {
            return new ApiAnswer.Denied<>(refusals.get(letter));
        }
        AgentReport report = reports.get(letter);
        return report == null ? new ApiAnswer.Unreachable<>("down", false) : new ApiAnswer.Ok<>(report);
    }

    @Override
    public ApiAnswer<String> leader() {
        onAskedForLeader.run();
        return answer("a").then(own -> new ApiAnswer.Ok<>(own.leader()));
    }

    @Override
    public ApiAnswer<List<String>> peers() {
        AgentReport own = reports.get("a");
        if (own == null) {
            return new ApiAnswer.Unreachable<>("down", false);
        }
        return new ApiAnswer.Ok<>(
                own.raft().configuration().stream().map(RaftServer::address).toList());
    }

    @Override
    public ApiAnswer<String> datacenter() {
        return new ApiAnswer.Ok<>("dc1");
    }

    @Override
    public Map<String, String> datacenters(Collection<String> addresses, Duration within) {
        Map<String, String> found = new HashMap<>();
        reports.forEach((letter, report) ->
                found.put(Member.host(address(letter)), report.agent().datacenter()));
        found.keySet().retainAll(addresses);
        return found;
    }

    /// Launches `d` with the same tag, as the leader of `dc2`.
    public void launchOtherDatacenter() {
        instances.put(instance("d"), State.RUNNING);
        RaftStats log = Scene.raft(2, 100, Scene.server("d", true));
        String address = address("d");
        reports.put("d", AgentReports.of(instance("d"), Scene.id("d"), address, log, address, "d", "dc2", Map.of()));
    }

    @Override
    public Map<String, PeerProbe> probe(Collection<String> addresses, int rpcPort, Duration within) {
        Map<String, PeerProbe> found = new HashMap<>();
        probes.forEach((letter, probe) -> found.put(Member.host(address(letter)), probe));
        found.keySet().retainAll(addresses);
        return found;
    }

    @Override
    public ApiAnswer<List<Member>> members() {
        return reports.containsKey("a")
                ? new ApiAnswer.Ok<>(List.copyOf(members))
                : new ApiAnswer.Unreachable<>("down", false);
    }

    @Override
    public ApiAnswer<AgentReport> self() {
        askedSelf++;
        return answer("a");
    }

    @Override
    public Optional<String> registeredInstance(Member server) {
        return Optional.ofNullable(catalog.get(server.name()));
    }

    @Override
    public ApiAnswer<?> takeSnapshot(Path to) {
        if (!maySnapshot) {
            return new ApiAnswer.Denied<>("acl = \"write\"");
        }
        hasSplitEntry = false;
        return new ApiAnswer.Ok<>("");
    }

    @Override
    public Map<String, ApiAnswer<AgentReport>> ask(Collection<String> addresses, Duration within) {
        Map<String, ApiAnswer<AgentReport>> answers = new HashMap<>();
        for (String letter : List.of("b", "c", "d")) {
            for (String host : hostsOf(letter)) {
                if (addresses.contains(host) && late.contains(letter)) {
                    answers.put(host, new ApiAnswer.Unreachable<>("no answer in time", /* sent= */ true));
                } else if (addresses.contains(host) && !(answer(letter) instanceof ApiAnswer.Unreachable<?>)) {
                    answers.put(host, answer(letter).map(Outage::withState));
                }
            }
        }
        return answers;
    }

    private List<String> hostsOf(String letter) {
        String advertised = Member.host(address(letter));
        return hasTwoAddresses ? List.of(advertised.replace("10.0.0.", "10.1.0."), advertised) : List.of(advertised);
    }

    /// Another server that names itself as the leader is one.
    private static AgentReport withState(AgentReport it) {
        if (!it.leader().equals(it.address())) {
            return it;
        }
        RaftStats log = it.raft();
        var leading = new RaftStats(
                "Leader",
                log.lastTerm(),
                log.lastIndex(),
                log.commitIndex(),
                log.appliedIndex(),
                log.lastContact(),
                log.configuration());
        String datacenter = it.agent().datacenter();
        return AgentReports.of(
                it.name(), it.raftId(), it.address(), leading, it.leader(), it.name(), datacenter, Map.of());
    }

    // ---- EC2

    @Override
    public DescribeInstancesResult tagged(Duration within) {
        given.add(within);
        return answer();
    }

    @Override
    public DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
        given.add(within);
        askedIds = ids;
        return answer();
    }

    private DescribeInstancesResult answer() {
        onEc2.run();
        return failure.isPresent()
                ? failure.get()
                : new DescribeInstancesResult.Instances(instances.entrySet().stream()
                        .map(it -> new Ec2Instance(
                                it.getKey(),
                                it.getValue(),
                                hostsOf(it.getKey().substring(9)),
                                Optional.ofNullable(groups.get(it.getKey())),
                                Optional.ofNullable(launches.get(it.getKey()))))
                        .toList());
    }

    // ---- Consul's process, which does with peers.json what Consul does: takes it in at its start, and leads by it

    @Override
    public void pause() {
        did.add("stop");
        runs = false;
        onStop.run();
    }

    @Override
    public void resume() throws IOException {
        if (!broken.isEmpty()) {
            String why = broken;
            broken = "";
            throw new IOException(why);
        }
        did.add("start");
        runs = true;
        takesInAt = now.plus(starting);
        takeInIfDue();
    }

    @Override
    public void resumeWithout(Set<String> words) {
        did.add("start to bootstrap");
        runs = true;
    }

    private void takeInIfDue() {
        if (!runs || now.isBefore(takesInAt)) {
            return;
        }
        takesInAt = Instant.MAX;
        if (!disk.texts.containsKey("raft/peers.json")) {
            return;
        }
        if (hasSplitEntry) {
            panics++;
            runs = Objects.requireNonNull(latest).consulDied(2);
            return;
        }
        did.add("took in " + disk.texts.remove("raft/peers.json"));
        if (elects) {
            raft("a", Scene.raft(3, 102, server("a", true)));
            leader(address("a"));
        }
    }

    // ---- disk, clock and log

    @Override
    public Executor background() {
        return background;
    }

    @Override
    public MemoryFiles disk() {
        return disk;
    }

    @Override
    public Instant instant() {
        return now;
    }

    @Override
    public void log(Level level, String line) {
        onLog.run();
        said.stream().println("[" + level + "] " + line);
    }

    /// The hash of the plan that is reported.
    Optional<String> planned() {
        return io(() -> OutageReport.read(files)).flatMap(OutageReport::plan);
    }
}
