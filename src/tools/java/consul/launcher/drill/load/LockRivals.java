package consul.launcher.drill.load;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalAgent.Reply;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/// Two applications that take one lock in turns, each with a session as that of `consul lock`. They retry whatever
/// fails, until this is closed.
public final class LockRivals implements AutoCloseable {

    private static final String KEY = "/v1/kv/locks/rivals/.lock";
    private static final String SESSION = "{\"Name\": \"Consul API Lock\", \"TTL\": \"15s\"}";
    private static final Pattern ID = Pattern.compile("\"ID\": ?\"([^\"]+)\"");

    /// Far below the session's TTL and its lock delay, so Consul may give the lock to nobody else meanwhile.
    private static final Duration WORK = Duration.ofSeconds(1);

    private static final Duration PACE = Duration.ofMillis(100);
    private static final int TIMEOUT_MILLIS = 2000;

    private final LocalAgent client;
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicInteger grants = new AtomicInteger();
    private final AtomicInteger doubleGrants = new AtomicInteger();
    private final ExecutorService applications = Executors.newVirtualThreadPerTaskExecutor();
    private volatile boolean over;

    public LockRivals(LocalAgent client) {
        this.client = client;
        applications.execute(this::compete);
        applications.execute(this::compete);
    }

    private void compete() {
        Optional<String> session = Optional.empty();
        while (!over) {
            session = session.filter(this::mayExist).or(this::createSession);
            session.ifPresent(this::tryLock);
            LockSupport.parkNanos(PACE.toNanos());
        }
        // Otherwise its expiry would change the cluster's state later.
        session.ifPresent(id -> put("/v1/session/destroy/" + id, ""));
    }

    /// Renews the session.
    private boolean mayExist(String session) {
        return put("/v1/session/renew/" + session, "").status() != HttpURLConnection.HTTP_NOT_FOUND;
    }

    private Optional<String> createSession() {
        return ID.matcher(put("/v1/session/create", SESSION).body())
                .results()
                .map(found -> found.group(1))
                .findFirst();
    }

    private void tryLock(String session) {
        if (!put(KEY + "?acquire=" + session, "").body().strip().equals("true")) {
            return;
        }
        grants.incrementAndGet();
        if (holders.incrementAndGet() > 1) {
            doubleGrants.incrementAndGet();
        }
        LockSupport.parkNanos(WORK.toNanos());
        holders.decrementAndGet();
        put(KEY + "?release=" + session, "");
    }

    private Reply put(String path, String body) {
        return client.request("PUT", path, body, TIMEOUT_MILLIS);
    }

    /// How often an application has got the lock.
    public int grants() {
        return grants.get();
    }

    /// How often one has got it while the other was working under it.
    public int doubleGrants() {
        return doubleGrants.get();
    }

    @Override
    public void close() {
        over = true;
        applications.close();
    }
}
