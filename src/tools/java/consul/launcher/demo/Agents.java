package consul.launcher.demo;

import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Starts the demo's agents, each on an instance of its own.
final class Agents {

    static final int SERVERS = 3;
    static final String CLIENT = "127.0.0.10";

    /// The last part of the first server's address.
    static final int FIRST = 11;

    /// For the agent of a check that must be refused.
    static final String STRANGER = "127.0.0.9";

    private static final String CLIENT_INSTANCE = "i-0aa00000000000010";
    private static final List<String> ZONES = List.of("eu-central-1a", "eu-central-1b", "eu-central-1c");

    private final LocalCluster cluster;

    /// `auto`, or `advise`, with which a person recovers the cluster.
    private final String recovery;

    /// The variables for ACLs, TLS and the gossip key.
    private final Map<String, String> secrets = new TreeMap<>();

    /// The servers' instances that run.
    private final List<LocalAgent.Spec> servers = new ArrayList<>();

    private int next = FIRST;

    Agents(LocalCluster cluster, String recovery) {
        this.cluster = cluster;
        this.recovery = recovery;
    }

    static List<String> addresses(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(number -> "127.0.0." + number)
                .toList();
    }

    boolean recoverByThemselves() {
        return recovery.equals("auto");
    }

    /// Gives ACLs, TLS and a gossip key to the agents that start from now on.
    void makeSecrets() {
        use(ClusterSecrets.all(cluster));
        secrets.put("CONSUL_SERVER_ACCESS", "strict");
        cluster.useToken(managementToken().orElseThrow());
    }

    void use(Map<String, String> variables) {
        secrets.putAll(variables);
    }

    Optional<String> managementToken() {
        return Optional.ofNullable(secrets.get(ClusterSecrets.MANAGEMENT));
    }

    /// Launches the servers' instances that are missing, as an autoscaling group does, and starts nothing on them.
    List<LocalAgent.Spec> launchMissingServers() {
        List<LocalAgent.Spec> launched = new ArrayList<>();
        while (servers.size() < SERVERS) {
            LocalAgent.Spec spec = nextServer();
            cluster.launchInstance(spec);
            servers.add(spec);
            launched.add(spec);
        }
        return launched;
    }

    void terminate(LocalAgent.Spec server) {
        servers.remove(server);
        cluster.ec2().command("terminate", "id=" + server.id());
    }

    private LocalAgent.Spec nextServer() {
        List<String> taken = servers.stream().map(LocalAgent.Spec::zone).toList();
        String zone =
                ZONES.stream().filter(each -> !taken.contains(each)).findFirst().orElseThrow();
        int number = next++;
        return LocalAgent.Spec.server("i-0aa000000000000" + number, "127.0.0." + number)
                .inZone(zone);
    }

    /// Waits for the servers' leader, and then adds the client, which would only log errors until there is one.
    LocalAgent completeCluster(Progress progress) {
        progress.event("the launchers make sure that no earlier cluster exists, before a new one is bootstrapped");
        progress.await("a leader", cluster::awaitFormed);
        LocalAgent client = startClient();
        progress.await("the client to join", cluster::awaitFormed);
        return client;
    }

    private LocalAgent startClient() {
        // Without the servers' tag, or it would count as one that may hold their data.
        cluster.ec2().command("launch", "id=" + CLIENT_INSTANCE + ",address=" + CLIENT);
        return start(LocalAgent.Spec.client(CLIENT_INSTANCE, CLIENT));
    }

    /// Starts an agent whose launcher recovers a lost quorum soon. It joins the addresses that a search by the servers'
    /// tag would find now.
    LocalAgent start(LocalAgent.Spec spec) {
        List<String> join = servers.stream().map(LocalAgent.Spec::address).toList();
        Map<String, String> variables = cluster.variables("\"performance\": {\"raft_multiplier\": 1}, ", join);
        variables.put("CONSUL_QUORUM_RECOVERY", recovery);
        variables.put("CONSUL_QUORUM_RECOVERY_CONFIRM", "10s");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("snapshots"));
        variables.put("CONSUL_SNAPSHOT_INTERVAL", "1m");
        variables.put("CONSUL_SNAPSHOT_RESTORE", recovery);
        variables.put("CONSUL_STATUS_LOG", "demo");
        variables.putAll(secrets);
        if (spec.role() == LocalAgent.Role.CLIENT) {
            variables.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        }
        return cluster.start(spec, variables);
    }

    /// Replaces an agent's task, as a deployment does, and waits until the next one may follow.
    void restart(LocalAgent agent) {
        agent.stop();
        LocalAgent next = start(agent.spec());
        LocalCluster.until(next + " to be ready", next::isReady);
        cluster.awaitFormed();
    }

    /// Writes a script that runs a command as `docker exec` does in the agent's container.
    static void writeExec(Path script, LocalAgent agent) {
        String variables = agent.environment().entrySet().stream()
                .map(variable -> quoted(variable.getKey() + "=" + variable.getValue()))
                .collect(Collectors.joining(" "));
        writeScript(
                script,
                "env -i " + variables + " CONSUL_HTTP_ADDR=" + agent.spec().address() + ":8500");
    }

    /// @param command gets the script's arguments
    static void writeScript(Path script, String command) {
        Unchecked.io(() -> Files.writeString(script, "#!/bin/sh\nexec " + command + " \"$@\"\n"));
        Unchecked.io(() -> Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------")));
    }

    static String quoted(Object word) {
        return "'" + word.toString().replace("'", "'\\''") + "'";
    }
}
