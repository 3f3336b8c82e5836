package consul.launcher.watch.dispatch;

import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message.FaultReport;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// How the container's memory limit restricts the operator.
///
/// @param rest is added to each pause between two steps of a duty
/// @param guard empty if there is enough memory
/// @param endsThrashing whether an operator that stalls Consul is killed
public record OperatorRoom(Duration rest, Optional<ThrashingGuard> guard, boolean endsThrashing) {

    public static final OperatorRoom ENOUGH =
            new OperatorRoom(Duration.ZERO, Optional.empty(), /* endsThrashing= */ false);

    /// Each operator that thrashes costs a few seconds of lookups before it is killed.
    static final Duration PAUSE_AFTER_THRASHING = Duration.ofMinutes(5);

    /// Long enough for the operator to end after each step, so that Consul has the memory to itself most of the time.
    private static final Duration REST_UNDER_SMALL_LIMIT = Duration.ofSeconds(45);

    /// For a client whose operator only searches for lost servers. Consul isn't watched meanwhile, since the guard's
    /// requests need memory too.
    public static OperatorRoom small(ThrashingGuard guard) {
        return new OperatorRoom(REST_UNDER_SMALL_LIMIT, Optional.of(guard), /* endsThrashing= */ false);
    }

    /// As [#small], where a search may stall Consul. Only a search by tag is ended: a join by name loads no AWS SDK,
    /// and succeeds despite a few stalls.
    public static OperatorRoom tight(Set<Duty> duties, ThrashingGuard guard) {
        return new OperatorRoom(REST_UNDER_SMALL_LIMIT, Optional.of(guard), duties.contains(Duty.REJOIN));
    }

    void watch(OperatorProcess operator) {
        if (endsThrashing) {
            guard.ifPresent(operator::killWhenThrashing);
        }
    }

    FaultReport explain(FaultReport report, long pid) {
        return guard.map(it -> it.explain(report, pid)).orElse(report);
    }
}
