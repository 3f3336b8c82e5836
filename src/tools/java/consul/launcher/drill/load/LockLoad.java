package consul.launcher.drill.load;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/// Processes of `consul lock` that each hold a lock of their own, until they lose it or this is closed.
public final class LockLoad implements AutoCloseable {

    public static final int HOLDERS = 8;

    /// The TTL that `consul lock` gives its session. It renews the session after half of that.
    public static final Duration TTL = Duration.ofSeconds(15);

    /// The time between two starts, which spreads the renewals evenly.
    private static final Duration PACE = TTL.dividedBy(2L * HOLDERS);

    private final LocalCluster cluster;
    private final List<Running> holders = new ArrayList<>();

    public LockLoad(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /// Returns when all locks are held.
    ///
    /// @param agents each gets a holder in turn
    public void acquireAt(List<LocalAgent> agents) {
        for (int i = 0; i < HOLDERS; i++) {
            holders.add(startHolder(agents.get(i % agents.size())));
            LockSupport.parkNanos(PACE.toNanos());
        }
        for (Running holder : holders) {
            LocalCluster.until(holder::toString, () -> holder.stdoutSoFar().contains("held"));
        }
    }

    private Running startHolder(LocalAgent agent) {
        return cluster.consul()
                .command("lock", "-verbose", "locks/" + UUID.randomUUID(), "echo held; exec sleep infinity")
                .with("CONSUL_HTTP_ADDR", agent.spec().at(8500))
                .with("CONSUL_HTTP_TOKEN", cluster.token())
                .start();
    }

    /// A holder that has lost its lock says so, and ends its command.
    public long lost() {
        return holders.stream()
                .filter(holder -> !holder.isAlive() || holder.stdoutSoFar().contains("Lock lost"))
                .count();
    }

    @Override
    public void close() {
        holders.forEach(Running::close);
    }
}
