package consul.launcher.watch.catalog;

import consul.launcher.agent.api.CatalogClient.SerfHealth;
import consul.launcher.common.time.Timed;
import consul.launcher.common.variable.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The rule over an unbroken series of observations: a difference is a fault if it has lasted longer than Consul needs
/// to repair it.
///
/// @param difference what differs now. Consul may still repair it
/// @param fault what differs now, and should have been repaired
public record CatalogMatch(
        Timed<Optional<SerfHealth>> serfHealth,
        Map<Difference, Instant> since,
        Optional<Problem> difference,
        Optional<Problem> fault) {

    /// Before the first observation, and after a gap.
    public static final CatalogMatch UNKNOWN =
            new CatalogMatch(new Timed<>(Optional.empty(), Instant.MIN), Map.of(), Optional.empty(), Optional.empty());

    /// How long `serfHealth` must pass until it counts as steady. Gossip declares an unreachable member failed after
    /// at most 24 s of suspicion in a small cluster, and sooner where other members confirm it.
    public static final Duration STEADY = Duration.ofSeconds(30);

    /// Consul's `ae_interval`, and its leader's `ReconcileInterval`. Neither can be configured.
    private static final Duration SYNC_INTERVAL = Duration.ofMinutes(1);

    /// `scaleThreshold` in Consul's `agent/ae/ae.go`.
    private static final int SMALL_CLUSTER = 128;

    public CatalogMatch after(CatalogObservation seen, Instant now) {
        Set<Difference> current = new HashSet<>(seen.differences());
        if (hasFailedMeanwhile(seen.serfHealth())) {
            current.add(Difference.SERF_HEALTH);
        }
        Map<Difference, Instant> open = new HashMap<>();
        Set<Difference> lasting = new HashSet<>();
        for (Difference each : current) {
            Instant began = since.getOrDefault(each, now);
            open.put(each, began);
            if (now.isAfter(began.plus(patience(each.kind(), seen.node().members())))) {
                lasting.add(each);
            }
        }
        Timed<Optional<SerfHealth>> check = serfHealth.update(seen.serfHealth(), now);
        Instant firstFailure = since.get(Difference.SERF_HEALTH);
        if (firstFailure != null && !check.hasLasted(STEADY, now)) {
            open.put(Difference.SERF_HEALTH, firstFailure);
        }
        return new CatalogMatch(check, open, Difference.describe(current, seen), Difference.describe(lasting, seen));
    }

    /// A check that passed, and has been modified, has failed since, even if it passes again.
    private boolean hasFailedMeanwhile(Optional<SerfHealth> current) {
        return serfHealth.state().filter(SerfHealth::passes).isPresent()
                && !serfHealth.state().equals(current);
    }

    /// The leader repairs `serfHealth` once in each interval, so that check needn't wait for the agent's sync.
    private static Duration patience(Difference.Kind kind, int members) {
        return kind == Difference.Kind.SERF_HEALTH ? longestSync(members).minus(SYNC_INTERVAL) : longestSync(members);
    }

    /// The longest time between two of an agent's full syncs: two intervals, and one more for each doubling of a
    /// small cluster (`scaleFactor` in Consul's `agent/ae/ae.go`).
    public static Duration longestSync(int members) {
        int intervals = 2;
        for (long size = SMALL_CLUSTER; size < members; size *= 2) {
            intervals++;
        }
        return SYNC_INTERVAL.multipliedBy(intervals);
    }

    /// Whether nothing differs, and `serfHealth` is steady as far as it was observed.
    public boolean matches() {
        return serfHealth.state().isPresent() && since.isEmpty();
    }
}
