package consul.launcher.drill.comparison;

import consul.launcher.drill.load.Answers;
import consul.launcher.drill.load.Caller;
import consul.launcher.drill.load.Caller.Route;
import consul.launcher.drill.load.KnownService.Verdict;
import consul.launcher.drill.load.Probe;
import consul.launcher.drill.load.WriteLoad;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.StallingDisk;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Takes a new cluster of one contender through the events, and adds what it measures to the results.
final class ComparedRun implements AutoCloseable {

    private static final Duration QUIET_TIME = Duration.ofSeconds(15);

    /// How many changes of a service are each looked up at once.
    static final int CHANGES = 100;

    /// Raft's and gossip's timers are random, so one election says little.
    private static final int FREEZES = 5;

    private final Contender contender;
    private final Stage stage;
    private final ComparedCluster cluster;
    private final Scores scores;
    private final ServerFaults faults;
    private final List<WriteLoad> allWrites = new ArrayList<>();
    private final List<Answers> allAnswers = new ArrayList<>();
    private final Map<LocalAgent.Spec, StallingDisk> disks = new HashMap<>();

    ComparedRun(Contender contender, Stage stage, Results results) {
        this.contender = contender;
        this.stage = stage;
        this.cluster = new ComparedCluster(contender, stage);
        this.scores = new Scores(contender, results, stage.report());
        this.faults = new ServerFaults(stage, cluster, scores);
    }

    void start() {
        cluster.start();
    }

    ServerFaults faults() {
        return faults;
    }

    void tuneKernels() {
        cluster.tuneKernels();
    }

    void lookUpInUnknownDatacenter() {
        long unanswered = cluster.clients().stream()
                .filter(client -> !deniesUnknownDatacenter(client))
                .count();
        scores.add(Figure.UNKNOWN_DATACENTER_UNANSWERED, unanswered);
    }

    /// An old Consul answers with an error instead of "no such name".
    private static boolean deniesUnknownDatacenter(LocalAgent client) {
        try {
            return Dns.addressesOf("web.service.unknown.consul", Dns.portOf(client), Dns.TIMEOUT)
                    .isEmpty();
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }

    /// The servers ask too, since both clients may happen to use the leader.
    void lookUpAfterChanges() {
        List<Caller> callers = Stream.concat(cluster.clients().stream(), stage.servers().stream())
                .map(Caller::byHttp)
                .toList();
        var service = new GrowingService(stage.instances().leader(), callers, stage.report());
        scores.add(Figure.CHANGE_OLD_ANSWERS, service.oldAnswersAfter(CHANGES));
    }

    void quietTime() {
        var lookups = new LookupLoad(cluster);
        lookups.sendBursts();
        lookups.sendDuring(() -> stage.faults().letPass(QUIET_TIME));
        Answers answers = noted(lookups.answers());
        scores.add(Figure.QUIET_WRONG_ANSWERS, answers.countByAnyRoute(Verdict.FAILED, Verdict.SHORT, Verdict.EMPTY));
    }

    void deployServers() {
        var lookups = new LookupLoad(cluster);
        List<WriteLoad> writes = startWrites();
        try (var voters = new Probe<>(this::fewestVoters)) {
            lookups.sendDuring(() -> scores.add(Figure.SERVERS_DURATION, timeOf(cluster::deployServers)));
            scores.add(Figure.SERVERS_FEWEST_VOTERS, Collections.min(voters.answers()));
        } finally {
            writes.forEach(WriteLoad::close);
        }
        scores.add(Figure.SERVERS_WRITE_GAP, longestGap(writes));
        scores.add(
                Figure.SERVERS_FAILED_WRITES,
                writes.stream().mapToInt(WriteLoad::failures).sum());
        Answers answers = noted(lookups.answers());
        scores.add(Figure.SERVERS_FAILED_LOOKUPS, answers.countAtClients(Verdict.FAILED));
        scores.add(Figure.SERVERS_FAILED_AT_RESOLVER, answers.count(Route.RESOLVER, Verdict.FAILED));
        scores.add(Figure.SERVERS_INCOMPLETE, answers.countByAnyRoute(Verdict.SHORT, Verdict.EMPTY));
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
        scores.add(Figure.CLIENTS_WITHOUT_API, Probe.longestPeriodOf(false, apis));
        Answers answers = noted(lookups.answers());
        scores.add(Figure.CLIENTS_FAILED_DNS, answers.count(Route.DNS, Verdict.FAILED));
        scores.add(Figure.CLIENTS_FAILED_HTTP, answers.count(Route.HTTP, Verdict.FAILED));
        scores.add(Figure.CLIENTS_FAILED_AT_RESOLVER, answers.count(Route.RESOLVER, Verdict.FAILED));
        scores.add(Figure.CLIENTS_INCOMPLETE_AT_RESOLVER, answers.countIncomplete(Route.RESOLVER));
    }

    void freezeLeaders() {
        for (int i = 0; i < FREEZES; i++) {
            cluster.awaitSound();
            freezeLeader();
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
        scores.add(Figure.FREEZE_WRITE_GAP, longestGap(writes));
    }

    void mountDisks() {
        for (LocalAgent.Spec server : stage.instances().firstServers()) {
            disks.put(server, new StallingDisk(stage.cluster(), server));
        }
    }

    void stallLeadersDisk() {
        cluster.awaitSound();
        StallingDisk disk =
                Objects.requireNonNull(disks.get(stage.instances().leader().spec()));
        List<WriteLoad> writes = startWrites();
        try {
            awaitSuccess(writes);
            faults.stallLeadersDisk(() -> {
                disk.stall();
                return disk::resume;
            });
            cluster.awaitSound();
        } finally {
            writes.forEach(WriteLoad::close);
        }
        scores.add(Figure.STALL_WRITE_GAP, longestGap(writes));
    }

    private void awaitSuccess(List<WriteLoad> writes) {
        stage.until("a write through each client", () -> writes.stream().allMatch(WriteLoad::hasSucceeded));
    }

    void countLostWrites() {
        LocalAgent client = cluster.clients().getFirst();
        String stored = Eventually.value(() -> "the stored keys", () -> client.get(WriteLoad.STORED_KEYS));
        long lost = allWrites.stream().mapToLong(writes -> writes.lost(stored)).sum();
        scores.add(Figure.LOST_WRITES, lost);
    }

    void countForeignAnswers() {
        long foreign = allAnswers.stream()
                .mapToLong(answers -> answers.countByAnyRoute(Verdict.FOREIGN))
                .sum();
        scores.add(Figure.FOREIGN_ANSWERS, foreign);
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

    @Override
    public void close() {
        disks.values().forEach(StallingDisk::close);
        cluster.close();
    }
}
