package consul.launcher.drill.scenario;

import consul.launcher.drill.stage.Stage;
import consul.launcher.mockec2.Api;
import consul.launcher.testkit.Ipv6Aws;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// A cluster on instances without IPv4. Its agents are given a tag, and no address, endpoint, region or access key.
public final class Ipv6Drill {

    /// Far less than the five minutes for which new servers wait for EC2.
    private static final Duration FIRST_LEADER = Duration.ofSeconds(60);

    /// What the stage gives to the agents of other scenarios, besides endpoints.
    private static final List<String> NOT_GIVEN = List.of(
            "CONSUL_BIND",
            "CONSUL_CLIENT",
            "CONSUL_HTTP_ADDR",
            "AWS_REGION",
            "AWS_ACCESS_KEY_ID",
            "AWS_SECRET_ACCESS_KEY");

    private final Stage stage;

    public Ipv6Drill(Stage stage) {
        this.stage = stage;
    }

    public void play() {
        configure();
        form();
        joinClient();
        stage.await().anyLog("saved snapshot ");
        LocalAgent survivor = stage.servers().getFirst();
        new LossDrill(stage).majority();
        awaitSnapshotBy(stage.instances().leader());
        terminateByHook(survivor);
    }

    private void configure() {
        stage.cluster().usePrefix(new Ipv6Aws(stage.cluster().share("")).enter());
        Ipv6Aws.ENDPOINT_VARIABLES.forEach(name -> stage.starter().set(name, ""));
        NOT_GIVEN.forEach(name -> stage.starter().set(name, ""));
        stage.starter()
                .set("CONSUL_LOCAL_CONFIG", "{" + stage.starter().performance().replaceFirst(", $", "") + "}");
        stage.starter().set("CONSUL_SNAPSHOT_URL", "s3://" + Ipv6Aws.BUCKET);
        stage.starter().set("CONSUL_SNAPSHOT_INTERVAL", "10s");
    }

    private void form() {
        Instant launched = Instant.now();
        for (int i = 0; i < 3; i++) {
            stage.instances().launch();
        }
        stage.cluster().awaitFormed();
        stage.report().figure("first leader", Duration.between(launched, Instant.now()), FIRST_LEADER);
        for (LocalAgent server : stage.servers()) {
            stage.await().log(server, "launch hook launch completed");
            stage.until("the ledger of " + server, () -> stage.isPreparedForRecovery(server));
        }
    }

    /// In exec mode no launcher stays to join the client, so it depends on what Consul is started with.
    private void joinClient() {
        stage.starter().set("CONSUL_LAUNCHER_MODE", "exec");
        LocalAgent client = stage.instances().launchClient();
        stage.starter().set("CONSUL_LAUNCHER_MODE", "supervise");
        stage.instances().leader().awaitStatus(client.spec().id(), "alive");
        stage.report().note(client + " has joined in exec mode");
    }

    private void awaitSnapshotBy(LocalAgent leader) {
        long earlier = uploads(leader);
        stage.until("a new snapshot of " + leader + " in S3", () -> uploads(leader) > earlier);
        stage.report().note(leader + " has saved a snapshot of the recovered cluster");
    }

    private long uploads(LocalAgent server) {
        return stage.cluster().ec2().calls().stream()
                .filter(call -> call.api() == Api.S3
                        && call.caller().equals(server.spec().id()))
                .filter(call -> call.method().equals("PUT") && call.path().endsWith(".snap"))
                .count();
    }

    private void terminateByHook(LocalAgent server) {
        stage.faults().announceTermination(server);
        stage.await().log(server, "termination hook leave completed");
        stage.await().voters(stage.servers().getFirst(), 2);
    }
}
