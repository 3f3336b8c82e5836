package consul.launcher.drill.comparison;

import consul.launcher.drill.load.Answers;
import consul.launcher.drill.load.Caller.Route;
import consul.launcher.drill.load.KnownService.Verdict;
import consul.launcher.drill.load.Probe;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.StallingDisk;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Takes a new cluster of one contender through the events, and adds what it measures to the results.
final class ComparedRun implements AutoCloseable {

    private static final Duration QUIET_TIME = Duration.ofSeconds(15);

    /// The length of a stall, and of the long freeze. Consul gives a silent connection up within 40 s.
    private static final Duration HANG = Duration.ofMinutes(1);

    /// Raft's and gossip's timers are random, so one election says little.
    private static final int FREEZES = 5;

    private final Contender contender;
    private final Stage stage;
    private final ComparedCluster cluster;
    private final Results results;
    private final List<WriteLoad> allWrites = new ArrayList<>();
    private final List<Answers> allAnswers = new ArrayList<>();
    private final Map<LocalAgent.Spec, StallingDisk> disks = new HashMap<>();

    ComparedRun(Contender contender, Stage stage, Results results) {
        this.contender = contender;
        this.stage = stage;
        this.cluster = new ComparedCluster(contender, stage);
        this.results = results;
    }

    void start() {
        cluster.start();
    }

    void quietTime() {
        var lookups = new LookupLoad(cluster);
        lookups.sendBursts();
        lookups.sendDuring(() -> stage.faults().letPass(QUIET_TIME));
        Answers answers = noted(lookups.answers());
        add(Figure.QUIET_WRONG_ANSWERS, answers.countByAnyRoute(Verdict.FAILED, Verdict.SHORT, Verdict.EMPTY));
    }

    void deployServers() {
        var lookups = new LookupLoad(cluster);
        List<WriteLoad> writes = startWrites();
        try (var voters = new Probe<>(this::fewestVoters)) {
            lookups.sendDuring(() -> add(Figure.SERVERS_DURATION, timeOf(cluster::deployServers)));
            add(Figure.SERVERS_FEWEST_VOTERS, Collections.min(voters.answers()));
        } finally {
            writes.forEach(WriteLoad::close);
        }
        add(Figure.SERVERS_WRITE_GAP, longestGap(writes));
        add(
                Figure.SERVERS_FAILED_WRITES,
                writes.stream().mapToInt(WriteLoad::failures).sum());
        Answers answers = noted(lookups.answers());
        add(Figure.SERVERS_FAILED_LOOKUPS, answers.countAtClients(Verdict.FAILED));
        add(Figure.SERVERS_FAILED_AT_RESOLVER, answers.count(Route.RESOLVER, Verdict.FAILED));
        add(Figure.SERVERS_INCOMPLETE, answers.countByAnyRoute(Verdict.SHORT, Verdict.EMPTY));
    }

    /// The fewest in the raft configuration of any server that answers.
    private int fewestVoters() {
        return stage.servers().stream()
                .mapToInt(server -> server.voters().size())
                .filter(count -> count > 0)
                .min()
                .orElse(0);
    }

    void deployClients() {
        var lookups = new LookupLoad(cluster);
        List<Probe<Boolean>> apis = cluster.clients().stream()
                .map(client -> new Probe<>(() -> client.leader().isPresent()))
                .toList();
        try {
            lookups.sendDuring(cluster::deployClients);
        } finally {
            apis.forEach(Probe::close);
        }
        add(Figure.CLIENTS_WITHOUT_API, Probe.longestPeriodOf(false, apis));
        Answers answers = noted(lookups.answers());
        add(Figure.CLIENTS_FAILED_DNS, answers.count(Route.DNS, Verdict.FAILED));
        add(Figure.CLIENTS_FAILED_HTTP, answers.count(Route.HTTP, Verdict.FAILED));
        add(Figure.CLIENTS_FAILED_AT_RESOLVER, answers.count(Route.RESOLVER, Verdict.FAILED));
        add(Figure.CLIENTS_INCOMPLETE_AT_RESOLVER, answers.countIncomplete(Route.RESOLVER));
    }

    void freezeLeaders() {
        for (int i = 0; i < FREEZES; i++) {
            awaitSoundCluster();
            freezeLeader();
        }
    }

    private void awaitSoundCluster() {
        for (LocalAgent server : stage.servers()) {
            stage.await().caughtUp(server);
        }
        int members = ComparedCluster.SERVERS + ComparedCluster.CLIENTS;
        for (LocalAgent client : cluster.clients()) {
            stage.until(
                    "all members to be alive for " + client,
                    () -> client.living().size() == members);
        }
    }

    /// A frozen process closes no connection, so the others learn of it only by their timeouts.
    private void freezeLeader() {
        LocalAgent leader = stage.instances().leader();
        leader.signalConsul("STOP");
        List<WriteLoad> writes = startWrites();
        try {
            awaitSuccess(writes);
        } finally {
            writes.forEach(WriteLoad::close);
            leader.signalConsul("CONT");
        }
        add(Figure.FREEZE_WRITE_GAP, longestGap(writes));
    }

    /// After a short freeze the leader still answers the requests that hang, which a dead one never does.
    void freezeLeaderForLong() {
        awaitSoundCluster();
        LocalAgent leader = stage.instances().leader();
        countLosses(Figure.LONG_FREEZE_LOST_LOCKS, Figure.LONG_FREEZE_SLOWEST_READ, () -> {
            leader.signalConsul("STOP");
            stage.faults().letPass(HANG);
            leader.signalConsul("CONT");
        });
    }

    /// Measures what applications at the clients and the followers lose by a fault of the leader.
    private void countLosses(Figure lostLocks, Figure slowestRead, Runnable fault) {
        List<LocalAgent> others = new ArrayList<>(cluster.clients());
        others.addAll(stage.servers());
        others.remove(stage.instances().leader());
        try (var locks = new LockLoad(stage.cluster().consul());
                var reads = new ReadLoad(cluster.clients())) {
            locks.acquireAt(others);
            fault.run();
            // A session ends two TTLs after the election, which can come late in the fault.
            stage.faults().letPass(LockLoad.TTL);
            add(lostLocks, locks.lost());
            add(slowestRead, reads.slowest());
        }
    }

    void mountDisks() {
        for (LocalAgent.Spec server : stage.instances().firstServers()) {
            disks.put(server, new StallingDisk(stage.cluster(), server));
        }
    }

    void stallLeadersDisk() {
        awaitSoundCluster();
        StallingDisk disk =
                Objects.requireNonNull(disks.get(stage.instances().leader().spec()));
        List<WriteLoad> writes = startWrites();
        try {
            awaitSuccess(writes);
            countLosses(Figure.STALL_LOST_LOCKS, Figure.STALL_SLOWEST_READ, () -> {
                disk.stall();
                stage.faults().letPass(HANG);
                disk.resume();
            });
            awaitSoundCluster();
        } finally {
            writes.forEach(WriteLoad::close);
        }
        add(Figure.STALL_WRITE_GAP, longestGap(writes));
    }

    private void awaitSuccess(List<WriteLoad> writes) {
        stage.until("a write through each client", () -> writes.stream().allMatch(WriteLoad::hasSucceeded));
    }

    void countLostWrites() {
        LocalAgent client = cluster.clients().getFirst();
        String stored = Eventually.value(() -> "the stored keys", () -> client.get(WriteLoad.STORED_KEYS));
        long lost = allWrites.stream().mapToLong(writes -> writes.lost(stored)).sum();
        add(Figure.LOST_WRITES, lost);
    }

    void countForeignAnswers() {
        long foreign = allAnswers.stream()
                .mapToLong(answers -> answers.countByAnyRoute(Verdict.FOREIGN))
                .sum();
        add(Figure.FOREIGN_ANSWERS, foreign);
    }

    private List<WriteLoad> startWrites() {
        List<WriteLoad> writes = cluster.clients().stream().map(WriteLoad::new).toList();
        allWrites.addAll(writes);
        return writes;
    }

    private static Duration longestGap(List<WriteLoad> writes) {
        return Collections.max(writes.stream().map(WriteLoad::longestGap).toList());
    }

    private static Duration timeOf(Runnable event) {
        Instant began = Instant.now();
        event.run();
        return Duration.between(began, Instant.now());
    }

    private Answers noted(Answers answers) {
        stage.report().note(contender.label() + ": " + answers);
        allAnswers.add(answers);
        return answers;
    }

    /// Rounds to a tenth of a second, which is the pace of the probes.
    private void add(Figure figure, Duration time) {
        add(figure, Math.round(time.toMillis() / 100.0) / 10.0);
    }

    private void add(Figure figure, Number value) {
        results.add(contender, figure, value.doubleValue());
        stage.report().note(contender.label() + ": " + figure.fullLabel() + ": " + value);
    }

    @Override
    public void close() {
        disks.values().forEach(StallingDisk::close);
        cluster.close();
    }
}
