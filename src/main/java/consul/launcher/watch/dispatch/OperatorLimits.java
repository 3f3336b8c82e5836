package consul.launcher.watch.dispatch;

import consul.launcher.common.protocol.Duty;
import java.time.Duration;
import java.util.function.Function;

/// The times after which an operator counts as hung, and is killed.
///
/// @param silence the longest time between two messages, and from the request to end until the operator's exit
/// @param consulStopped the longest time for which the operator may keep Consul stopped
/// @param step the longest time for one step of a duty
public record OperatorLimits(Duration silence, Duration consulStopped, Function<Duty, Duration> step) {

    /// The operator sends a heartbeat every 2 s. This leaves room for a JVM that starts on a busy machine.
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(30);

    /// If servers without raft data can't reach a server for 63 s, they assume that it has no peers, and may bootstrap
    /// a second cluster. The operator's own timeouts add up to 50 s.
    private static final Duration LONGEST_STOP = Duration.ofSeconds(55);

    public static final OperatorLimits DEFAULT = new OperatorLimits(LONGEST_SILENCE, LONGEST_STOP, Duty::limit);
}
