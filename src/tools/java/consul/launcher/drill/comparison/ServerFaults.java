package consul.launcher.drill.comparison;

import consul.launcher.drill.comparison.Figure.Losses;
import consul.launcher.drill.load.Caller;
import consul.launcher.drill.load.LockLoad;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Makes a server of a compared cluster silent, and counts what applications at the other agents lose or get wrong.
final class ServerFaults {

    /// The length of a stall, and of the long freeze. Consul gives a silent connection up within 40 s.
    private static final Duration HANG = Duration.ofMinutes(1);

    /// Longer than the RPC timeout that keeps locks, and shorter than Consul's keepalive lets a connection be silent.
    static final Duration INTERRUPTION = Duration.ofSeconds(9);

    /// Long enough for the slowest election, and for the session of a holder that can't renew it to end.
    private static final Duration VANISHED = Duration.ofSeconds(45);

    /// For a write that was held up to arrive, and for a session that wasn't renewed to end.
    private static final Duration AFTERMATH = LockLoad.TTL;

    private final Stage stage;
    private final ComparedCluster cluster;
    private final Scores scores;
    private final List<Runnable> lateCounts = new ArrayList<>();

    ServerFaults(Stage stage, ComparedCluster cluster, Scores scores) {
        this.stage = stage;
        this.cluster = cluster;
        this.scores = scores;
    }

    /// After a short freeze the leader still answers the requests that hang, which a dead one never does.
    void freezeLeaderForLong() {
        cluster.awaitSound();
        LocalAgent leader = stage.instances().leader();
        countLosses(Losses.LONG_FREEZE, () -> freeze(leader), HANG, AFTERMATH);
    }

    /// A server that returns spreads its old gossip, which a dead one never does. So the locks are counted at once.
    void letLeaderVanish(Losses figures) {
        cluster.awaitSound();
        LocalAgent leader = stage.instances().leader();
        countLosses(figures, () -> cutOff(leader), VANISHED, Duration.ZERO);
    }

    void stallLeadersDisk(Supplier<Runnable> stall) {
        countLosses(Losses.STALL, stall, HANG, AFTERMATH);
    }

    /// @param fault begins the fault, and returns what ends it
    /// @param aftermath how long after the fault's end the locks are counted
    private void countLosses(Losses figures, Supplier<Runnable> fault, Duration length, Duration aftermath) {
        LocalAgent leader = stage.instances().leader();
        List<LocalAgent> others = agentsBeside(leader);
        try (var locks = new LockLoad(stage.cluster());
                var reads = new ReadLoad(cluster.clients());
                var order = new OrderLoad(others)) {
            locks.acquireAt(others);
            scores.add(figures.oldAnswers(), oldAnswersDuring(leader, fault, length));
            stage.faults().letPass(aftermath);
            scores.add(figures.lostLocks(), locks.lost());
            scores.add(figures.slowestRead(), reads.slowest());
            lateCounts.add(() -> scores.add(figures.overwritten(), overwritten(List.of(order))));
        }
    }

    /// A client can use any of them.
    void letEachServerVanish() {
        int oldAnswers = 0;
        for (LocalAgent server : stage.servers()) {
            cluster.awaitSound();
            oldAnswers += oldAnswersDuring(server, () -> cutOff(server), VANISHED.dividedBy(2));
        }
        scores.add(Figure.EACH_VANISH_OLD_ANSWERS, oldAnswers);
    }

    private int oldAnswersDuring(LocalAgent victim, Supplier<Runnable> fault, Duration length) {
        List<Caller> callers = cluster.clients().stream()
                .flatMap(client -> Stream.of(Caller.byDns(client), Caller.byHttp(client)))
                .toList();
        var service = new GrowingService(agentsBeside(victim).getLast(), callers, stage.report());
        // No follower knows what a leader has committed in its last moment, until the election.
        cluster.awaitSound();
        Runnable end = fault.get();
        try {
            return service.oldAnswersDuring(() -> stage.faults().letPass(length));
        } finally {
            end.run();
        }
    }

    /// Takes the servers in turn, and freezes one and cuts the next off.
    void interrupt(List<Duration> lengths) {
        List<OrderLoad> loads = new ArrayList<>();
        for (int i = 0; i < lengths.size(); i++) {
            cluster.awaitSound();
            LocalAgent server = stage.servers().get(i % ComparedCluster.SERVERS);
            try (var order = new OrderLoad(agentsBeside(server))) {
                loads.add(order);
                Runnable end = i % 2 == 0 ? freeze(server) : cutOff(server);
                stage.faults().letPass(lengths.get(i));
                end.run();
                cluster.awaitSound();
            }
        }
        lateCounts.add(() -> scores.add(Figure.INTERRUPTION_OVERWRITTEN, overwritten(loads)));
    }

    /// For all faults so far.
    void countOverwrittenWrites() {
        cluster.awaitSound();
        stage.faults().letPass(AFTERMATH);
        lateCounts.forEach(Runnable::run);
    }

    private long overwritten(List<OrderLoad> loads) {
        List<OrderLoad.Key> keys = loads.stream()
                .flatMap(load -> load.overwritten(stage.instances().leader()).stream())
                .toList();
        keys.forEach(key -> stage.report().note("overwritten: " + key));
        return keys.size();
    }

    /// A frozen process closes no connection, and its kernel goes on acknowledging.
    private Runnable freeze(LocalAgent server) {
        server.signalConsul("STOP");
        stage.report().note("frozen: " + server);
        return () -> server.signalConsul("CONT");
    }

    private Runnable cutOff(LocalAgent server) {
        return stage.faults().cutOff(server)::heal;
    }

    /// The clients, and then the other servers.
    private List<LocalAgent> agentsBeside(LocalAgent server) {
        List<LocalAgent> others = new ArrayList<>(cluster.clients());
        others.addAll(stage.servers());
        others.remove(server);
        return others;
    }
}
