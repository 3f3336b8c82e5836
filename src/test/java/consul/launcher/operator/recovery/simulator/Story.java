package consul.launcher.operator.recovery.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// What happens to a cluster, and when.
final class Story {

    final Faults faults;

    /// By second; those of one second in the order in which they were added.
    private final TreeMap<Long, List<Runnable>> happenings = new TreeMap<>();

    Story(SimulatedHistory history) {
        this.faults = new Faults(history);
    }

    void at(long second, Runnable what) {
        happenings.computeIfAbsent(second, _ -> new ArrayList<>()).add(what);
    }

    boolean isOver() {
        return happenings.isEmpty();
    }

    /// Lets all happen that is due.
    void happen(long second) {
        while (!happenings.isEmpty() && happenings.firstKey() <= second) {
            happenings.pollFirstEntry().getValue().forEach(Runnable::run);
        }
    }
}
