package consul.launcher.operator.bootstrap;

import consul.launcher.operator.task.Step;
import java.util.Set;

/// What the [BootstrapWatch] asks before it founds an empty cluster. A restore is a bootstrap with a snapshot. The
/// defaults are those of a server that restores nothing.
public interface Restorer {

    Restorer NONE = new Restorer() {};

    enum Verdict {
        NOTHING_TO_RESTORE,
        /// No empty cluster may be founded, and no restore can begin before a bootstrap would be allowed.
        AWAITS_PERMIT,
        /// The restore is under way or blocked, and has reported that.
        REPORTED
    }

    /// Reads the store, and returns the instances that the next findings must cover.
    default Set<String> readStore() {
        return Set.of();
    }

    /// @param findings gathered after [#readStore]
    default Verdict consider(BootstrapFindings findings, Step step) {
        return Verdict.NOTHING_TO_RESTORE;
    }

    /// Goes on with the last findings. Called every second.
    default void poll(Step step) {}

    /// Whether this server takes part in a restore, and can't be elected yet. Its raft data is then no survivor's.
    default boolean followsPlan() {
        return false;
    }

    /// Whether that restore has just made progress, so that slow requests for new findings would only delay it.
    default boolean isMoving() {
        return false;
    }
}
