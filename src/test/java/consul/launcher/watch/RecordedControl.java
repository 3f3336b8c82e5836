package consul.launcher.watch;

import consul.launcher.host.process.AgentControl;
import java.util.ArrayList;
import java.util.List;

/// Stands in for the supervisor, and lists what it is asked to do with Consul.
final class RecordedControl implements AgentControl {

    final List<String> actions = new ArrayList<>();

    @Override
    public void pause() {
        actions.add("stop");
    }

    @Override
    public void resume() {
        actions.add("start");
    }

    @Override
    public void resumeWithout(String word) {
        actions.add("start without " + word);
    }
}
