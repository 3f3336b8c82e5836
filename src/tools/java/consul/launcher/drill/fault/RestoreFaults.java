package consul.launcher.drill.fault;

import static consul.launcher.testkit.Unchecked.list;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.nio.file.Path;
import java.util.List;

/// Faults during the restore of a lost cluster, whose snapshots are in a directory.
public final class RestoreFaults implements FaultWalk.Outage {

    private final Stage stage;
    private final int servers;
    private final Path store;

    public RestoreFaults(Stage stage, int servers) {
        this.stage = stage;
        this.servers = servers;
        this.store = stage.cluster().share("snapshots");
    }

    public void play(ProcessFault fault) {
        FaultWalk walk = new FaultWalk(stage, Breakpoints.install(stage), fault);
        stage.starter().set("CONSUL_SNAPSHOT_URL", "file://" + store);
        stage.starter().set("CONSUL_SNAPSHOT_INTERVAL", "10s");
        stage.starter().set("CONSUL_SNAPSHOT_RESTORE", "auto");
        stage.starter().set("TMPDIR", stage.cluster().share("tmp").toString());
        stage.writeToReadyServersOnly();
        stage.form(servers);
        stage.endWrites();
        // The first may have been begun before the last write.
        awaitAnotherSnapshot();
        awaitAnotherSnapshot();

        Downtime.measure(stage, () -> {
            walk.play(this, FaultStep.BEGINNING.through(FaultStep.SETTLE));
            awaitAnotherSnapshot();
            // No operator gets to this step in a cluster that is restored, so it needs a loss of its own.
            walk.play(this, List.of(FaultStep.UNLOCK));
            awaitAnotherSnapshot();
        });
    }

    @Override
    public void begin() {
        stage.servers().forEach(server -> stage.faults().lose(server, "terminate"));
        for (int i = 0; i < servers; i++) {
            stage.instances().launch();
        }
    }

    @Override
    public void requireOldState(LocalAgent server) {
        boolean anyWasReady = stage.servers().stream().anyMatch(LocalAgent::isReady);
        String keys = LocalCluster.value(() -> "the keys of " + server, () -> server.get("/v1/kv/?keys&consistent"));
        boolean hasData = keys.contains("drill/");
        if (hasData && servers > 1) {
            stage.report().note("the next leader has restored the snapshot while " + server + " was started again");
            awaitNewState(server);
            return;
        }
        Stage.require(!hasData, "nothing is restored");
        Stage.require(!anyWasReady, "nobody is ready before the restore");
        stage.report().note("Consul runs with the old state");
    }

    @Override
    public void awaitNewState(LocalAgent server) {
        stage.await().leader(server);
        Stage.require(stage.lost() == 0, "every write of the snapshot is there");
    }

    private void awaitAnotherSnapshot() {
        List<Path> before = snapshots();
        stage.until("another snapshot", () -> !before.containsAll(snapshots()));
        stage.report().note("a snapshot was taken");
    }

    private List<Path> snapshots() {
        return list(store).stream()
                .filter(file -> file.toString().endsWith(".snap"))
                .toList();
    }
}
