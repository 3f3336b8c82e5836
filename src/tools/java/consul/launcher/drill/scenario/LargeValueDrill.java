package consul.launcher.drill.scenario;

import static consul.launcher.testkit.Unchecked.read;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Running;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Three quorum recoveries in a row, each with a KV value in the raft log that Consul has split into two entries.
/// Consul panics if it meets these while it takes `peers.json` in.
public final class LargeValueDrill {

    /// The largest value that Consul accepts by default. With its key it no longer fits into one entry.
    private static final String VALUE = "x".repeat(512 * 1024);

    private static final String ACLS = """
            "acl": {"enabled": true, "default_policy": "deny",
                    "tokens": {"master": "drill", "agent": "drill", "default": "drill"}}""";

    /// May do all that a recovery needs, except take a snapshot.
    private static final String AGENT_TOKEN = "0dd00000-0000-4000-8000-000000000001";

    private static final String DIED = "recovery blocked: Consul died of this plan";

    private final Stage stage;

    public LargeValueDrill(Stage stage) {
        this.stage = stage;
    }

    /// The survivor of each loss is a replacement of the loss before, and has the variables that were set by then.
    public void play() {
        stage.starter().configure(ACLS);
        stage.starter().set("CONSUL_HTTP_TOKEN", "drill");
        stage.form(3);
        createAgentToken();

        stage.starter().set("CONSUL_QUORUM_RECOVERY", "advise");
        automatically(stage.servers().getLast());

        stage.starter().set("CONSUL_QUORUM_RECOVERY", "auto");
        stage.starter().set("CONSUL_HTTP_TOKEN", AGENT_TOKEN);
        byHand(stage.servers().getLast());

        withoutSnapshot(stage.servers().getLast());
        stage.lost();
    }

    private void automatically(LocalAgent survivor) {
        writeAndLoseOthers(survivor, "automatic");
        stage.until(
                "a recovery, or a panic",
                () -> survivor.log().contains("recovered by plan")
                        || survivor.log().contains("panic: "));
        Stage.require(!survivor.log().contains("panic: "), "Consul takes the plan in without a panic");
        replaceOthers(survivor, "automatic");
    }

    private void byHand(LocalAgent survivor) {
        writeAndLoseOthers(survivor, "by-hand");
        stage.await().log(survivor, "consul-launcher recovery apply ");
        Running.Finished said = stage.cluster().ask(survivor, "recovery", "apply", "--yes");
        Stage.require(said.exitCode() == 0, "recovery apply on " + survivor + " succeeds: " + said);
        replaceOthers(survivor, "by-hand");
    }

    /// Consul dies of the plan once. The quorum comes back as the log advises: by servers with the dead voters' ids.
    private void withoutSnapshot(LocalAgent survivor) {
        List<String> deadIds = stage.servers().stream()
                .filter(agent -> agent != survivor)
                .map(LargeValueDrill::nodeId)
                .toList();
        long appliedBefore = stage.applied();
        writeAndLoseOthers(survivor, "no-snapshot");
        stage.await().log(survivor, "the token needs acl = \"write\"");
        stage.await().log(survivor, DIED);
        stage.until("Consul with its old voters", () -> survivor.peers().size() == 3);

        int saidBefore = survivor.log().lastIndexOf(DIED);
        LocalAgent again = stage.instances().restart(survivor);
        stage.until("the plan to be refused after the restart", () -> {
            int said = again.log().lastIndexOf(DIED);
            return said >= 0 && said != saidBefore;
        });
        Stage.require(stage.applied() == appliedBefore + 1, "the plan was applied once");

        for (String deadId : deadIds) {
            stage.starter().configure(ACLS + ", \"node_id\": \"" + deadId + "\"");
            stage.instances().launch();
        }
        replaceOthers(again, "no-snapshot");
    }

    private void writeAndLoseOthers(LocalAgent survivor, String key) {
        stage.until(
                "a complete log on " + survivor,
                () -> read(stage.launcherFile(survivor, "ledger")).contains("\ncomplete "));
        put("/v1/kv/large/" + key, VALUE);
        awaitValue(survivor, key);
        for (LocalAgent agent : stage.servers()) {
            if (agent != survivor) {
                stage.faults().lose(agent, "terminate");
            }
        }
    }

    private void replaceOthers(LocalAgent survivor, String key) {
        stage.await().leader(survivor);
        while (stage.servers().size() < 3) {
            stage.instances().launch();
        }
        stage.await().voters(survivor, 3);
        stage.servers().forEach(agent -> awaitValue(agent, key));
    }

    private void awaitValue(LocalAgent agent, String key) {
        String path = "/v1/kv/large/" + key + "?raw&stale";
        stage.until("the large value on " + agent, () -> agent.get(path).equals(Optional.of(VALUE)));
    }

    private void createAgentToken() {
        String rules = "agent_prefix \"\" { policy = \"write\" } node_prefix \"\" { policy = \"write\" }"
                + " operator = \"write\"";
        put("/v1/acl/policy", "{\"Name\": \"agent\", \"Rules\": \"" + rules.replace("\"", "\\\"") + "\"}");
        put("/v1/acl/token", "{\"SecretID\": \"" + AGENT_TOKEN + "\", \"Policies\": [{\"Name\": \"agent\"}]}");
    }

    private void put(String path, String body) {
        stage.until("a write to " + path, () -> stage.servers().getFirst().put(path, body) == 200);
    }

    private static String nodeId(LocalAgent agent) {
        return read(Path.of(agent.environment().get("CONSUL_DATA_DIR"), "node-id"))
                .strip();
    }
}
