package consul.launcher.watch;

import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Need;
import consul.launcher.watch.dispatch.Operators;
import consul.launcher.watch.duty.AgentState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/// Records the needs that a watch has, and starts no process.
final class RecordedOperators implements Operators {

    private final Set<Need> seen = new CopyOnWriteArraySet<>();
    volatile Runnable whenUpdated = () -> {};
    volatile boolean stopped;
    volatile boolean closed;

    /// One for each distinct need, in order.
    List<Need.Cause> causes() {
        return seen.stream().map(Need::cause).toList();
    }

    @Override
    public void update(Map<Duty, Need> needs, AgentState health) {
        seen.addAll(needs.values());
        whenUpdated.run();
    }

    @Override
    public boolean hasReplied(Duty duty) {
        return true;
    }

    @Override
    public boolean awaitsFirstTry(Duty duty) {
        return false;
    }

    @Override
    public boolean isDone(Duty duty) {
        return causes().contains(Need.Cause.LEFT);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public void close() {
        closed = true;
    }
}
