package consul.launcher.drill.load;

import consul.launcher.testkit.LocalAgent;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Writes through one client until it is closed. A write doesn't wait for the one before it, and isn't repeated.
public final class WriteLoad implements AutoCloseable {

    /// Lists the keys that the cluster has of all loads. By default a former leader may answer from its past.
    public static final String STORED_KEYS = "/v1/kv/load/?keys&consistent";

    /// Also the shortest time without a write that can be measured.
    private static final Duration PACE = Duration.ofMillis(100);

    private static final int TIMEOUT_MILLIS = 2000;

    private final LocalAgent client;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

    private final List<String> acknowledged = new ArrayList<>();
    private long lastSuccess = System.nanoTime();
    private long longestGap;
    private int failures;

    public WriteLoad(LocalAgent client) {
        this.client = client;
        var _ = clock.scheduleAtFixedRate(
                () -> threads.execute(this::write), 0, PACE.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Each write has its own key, so that a lost one shows.
    private void write() {
        String key = "load/" + UUID.randomUUID();
        int status = client.put("/v1/kv/" + key, "value", TIMEOUT_MILLIS);
        count(key, status == HttpURLConnection.HTTP_OK);
    }

    /// A failure extends the gap too, so that a gap counts even if no success ends it.
    private synchronized void count(String key, boolean isSuccess) {
        long now = System.nanoTime();
        longestGap = Math.max(longestGap, now - lastSuccess);
        if (isSuccess) {
            lastSuccess = now;
            acknowledged.add(key);
        } else {
            failures++;
        }
    }

    public synchronized Duration longestGap() {
        return Duration.ofNanos(longestGap);
    }

    public synchronized boolean hasSucceeded() {
        return !acknowledged.isEmpty();
    }

    /// How many acknowledged writes are missing in an answer to [#STORED_KEYS].
    public synchronized long lost(String storedKeys) {
        return acknowledged.stream().filter(key -> !storedKeys.contains(key)).count();
    }

    public synchronized int acknowledged() {
        return acknowledged.size();
    }

    public synchronized int failures() {
        return failures;
    }

    /// Waits for the answers that are still due.
    @Override
    public void close() {
        clock.close();
        threads.close();
    }
}
