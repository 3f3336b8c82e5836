package consul.launcher.drill.comparison;

import consul.launcher.testkit.LocalAgent;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Writes through one client until it is closed. A write doesn't wait for the one before it, and isn't repeated.
final class WriteLoad implements AutoCloseable {

    /// Also the shortest time without a write that can be measured.
    private static final Duration PACE = Duration.ofMillis(100);

    private static final int TIMEOUT_MILLIS = 2000;

    private final LocalAgent client;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

    private long lastSuccess = System.nanoTime();
    private long longestGap;
    private int successes;
    private int failures;

    WriteLoad(LocalAgent client) {
        this.client = client;
        var _ = clock.scheduleAtFixedRate(
                () -> threads.execute(this::write), 0, PACE.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Consul skips a write that changes nothing, so each has another value.
    private void write() {
        String value = Long.toString(System.nanoTime());
        count(client.put("/v1/kv/load", value, TIMEOUT_MILLIS) == HttpURLConnection.HTTP_OK);
    }

    /// A failure extends the gap too, so that a gap counts even if no success ends it.
    private synchronized void count(boolean isSuccess) {
        long now = System.nanoTime();
        longestGap = Math.max(longestGap, now - lastSuccess);
        if (isSuccess) {
            lastSuccess = now;
            successes++;
        } else {
            failures++;
        }
    }

    synchronized Duration longestGap() {
        return Duration.ofNanos(longestGap);
    }

    synchronized boolean hasSucceeded() {
        return successes > 0;
    }

    synchronized int failures() {
        return failures;
    }

    /// Waits for the answers that are still due.
    @Override
    public void close() {
        clock.close();
        threads.close();
    }
}
