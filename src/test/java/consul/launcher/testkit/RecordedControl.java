package consul.launcher.testkit;

import consul.launcher.host.process.AgentControl;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;

/// Stands in for the supervisor, and lists what it is asked to do with Consul.
public final class RecordedControl implements AgentControl {

    public static final long PID = 7;

    public final List<String> actions = new CopyOnWriteArrayList<>();

    @Override
    public Optional<Long> pid() {
        return Optional.of(PID);
    }

    @Override
    public boolean killAndRestart() {
        actions.add("kill");
        return true;
    }

    @Override
    public void pause() {
        actions.add("stop");
    }

    @Override
    public void resume() {
        actions.add("start");
    }

    @Override
    public void resumeWithout(Set<String> words) {
        actions.add("start without " + new TreeSet<>(words));
    }
}
