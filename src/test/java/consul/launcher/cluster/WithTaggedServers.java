package consul.launcher.cluster;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;

/// Servers in an autoscaling group, with a tag and automatic recovery.
abstract class WithTaggedServers {

    @TempDir
    Path directory;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each test forms it on addresses of its own
    LocalCluster cluster;

    /// Of each agent that is started from now on.
    final Map<String, String> variables = new TreeMap<>();

    final Subnet subnet = Subnet.reserve();

    /// Prepares a cluster whose agents join the numbers 1 to 3.
    ///
    /// @param configuration members of Consul's configuration, each with a comma behind it
    void prepare(int size, String configuration) {
        cluster = LocalCluster.ofBuiltLauncher(directory, addresses(size));
        String quickElection = "\"performance\": {\"raft_multiplier\": 1}, ";
        variables.putAll(cluster.variables(configuration + quickElection, addresses(3)));
        variables.put("CONSUL_QUORUM_RECOVERY", "auto");
        variables.put("CONSUL_QUORUM_RECOVERY_CONFIRM", "10s");
        variables.put("CONSUL_QUORUM_RECOVERY_MAX_LOSS", "any");
    }

    private List<String> addresses(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(subnet::address).toList();
    }

    static String instance(int number) {
        return "i-0a14000000000000" + number;
    }

    LocalAgent.Spec server(int number) {
        return LocalAgent.Spec.server(instance(number), subnet.address(number));
    }

    /// Launches an instance with the servers' tag, unless it is there already.
    void launch(int number, String group) {
        if (!cluster.ec2().has(instance(number))) {
            cluster.ec2().command("launch", server(number).instance() + tagsOf(group));
        }
    }

    /// For the EC2 mock's command `launch`.
    static String tagsOf(String group) {
        return ",tag:Role=consul,tag:aws:autoscaling:groupName=" + group;
    }

    LocalAgent startServer(int number, String... arguments) {
        launch(number, "servers");
        return cluster.start(server(number), variables, arguments);
    }

    /// Returns when each server knows the others' instances, and has recorded that its log is complete.
    List<LocalAgent> form(int size) {
        List<LocalAgent> servers = new ArrayList<>();
        for (int number = 1; number <= size; number++) {
            servers.add(startServer(number));
        }
        for (LocalAgent server : servers) {
            awaitFile(server, "launcher/caught-up");
            awaitFile(server, "launcher/ledger");
            LocalCluster.until(server::logTail, () -> server.voters().size() == size);
        }
        return servers;
    }

    static void awaitFile(LocalAgent agent, String name) {
        LocalCluster.until(
                agent::logTail, () -> agent.data().resolve(name).toFile().exists());
    }

    static void awaitReady(LocalAgent agent) {
        LocalCluster.until(agent::logTail, agent::isReady);
    }

    /// @param how `terminate` or `stop`
    void lose(LocalAgent server, String how) {
        server.kill();
        cluster.ec2().command(how, "id=" + server.spec().id());
    }
}
