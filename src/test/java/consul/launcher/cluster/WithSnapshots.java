package consul.launcher.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;

/// A cluster of one server at a time, which keeps its snapshots in a directory.
abstract class WithSnapshots {

    static final String QUICK_ELECTION = "\"performance\": {\"raft_multiplier\": 1}, ";

    private static final String CHECKS = "/v1/health/checks/consul-snapshot";

    @TempDir
    Path directory;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each test forms it on addresses of its own
    LocalCluster cluster;

    /// Of each agent that is started from now on.
    final Map<String, String> variables = new TreeMap<>();

    final Subnet subnet = Subnet.reserve();

    /// Prepares a cluster whose servers have the numbers 1 and 2.
    ///
    /// @param configuration members of Consul's configuration, each with a comma behind it
    void prepare(String configuration) {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(subnet.address(1)));
        variables.putAll(cluster.variables(configuration + QUICK_ELECTION, subnet.addresses(1, 2)));
        variables.put("CONSUL_QUORUM_RECOVERY", "off");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("store"));
    }

    LocalAgent startServer(int number) {
        return cluster.start(LocalAgent.Spec.server(instance(number), subnet.address(number)), variables);
    }

    /// It has no variable for snapshots, and no tag, since it is no server.
    LocalAgent startClient(int number) {
        Map<String, String> ofClient = new TreeMap<>(variables);
        ofClient.keySet().removeIf(name -> name.startsWith("CONSUL_SNAPSHOT_"));
        ofClient.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        cluster.ec2().command("launch", "id=" + instance(number) + ",address=" + subnet.address(number));
        return cluster.start(LocalAgent.Spec.client(instance(number), subnet.address(number)), ofClient);
    }

    static String instance(int number) {
        return "i-0a80000000000000" + number;
    }

    /// Starts the first server, and returns when the store has a snapshot with the key `old`.
    LocalAgent formWithSnapshot() {
        LocalAgent server = startServer(1);
        server.awaitLog("saved snapshot");
        write(server, "old");
        cluster.ask(server, "snapshot", "save").exits(0);
        return server;
    }

    /// @param how `terminate`, or `stop`, which holds a restore up
    void lose(LocalAgent server, String how) {
        server.kill();
        cluster.ec2().command(how, "id=" + server.spec().id());
    }

    Path store() {
        return directory.resolve("store");
    }

    /// The names of the store's files that begin so and end as a snapshot's.
    List<String> stored(String beginning) {
        return Unchecked.list(store()).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.startsWith(beginning) && name.endsWith(".snap"))
                .toList();
    }

    static void write(LocalAgent agent, String key) {
        LocalCluster.until(agent::logTail, () -> agent.put("/v1/kv/" + key, "value") == 200);
    }

    static boolean has(LocalAgent agent, String key) {
        return agent.get("/v1/kv/" + key).isPresent();
    }

    /// What `ready` prints, if it fails with this text.
    Optional<String> whyNotReady(LocalAgent agent, String text) {
        return Optional.of(cluster.ask(agent, "ready"))
                .filter(ready -> ready.exitCode() == 1 && ready.stdout().contains(text))
                .map(Running.Finished::stdout);
    }

    /// Waits until the catalog shows the check of `consul-snapshot` so, at this server and no other.
    static void awaitCheck(LocalAgent server, String status, String note) {
        LocalCluster.until(
                () -> status + " with '" + note + "' in " + server.get(CHECKS) + server.logTail(),
                () -> showsCheck(server, status, note));
    }

    static boolean showsCheck(LocalAgent server, String status, String note) {
        JsonNode checks = Unchecked.io(
                () -> new ObjectMapper().readTree(server.get(CHECKS).orElse("[]")));
        JsonNode check = checks.path(0);
        return checks.size() == 1
                && check.path("Node").asText().equals(server.spec().id())
                && check.path("Status").asText().equals(status)
                && check.path("Notes").asText().contains(note);
    }
}
