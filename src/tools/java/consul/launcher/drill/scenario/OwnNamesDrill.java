package consul.launcher.drill.scenario;

import static consul.launcher.testkit.Unchecked.read;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import java.nio.file.Path;
import java.time.Instant;

/// A quorum recovery and a restore among servers whose node names aren't the ids of their instances.
public final class OwnNamesDrill {

    private final Stage stage;

    public OwnNamesDrill(Stage stage) {
        this.stage = stage;
    }

    public void play() {
        Path store = stage.cluster().share("snapshots");
        stage.starter().set("CONSUL_SNAPSHOT_URL", "file://" + store);
        stage.starter().set("CONSUL_SNAPSHOT_INTERVAL", "10s");
        stage.starter().set("CONSUL_SNAPSHOT_RESTORE", "auto");
        recoverQuorum();
        restoreCluster(store);
    }

    private void recoverQuorum() {
        LocalAgent survivor = launch("stack-1");
        // The name of an instance that EC2 has long forgotten, as on a volume that has moved.
        LocalAgent moved = launch("i-0dd00000000000099");
        LocalAgent official = launchWithoutMetadata("host-3");
        stage.await().voters(survivor, 3);

        stage.await().log(survivor, "the EC2 instance of host-3 isn't known");
        String doctor = stage.cluster().ask(survivor, "doctor").stdout();
        Stage.require(doctor.contains("the EC2 instance of host-3 isn't known"), "doctor names host-3: " + doctor);

        name("host-3");
        LocalAgent adopted = stage.instances().restart(official);
        stage.await().log(survivor, "quorum recovery now covers every server");
        stage.await().voters(survivor, 3);
        stage.until(
                "a complete log on " + survivor,
                () -> read(stage.launcherFile(survivor, "ledger")).contains("\ncomplete "));

        stage.faults().lose(moved, "terminate");
        stage.faults().lose(adopted, "terminate");
        Instant lost = Instant.now();
        launch("stack-4");
        launch("stack-5");
        stage.await().log(survivor, "recovered by plan");
        stage.report().figure("leader after the loss", lost, Instant.now());
        stage.await().voters(survivor, 3);
        stage.lost();
        Stage.require(stage.applied() == 1, "one plan was applied");
    }

    private void restoreCluster(Path store) {
        stage.until("the servers' instances in the store", () -> {
            String marker = read(store.resolve("cluster"));
            return stage.servers().stream()
                    .allMatch(agent -> marker.contains(agent.spec().id()));
        });
        stage.endWrites();
        stage.servers().forEach(agent -> stage.faults().lose(agent, "terminate"));
        LocalAgent first = launch("stack-1");
        launch("stack-2");
        launch("stack-3");
        stage.until(
                "the data on " + first, () -> first.get("/v1/kv/drill/?keys").isPresent());
        stage.report().note("the new cluster has the data of the lost one");
    }

    private LocalAgent launch(String name) {
        name(name);
        return stage.instances().launch();
    }

    /// Starts Consul as the official script does: no node metadata, and no launcher beside it.
    private LocalAgent launchWithoutMetadata(String name) {
        stage.starter().set("CONSUL_METADATA", "none");
        stage.starter().set("CONSUL_LAUNCHER_MODE", "exec");
        LocalAgent agent = launch(name);
        stage.starter().set("CONSUL_METADATA", "");
        stage.starter().set("CONSUL_LAUNCHER_MODE", "supervise");
        return agent;
    }

    private void name(String name) {
        stage.starter().configure("\"node_name\": \"" + name + "\"");
    }
}
