package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.InstanceNetwork;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the network between three servers and a client shows, with ACLs and the configuration of docs/tls.md. This
/// class's [#main] plays it in a network namespace.
@Tag("nightly")
@Needs({"nft", "python3", Needs.NAMESPACES})
final class PlainTokensConsulIT {

    private static final String SUBNET = "127.0.143.";
    private static final List<String> SERVERS = List.of(SUBNET + 11, SUBNET + 12, SUBNET + 13);
    private static final LocalAgent.Spec CLIENT = LocalAgent.Spec.client("i-0c100000000000014", SUBNET + 14);

    /// Appends each IPv4 packet between two instances to a file. tcpdump doesn't start in a user namespace.
    private static final String CAPTURE = """
            import socket, sys
            gateway = socket.inet_aton(sys.argv[1])
            packets = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(3))
            with open(sys.argv[2], "ab", buffering=0) as file:
                while True:
                    packet, (device, protocol, *_) = packets.recvfrom(1 << 17)
                    if device != "lo" and protocol == 0x800 and gateway not in (packet[12:16], packet[16:20]):
                        file.write(packet)
            """;

    private static final Pattern REQUEST_WITH_TOKEN =
            Pattern.compile("((?:GET|PUT|POST|DELETE) /v1/\\S++) HTTP/1.1\r\n(?:[^\r]++\r\n){0,9}?X-Consul-Token");

    @Test
    void showsNoTokenThroughAStartADeploymentAndARecovery(@TempDir Path directory) {
        assertEquals(
                List.of("start: []", "deployment: []", "recovery: []"),
                OwnNetwork.run("true", PlainTokensConsulIT.class, directory));
    }

    /// Prints the tokens that each phase has shown.
    ///
    /// @param args a directory
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        Path packets = directory.resolve("packets");
        try (var network = new InstanceNetwork(SUBNET, /* isDualStack= */ false);
                Running capture = Command.of("python3", "-c", CAPTURE, network.gateway(), packets)
                        .start();
                LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, SERVERS)) {
            Eventually.until(capture::stderrSoFar, () -> Files.exists(packets));
            cluster.useNetwork(network);
            var story = new Story(cluster, cluster.share("tls"), ClusterSecrets.tokens());
            story.start();
            System.out.println("start: " + story.takeTokensFrom(packets));
            story.deploy();
            System.out.println("deployment: " + story.takeTokensFrom(packets));
            story.recover();
            System.out.println("recovery: " + story.takeTokensFrom(packets));
            cluster.running().forEach(LocalAgent::kill);
        }
    }

    /// @param tls the directory of the certificates
    /// @param tokens by their variables
    private record Story(LocalCluster cluster, Path tls, Map<String, String> tokens) {

        void start() {
            Command.of("sh", "-ec", blockOfPage(0))
                    .in(tls)
                    .before(cluster.consul().binary().resolveSibling(""))
                    .run()
                    .exits(0);
            cluster.useToken(tokens.getOrDefault(ClusterSecrets.MANAGEMENT, ""));
            List<LocalAgent> servers = List.of(launch(11, "a"), launch(12, "b"), launch(13, "c"));
            servers.forEach(cluster::awaitVoter);
            cluster.ec2().command("launch", CLIENT.instance());
            LocalAgent client = start(CLIENT);
            WithTaggedServers.awaitReady(client);
            LocalCluster.until(client::logTail, () -> client.put("/v1/kv/key", "value") == 200);
            for (LocalAgent agent : List.of(servers.getFirst(), client)) {
                LocalCluster.until(
                        () -> cluster.ask(agent, "status").toString(),
                        () -> cluster.ask(agent, "status").exitCode() == 0);
                cluster.ask(agent, "doctor");
                // As in a container that sees neither the agent's process nor its configuration.
                String apart = "CONSUL_CONFIG_DIR=/none CONSUL_HTTP_ADDR="
                        + agent.spec().at(8500) + " unshare --pid --fork --mount-proc consul-launcher ";
                cluster.shell(agent, apart + "status");
                cluster.shell(agent, apart + "doctor");
            }
        }

        void deploy() {
            for (LocalAgent agent : cluster.running()) {
                agent.stop();
                LocalAgent next = start(agent.spec());
                WithTaggedServers.awaitReady(next);
                LocalCluster.until(
                        next::logTail, () -> cluster.ask(next, "health").exitCode() == 0);
                if (!next.spec().equals(CLIENT)) {
                    cluster.awaitVoter(next);
                }
            }
        }

        /// The survivor finds the replacements, and must ask them before it recovers.
        void recover() {
            List<LocalAgent> servers = cluster.running().subList(0, SERVERS.size());
            LocalAgent survivor = servers.getFirst();
            WithTaggedServers.awaitFile(survivor, "launcher/caught-up");
            WithTaggedServers.awaitFile(survivor, "launcher/ledger");
            for (LocalAgent lost : servers.subList(1, servers.size())) {
                lost.kill();
                cluster.ec2().command("terminate", "id=" + lost.spec().id());
            }
            LocalAgent replacement = launch(15, "b");
            LocalCluster.until(replacement::logTail, replacement::answers);
            cluster.ask(survivor, "recovery", "status");
            cluster.ask(survivor, "health");
            LocalCluster.until(
                    survivor::logTail, () -> replacement.get("/v1/kv/key").isPresent());
            cluster.awaitVoter(replacement);
        }

        private LocalAgent launch(int number, String zone) {
            var spec = LocalAgent.Spec.server("i-0c1000000000000" + number, SUBNET + number)
                    .inZone("eu-central-1" + zone);
            cluster.ec2().command("launch", spec.instance() + WithTaggedServers.tagsOf("servers"));
            return start(spec);
        }

        private LocalAgent start(LocalAgent.Spec spec) {
            Map<String, String> variables = new TreeMap<>(cluster.variables(WithSnapshots.QUICK_ELECTION, SERVERS));
            variables.putAll(tokens);
            variables.put("CONSUL_ACL_POLICY", "deny");
            boolean isBefore112 = cluster.consul().version().matches("Consul v?1\\.(\\d|10|11)\\..*");
            String configuration = blockOfPage(isBefore112 ? 2 : 1).replace("/consul/tls", tls.toString());
            if (spec.equals(CLIENT)) {
                variables.remove(ClusterSecrets.MANAGEMENT);
                configuration = configuration.replace("dc1-server", "dc1-client");
            } else {
                variables.put("CONSUL_QUORUM_RECOVERY", "auto");
                variables.put("CONSUL_QUORUM_RECOVERY_CONFIRM", "10s");
                variables.put("CONSUL_QUORUM_RECOVERY_MAX_LOSS", "any");
            }
            String text = configuration;
            Unchecked.io(
                    () -> Files.writeString(cluster.share(spec.id() + "/config").resolve("tls.json"), text));
            return cluster.start(spec, variables);
        }

        /// The requests with a token, and the names of the tokens that were seen, since the last call.
        Set<String> takeTokensFrom(Path packets) throws IOException {
            String seen = Files.readString(packets, StandardCharsets.ISO_8859_1);
            Files.write(packets, new byte[0]);
            Set<String> found = new TreeSet<>();
            if (!seen.contains("GET /v1/status/")) {
                found.add("the capture lacks the launchers' requests without a token");
            }
            REQUEST_WITH_TOKEN.matcher(seen).results().forEach(request -> found.add(request.group(1)));
            Map<String, String> secrets = new TreeMap<>(tokens);
            secrets.put(
                    "agent_recovery",
                    new SecuritySettings(new Environment(tokens))
                            .recoveryToken()
                            .orElseThrow());
            secrets.forEach((name, token) -> {
                if (seen.contains(SecuritySettings.withHyphens(token))) {
                    found.add(name);
                }
            });
            return found;
        }

        private static String blockOfPage(int index) {
            return Unchecked.read(Path.of("docs/tls.md")).split("```\\w*\n", -1)[2 * index + 1];
        }
    }
}
