package consul.launcher.watch.dispatch;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.host.process.AgentControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;

/// Records when Consul would be stopped and started, and whether it would find a `peers.json`.
final class RecordedConsul implements AgentControl {

    final List<String> events = new CopyOnWriteArrayList<>();
    final LauncherFiles files;

    RecordedConsul(Path data) throws IOException {
        Files.createDirectories(data.resolve("raft"));
        files = new LauncherFiles(data);
    }

    boolean hasPlan() {
        return Files.exists(files.path("raft/peers.json"));
    }

    @Override
    public void pause() {
        events.add("stop");
    }

    @Override
    public void resume() {
        events.add(hasPlan() ? "start with plan" : "start");
    }

    @Override
    public void resumeWithout(Set<String> words) {
        events.add("start without " + new TreeSet<>(words));
    }
}
