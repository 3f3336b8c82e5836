package consul.launcher.drill.route;

import consul.launcher.drill.load.LockLoad;
import consul.launcher.drill.load.WriteLoad;
import consul.launcher.drill.stage.DrillReport;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Plays the steps of the route while applications at one client write and hold locks, and reports what each step
/// costs them.
final class StepLoad implements AutoCloseable {

    /// Less than any election: with Consul's default timing, a follower waits at least 5 s for its leader.
    private static final Duration WITHOUT_ELECTION = Duration.ofSeconds(3);

    private final Stage stage;
    private final DrillReport report;
    private final LocalAgent client;
    private final List<WriteLoad> writes = new ArrayList<>();
    private LockLoad locks;

    StepLoad(Stage stage, LocalAgent client) {
        this.stage = stage;
        this.report = stage.report();
        this.client = client;
        this.locks = acquireLocks();
    }

    private LockLoad acquireLocks() {
        var load = new LockLoad(stage.cluster());
        load.acquireAt(List.of(client));
        return load;
    }

    /// Plays a step that must cost no election and no lock.
    void playSmooth(String name, Runnable step) {
        WriteLoad load = playUnderLoad(name, step);
        report.figure(name + ", longest pause", load.longestGap(), WITHOUT_ELECTION);
        report.figure(name + ", locks lost", locks.lost(), 0);
    }

    /// Plays a step in which the client or all servers are away.
    void playDisruptive(String name, Runnable step) {
        WriteLoad load = playUnderLoad(name, step);
        report.figure(name + ", longest pause", load.longestGap());
        report.figure(name + ", locks lost", locks.lost());
    }

    private WriteLoad playUnderLoad(String name, Runnable step) {
        if (locks.lost() > 0) {
            locks.close();
            locks = acquireLocks();
        }
        report.note("STEP " + name);
        var load = new WriteLoad(client);
        writes.add(load);
        try (load) {
            step.run();
            int before = load.acknowledged();
            stage.until("a write after the step", () -> load.acknowledged() > before);
        }
        report.figure(name + ", failed writes", load.failures() + " of " + (load.failures() + load.acknowledged()));
        return load;
    }

    /// The writes of each step so far.
    List<WriteLoad> writes() {
        return List.copyOf(writes);
    }

    /// How many acknowledged writes of these steps the cluster doesn't have.
    long missing(List<WriteLoad> steps) {
        String stored = LocalCluster.value(() -> "the keys", () -> client.get(WriteLoad.STORED_KEYS));
        return steps.stream().mapToLong(step -> step.lost(stored)).sum();
    }

    @Override
    public void close() {
        locks.close();
    }
}
