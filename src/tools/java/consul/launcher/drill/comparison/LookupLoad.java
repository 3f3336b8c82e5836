package consul.launcher.drill.comparison;

import consul.launcher.drill.load.Answers;
import consul.launcher.drill.load.Caller;
import consul.launcher.drill.load.KnownService;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Sends lookups to one cluster, and keeps the answers.
final class LookupLoad {

    /// The time between two rounds. Each asks for the next service, which spreads the work and the samples evenly.
    private static final Duration PACE = Duration.ofMillis(333);

    /// How many lookups a round sends at once, for each client and route.
    private static final int AT_ONCE = 2;

    private static final int BURST_THREADS = 4;
    private static final int BURST_LOOKUPS_PER_THREAD = 500;

    private final ComparedCluster cluster;
    private final Answers answers = new Answers();
    private int rounds;

    LookupLoad(ComparedCluster cluster) {
        this.cluster = cluster;
    }

    /// How many lookups one client gets by one route in this time.
    static long lookupsIn(Duration time) {
        return AT_ONCE * time.dividedBy(PACE);
    }

    Answers answers() {
        return answers;
    }

    /// Sends rounds of lookups while an event lasts, and waits for their answers. A round doesn't wait for the one
    /// before it, or a cluster that hangs would be asked less often, and so fail less often.
    void sendDuring(Runnable event) {
        // On a busy machine, virtual threads would keep those of the EC2 mock waiting.
        try (var threads = Executors.newCachedThreadPool();
                var clock = Executors.newSingleThreadScheduledExecutor()) {
            Runnable round = () -> sendRound(threads);
            var _ = clock.scheduleAtFixedRate(round, 0, PACE.toMillis(), TimeUnit.MILLISECONDS);
            event.run();
        }
    }

    private void sendRound(ExecutorService threads) {
        KnownService service = KnownService.ALL.get(rounds % KnownService.ALL.size());
        rounds++;
        for (Caller caller : cluster.callers()) {
            repeat(AT_ONCE, () -> threads.execute(() -> lookUp(caller, service)));
        }
    }

    /// Asks one client's DNS port for each service from several threads without a pause. A race within Consul needs
    /// lookups that overlap to the microsecond, which those of the rounds rarely do.
    void sendBursts() {
        Caller caller = Caller.byDns(cluster.clients().getFirst());
        KnownService.ALL.forEach(service -> sendBurst(caller, service));
    }

    private void sendBurst(Caller caller, KnownService service) {
        Runnable lookups = () -> repeat(BURST_LOOKUPS_PER_THREAD, () -> lookUp(caller, service));
        try (var threads = Executors.newFixedThreadPool(BURST_THREADS)) {
            repeat(BURST_THREADS, () -> threads.execute(lookups));
        }
    }

    private void lookUp(Caller caller, KnownService service) {
        KnownService.Verdict verdict = caller.lookUp(service);
        answers.add(caller.route(), verdict);
    }

    private static void repeat(int times, Runnable action) {
        for (int i = 0; i < times; i++) {
            action.run();
        }
    }
}
