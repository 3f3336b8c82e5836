package consul.launcher.watch.dispatch;

import consul.launcher.common.protocol.Message.FaultReport;
import java.time.Duration;
import java.util.Optional;

/// How the container's memory limit restricts the operator.
///
/// @param rest is added to each pause between two steps of a duty
/// @param guard empty if the operator may run whatever it costs Consul
public record OperatorRoom(Duration rest, Optional<ThrashingGuard> guard) {

    public static final OperatorRoom ENOUGH = new OperatorRoom(Duration.ZERO, Optional.empty());

    /// Each operator that thrashes costs a few seconds of lookups before it is killed.
    static final Duration PAUSE_AFTER_THRASHING = Duration.ofMinutes(5);

    /// Long enough for the operator to end after each step, so that Consul has the memory to itself most of the time.
    private static final Duration REST_UNDER_SMALL_LIMIT = Duration.ofSeconds(45);

    /// For a client whose operator only searches for lost servers.
    public static OperatorRoom small(ThrashingGuard guard) {
        return new OperatorRoom(REST_UNDER_SMALL_LIMIT, Optional.of(guard));
    }

    FaultReport explain(FaultReport report, long pid) {
        return guard.map(it -> it.explain(report, pid)).orElse(report);
    }
}
