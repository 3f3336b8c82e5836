package consul.launcher.host.process;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// Receives the lifecycle events of a supervised process and decides how it is stopped. Its methods must return quickly
/// and must not throw. The default methods only let the process run.
public interface SupervisorListener {

    /// How a child is made to end.
    enum Way {
        /// By a signal.
        SIGNAL,
        /// By INT instead of the stop signal. A client leaves on INT, regardless of `leave_on_terminate`.
        INTERRUPT,
        /// By its own API: it leaves its cluster and then ends by itself.
        LEAVE
    }

    /// The child runs for the first time.
    ///
    /// @param whenInstanceEnds to be called if the instance is going away; any thread may call it, any number of
    ///     times
    default void started(Runnable whenInstanceEnds, AgentControl control) {}

    /// The launcher got this stop signal, so the child ends whatever is decided.
    default void stopRequested(String signal) {}

    /// The child must stop, or its instance is going away. Decides how the child ends, and tells the child to leave if
    /// that is the decision.
    ///
    /// @param decided may be called on any thread. It gets `LEAVE` just before the child is told to leave, and
    ///     `SIGNAL` if the child isn't told or telling it has failed. It gets `INTERRUPT` only after a stop signal
    default void decide(Consumer<Way> decided) {
        decided.accept(Way.SIGNAL);
    }

    /// The child gets its stop signal when this returns. May block for a small part of the stop timeout.
    ///
    /// @return the time after which the child is killed, which counts as its ordinary stop; empty if it may need
    ///     the rest of the stop timeout
    default Optional<Duration> beforeStopSignal() {
        return Optional.empty();
    }

    /// The child has ended by itself. Returns whether it is to be started again.
    default boolean restartsAfter(int exitCode) {
        return false;
    }

    /// The child is gone, and isn't started again.
    default void stopped() {}
}
