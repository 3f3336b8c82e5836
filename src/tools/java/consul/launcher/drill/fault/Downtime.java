package consul.launcher.drill.fault;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Measures the longest time between two answers of a server's Consul, across restarts of its launcher.
final class Downtime {

    /// New servers take a server that they can't reach for this long for one without peers.
    private static final Duration BOUND = Duration.ofSeconds(63);

    private static final long PROBE_MILLIS = 250;

    private final Stage stage;
    private final Map<LocalAgent.Spec, Long> lastAnswers = new HashMap<>();
    private long longestNanos;

    private Downtime(Stage stage) {
        this.stage = stage;
    }

    /// Plays something, and reports the figure for it.
    static void measure(Stage stage, Runnable play) {
        Downtime downtime = new Downtime(stage);
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ = timer.scheduleWithFixedDelay(downtime::probe, 0, PROBE_MILLIS, TimeUnit.MILLISECONDS);
            play.run();
        }
        // The last gap may have ended after the last probe.
        downtime.probe();
        stage.report().figure("longest time without Consul", Duration.ofNanos(downtime.longestNanos), BOUND);
    }

    private synchronized void probe() {
        for (LocalAgent server : stage.servers()) {
            if (server.answers()) {
                long now = System.nanoTime();
                long last = lastAnswers.getOrDefault(server.spec(), now);
                longestNanos = Math.max(longestNanos, now - last);
                lastAnswers.put(server.spec(), now);
            }
        }
    }
}
