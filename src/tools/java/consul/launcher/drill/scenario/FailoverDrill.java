package consul.launcher.drill.scenario;

import consul.launcher.drill.stage.ServiceTemplate;
import consul.launcher.drill.stage.Spread;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.InstanceNetwork.Cut;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/// Measures both sides of a `raft_multiplier`: elections that only a busy machine causes, and the time without a write
/// when the leader's instance goes silent.
public record FailoverDrill(Stage stage) {

    private static final Duration LOAD_TIME = Duration.ofMinutes(3);
    private static final int WRITERS = 4;
    private static final String VALUE = "x".repeat(1024);

    private static final int FAILOVERS = 11;
    private static final Duration ATTEMPT_INTERVAL = Duration.ofMillis(100);
    private static final int ATTEMPT_MILLIS = 2000;

    private static final Pattern TERM = Pattern.compile("\"term\":\"(\\d+)\"");

    /// The time without a write that `--check` allows with the templates' multiplier.
    private static final Duration LONGEST_MEDIAN = Duration.ofSeconds(5);

    public void play(int multiplier) {
        stage.starter().useRaftMultiplier(multiplier);
        stage.form(3);
        LocalAgent client = stage.instances().launchClient();
        stage.await().leader(client);

        long term = term();
        writeOnBusyProcessors(client);
        stage.report().figure("elections under load", term() - term);

        List<Duration> atServer = new ArrayList<>();
        List<Duration> atClient = new ArrayList<>();
        for (int i = 0; i < FAILOVERS; i++) {
            awaitHealthyCluster(client);
            LocalAgent follower = stage.instances().follower();
            Cut cut = stage.faults().cutOff(stage.instances().leader());
            CompletableFuture<Duration> throughServer = timeToWrite(follower);
            CompletableFuture<Duration> throughClient = timeToWrite(client);
            atServer.add(throughServer.join());
            atClient.add(throughClient.join());
            stage.report()
                    .note("writes go on after %d ms, at the client after %d ms"
                            .formatted(
                                    atServer.getLast().toMillis(),
                                    atClient.getLast().toMillis()));
            cut.heal();
        }
        stage.report().figure("no write at a server", Spread.of(atServer));
        stage.report().figure("no write at a client", Spread.of(atClient));
        if (isOfTemplates(multiplier)) {
            stage.report().figure("median at a server", Spread.of(atServer).median(), LONGEST_MEDIAN);
            stage.report().figure("median at a client", Spread.of(atClient).median(), LONGEST_MEDIAN);
        }
        Stage.require(stage.lost() == 0, "no write is lost");
    }

    private boolean isOfTemplates(int multiplier) {
        ServiceTemplate server = ServiceTemplate.of(stage.cluster().launcher(), LocalAgent.Role.SERVER);
        return String.valueOf(multiplier).equals(server.environment().get("CONSUL_RAFT_MULTIPLIER"));
    }

    /// Raft's term, which each election raises.
    private long term() {
        String self = stage.servers().getFirst().get("/v1/agent/self").orElseThrow();
        return Long.parseLong(
                TERM.matcher(self).results().findFirst().orElseThrow().group(1));
    }

    private void writeOnBusyProcessors(LocalAgent client) {
        stage.report().note("full load for " + LOAD_TIME.toSeconds() + " s");
        Instant end = Instant.now().plus(LOAD_TIME);
        AtomicLong written = new AtomicLong();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                threads.execute(() -> repeatUntil(end, Thread::onSpinWait));
            }
            for (int i = 0; i < WRITERS; i++) {
                threads.execute(() -> repeatUntil(end, () -> written.addAndGet(write(client) ? 1 : 0)));
            }
        }
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        stage.report().figure("load average", String.format(Locale.ROOT, "%.0f", load));
        stage.report().figure("writes a second", written.get() / LOAD_TIME.toSeconds());
    }

    private static void repeatUntil(Instant end, Runnable work) {
        while (Instant.now().isBefore(end)) {
            work.run();
        }
    }

    /// Consul skips a write that changes nothing, so each has other flags.
    private static boolean write(LocalAgent agent) {
        return agent.put("/v1/kv/load?flags=" + System.nanoTime(), VALUE, ATTEMPT_MILLIS) == HttpURLConnection.HTTP_OK;
    }

    private void awaitHealthyCluster(LocalAgent client) {
        stage.cluster().awaitFormed();
        stage.await().voters(stage.servers().getFirst(), 3);
        // Autopilot answers with status 429 while a server is behind or out of contact.
        stage.until(
                "healthy servers",
                () -> stage.servers()
                        .getFirst()
                        .get("/v1/operator/autopilot/health")
                        .isPresent());
        LocalCluster.until("a write through the client", () -> write(client));
    }

    /// The attempts overlap, since one that has gone to the silent leader gets no answer.
    private static CompletableFuture<Duration> timeToWrite(LocalAgent agent) {
        Instant began = Instant.now();
        CompletableFuture<Duration> time = new CompletableFuture<>();
        Runnable attempt = () -> {
            if (write(agent)) {
                time.complete(Duration.between(began, Instant.now()));
            }
        };
        Thread.startVirtualThread(() -> {
            while (!time.isDone()) {
                Thread.startVirtualThread(attempt);
                LockSupport.parkNanos(ATTEMPT_INTERVAL.toNanos());
            }
        });
        return time.orTimeout(Eventually.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
