package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.contract.Needs;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.mockec2.Api;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clusters that need interfaces, a port below 1024 or a hosts file of their own: this class's [#main] forms them in
/// a network namespace.
@Needs({"nft", Needs.NAMESPACES})
final class OwnNetworkConsulIT {

    private static final LocalAgent.Spec CLIENT = LocalAgent.Spec.client("i-0cc00000000000014", "127.0.0.14");

    @TempDir
    Path directory;

    /// Two servers on the network of their hosts, each bound to its instance's second interface.
    @Test
    void electsALeaderAmongServersBoundToAnotherInterfaceThanTheInstancesFirst() {
        List<String> lines = inOwnNetwork(
                "ip link add eth0 type veth peer name far0 && ip link add eth1 type veth peer name eth2"
                        + " && ip addr add 10.0.0.5/24 dev eth0 && ip addr add 10.0.0.6/24 dev eth0"
                        + " && ip addr add 10.0.1.5/24 dev eth1 && ip addr add 10.0.1.6/24 dev eth2"
                        + " && for i in eth0 far0 eth1 eth2; do ip link set $i up || exit; done",
                "interfaces");

        assertEquals(
                List.of(
                        "i-0cc00000000000021 10.0.1.5:8301 alive server",
                        "i-0cc00000000000022 10.0.1.6:8301 alive server"),
                lines.subList(0, lines.size() - 1));
    }

    /// Consul's own discovery, as the launcher sets it up, against the EC2 API's real name.
    @Test
    void findsTheServersByTheirTag() {
        List<String> lines = inOwnNetwork(new Ec2Names(directory).create("127.0.0.1"), "tag");

        assertEquals(
                List.of(
                        "i-0cc00000000000011 127.0.0.11:8301 alive server",
                        "i-0cc00000000000012 127.0.0.12:8301 alive server",
                        "i-0cc00000000000013 127.0.0.13:8301 alive server",
                        "i-0cc00000000000014 127.0.0.14:8301 alive client"),
                lines.subList(0, lines.size() - 1));
        assertNotEquals("asked 0", lines.getLast());
    }

    /// A client with TLS has no API until Consul's search has ended. Only some releases ask that endpoint.
    @Test
    void startsAndTakesOverAClientWithoutATimeoutWherePacketsToTheDualStackEndpointAreDropped() throws IOException {
        String blackHole =
                "nft 'table ip aws { chain in { type filter hook input priority 0; ip daddr 127.0.0.99 drop; }; }'";

        inOwnNetwork(blackHole + " && " + new Ec2Names(directory).create("127.0.0.99"), "standby");

        String log = Files.readString(directory.resolve(CLIENT.id() + ".log"));
        assertFalse(log.lines().anyMatch(line -> line.contains("discover-aws") && line.contains("timeout")), log);
        assertEquals(searchesOnlyByDualStack(), log.contains("api.aws"), log);
    }

    private static boolean searchesOnlyByDualStack() {
        var version = new CommandRunner.Result(0, RealConsul.find().version());
        return ConsulVersion.askOrNewest(_ -> version).has(ConsulTrait.SEARCH_ONLY_BY_DUAL_STACK);
    }

    @Test
    @Tag("slow")
    void aClientFindsTheReplacementOfItsServerThoughDnsFailedAtItsStart() {
        List<String> lines = inOwnNetwork(new Ec2Names(directory).create(""), "replaced");

        assertEquals(
                List.of(
                        "i-0cc00000000000012 127.0.0.12:8301 alive server",
                        "i-0cc00000000000014 127.0.0.14:8301 alive client"),
                lines.subList(0, lines.size() - 1));
    }

    private List<String> inOwnNetwork(String network, String cluster) {
        return OwnNetwork.run(network, OwnNetworkConsulIT.class, cluster, directory);
    }

    /// Forms a cluster, and prints its members and how often the EC2 API was asked.
    ///
    /// @param args `interfaces`, `tag`, `standby` or `replaced`, and a directory
    public static void main(String[] args) {
        Path directory = Path.of(args[1]);
        try (LocalCluster cluster = start(args[0], directory)) {
            cluster.awaitFormed();
            cluster.running()
                    .getLast()
                    .members()
                    .forEach(it ->
                            System.out.println(String.join(" ", it.node(), it.address(), it.status(), it.type())));
            System.out.println("asked " + cluster.ec2().calls(Api.EC2));
        }
    }

    private static LocalCluster start(String cluster, Path directory) {
        return switch (cluster) {
            case "tag" -> joinedByTag(directory);
            case "standby" -> takenOverByAStandby(directory);
            case "replaced" -> replacedAfterTheClientsSearch(directory);
            default -> boundToInterfaces(directory);
        };
    }

    private static LocalCluster boundToInterfaces(Path directory) {
        LocalCluster cluster = LocalCluster.ofBuiltLauncher(
                directory,
                List.of("10.0.1.5", "10.0.1.6"),
                Options.loopback(
                        "id=i-0cc00000000000021,address=10.0.0.5,caller=127.0.0.5",
                        "id=i-0cc00000000000022,address=10.0.0.6,caller=127.0.0.6"));
        for (int i = 1; i <= 2; i++) {
            cluster.start(
                    LocalAgent.Spec.server("i-0cc0000000000002" + i, "10.0.1." + (i + 4)),
                    Map.of(
                            "CONSUL_BIND",
                            "",
                            "CONSUL_BIND_INTERFACE",
                            "eth" + i,
                            "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                            cluster.ec2().endpoint("127.0.0." + (i + 4))));
        }
        return cluster;
    }

    private static LocalCluster joinedByTag(Path directory) {
        LocalCluster cluster = LocalCluster.ofBuiltLauncher(
                directory, List.of("127.0.0.11", "127.0.0.12", "127.0.0.13"), new Ec2Names(directory).mock());
        for (int i = 1; i <= 4; i++) {
            String id = "i-0cc0000000000001" + i;
            String address = "127.0.0.1" + i;
            cluster.start(
                    i < 4 ? LocalAgent.Spec.server(id, address) : LocalAgent.Spec.client(id, address),
                    byTag(directory));
        }
        return cluster;
    }

    private static LocalCluster takenOverByAStandby(Path directory) {
        LocalCluster cluster =
                LocalCluster.ofBuiltLauncher(directory, List.of("127.0.0.11"), new Ec2Names(directory).mock());
        Map<String, String> variables = byTagWithTls(cluster, directory);
        variables.put("CONSUL_LEAVE", "never");
        cluster.start(LocalAgent.Spec.server("i-0cc00000000000011", "127.0.0.11"), variables);
        cluster.awaitFormed();
        variables.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        LocalAgent client = cluster.start(CLIENT, variables);
        cluster.awaitFormed();
        variables.put("CONSUL_STANDBY", "true");
        cluster.start(CLIENT, variables).awaitLog("the servers for a takeover are");
        client.stop();
        return cluster;
    }

    private static LocalCluster replacedAfterTheClientsSearch(Path directory) {
        var names = new Ec2Names(directory);
        LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of("127.0.0.11"), names.mock());
        Map<String, String> ofServer = byTagWithTls(cluster, directory);
        ofServer.put("CONSUL_QUORUM_RECOVERY", "off");
        Map<String, String> ofClient = new TreeMap<>(ofServer);
        ofClient.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        cluster.launchInstance(LocalAgent.Spec.server("i-0cc00000000000011", "127.0.0.11"));
        cluster.ec2().command("launch", "id=" + CLIENT.id() + ",address=" + CLIENT.address());
        cluster.start(CLIENT, ofClient).awaitLog("starting consul agent");

        names.resolveDualStackTo("127.0.0.1");
        cluster.ec2().command("terminate", "id=i-0cc00000000000011");
        cluster.start(LocalAgent.Spec.server("i-0cc00000000000012", "127.0.0.12"), ofServer);
        return cluster;
    }

    private static Map<String, String> byTagWithTls(LocalCluster cluster, Path directory) {
        Map<String, String> variables = new TreeMap<>(byTag(directory));
        variables.putAll(ClusterSecrets.certificates(cluster));
        variables.put("AWS_CA_BUNDLE", new Ec2Names(directory).certificate());
        return variables;
    }

    private static Map<String, String> byTag(Path directory) {
        return Map.of(
                "CONSUL_RETRY_JOIN", "",
                "TAG_KEY", "Role",
                "TAG_VALUE", "consul",
                // In this namespace the API's real names lead to the mock.
                "NO_PROXY", "*",
                // Consul's discovery takes credentials from the environment, and its certificate authority.
                "AWS_ACCESS_KEY_ID", "AKIAMOCKMOCKMOCKMOCK",
                "AWS_SECRET_ACCESS_KEY", "mock/secret/of/nobody",
                "SSL_CERT_FILE", new Ec2Names(directory).certificate());
    }
}
