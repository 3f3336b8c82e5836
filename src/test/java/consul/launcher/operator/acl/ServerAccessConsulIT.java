package consul.launcher.operator.acl;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the tokens that a client has may do, at that client and at a server.
@Tag("slow")
final class ServerAccessConsulIT {

    /// The token, the agent that is asked, a command of Consul, and the last mode in which it is allowed.
    private static final String RIGHTS = """
            agent    | client | operator raft list-peers                        | strict
            agent    | client | operator raft remove-peer -id=none              | never
            agent    | client | operator autopilot set-config -min-quorum=1     | never
            agent    | client | kv put key value                                | never
            agent    | server | reload                                          | shared
            recovery | server | reload                                          | shared
            recovery | client | reload                                          | strict
            recovery | client | operator raft list-peers                        | never
            default  | client | services register -name=web                     | strict
            default  | client | services register -name=consul-snapshot         | never
            default  | client | services register -name=consul -id=other        | never
            default  | client | operator raft list-peers                        | never
            default  | server | reload                                          | never
            """;

    private final Subnet subnet = Subnet.reserve();

    @ParameterizedTest
    @ValueSource(strings = {"shared", "strict"})
    void allowsEachTokenOnlyItsRows(String mode, @TempDir Path directory) {
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(subnet.address(1)))) {
            Map<String, String> variables = ClusterSecrets.all(cluster);
            var security = new SecuritySettings(new Environment(Map.copyOf(variables)));
            variables.put("CONSUL_SERVER_ACCESS", mode);
            LocalAgent server =
                    cluster.start(LocalAgent.Spec.server("i-0ac00000000000001", subnet.address(1)), variables);
            server.awaitLog("created the token of CONSUL_ACL_AGENT_TOKEN");
            variables.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
            LocalAgent client =
                    cluster.start(LocalAgent.Spec.client("i-0ac00000000000002", subnet.address(2)), variables);
            client.awaitLog("healthy: the agent works");

            for (String row : RIGHTS.lines().toList()) {
                String[] cells = row.split(" *\\| ", -1);
                LocalAgent asked = cells[1].equals("server") ? server : client;
                Running.Finished said = cluster.consul()
                        .command(List.of(cells[2].split(" ", -1)))
                        .with("CONSUL_HTTP_ADDR", asked.spec().address() + ":8500")
                        .with("CONSUL_HTTP_TOKEN", token(security, cells[0]))
                        .run();

                boolean isAllowed = cells[3].equals("strict") || cells[3].equals(mode);
                assertTrue(isAllowed ? said.exitCode() == 0 : said.stderr().contains("403"), row + ": " + said);
            }
        }
    }

    /// What a leaving server asks when its own agent has no route to the leader. With an id that no server has, Consul
    /// gets as far as looking for it, so nothing changes.
    @ParameterizedTest
    @ValueSource(strings = {"shared", "strict"})
    void letsALauncherChangeRaftAtAnotherServer(String mode, @TempDir Path directory) throws TlsException {
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(subnet.address(1)))) {
            Map<String, String> variables = ClusterSecrets.all(cluster);
            variables.put("CONSUL_SERVER_ACCESS", mode);
            LocalAgent server =
                    cluster.start(LocalAgent.Spec.server("i-0ac00000000000003", subnet.address(1)), variables);
            server.awaitLog("created the token of CONSUL_ACL_AGENT_TOKEN");
            var own = new ConsulApiSettings.Address.Tcp(false, subnet.address(2), ConsulApiSettings.PORT);
            var settings = ConsulApiSettings.from(new Environment(variables));
            ConsulClient other = new ConsulClient(own, settings, Eventually.PATIENCE).at(subnet.address(1));

            assertNotFound(other.removePeer("none"));
            if (server.canTransferLeadership()) {
                assertNotFound(other.transferLeaderTo("none"));
            }
        }
    }

    private static void assertNotFound(ApiAnswer<?> answer) {
        assertTrue(
                answer instanceof ApiAnswer.Refused<?> refused && refused.text().contains("none"), answer::toString);
    }

    private static String token(SecuritySettings security, String name) {
        Optional<String> token = switch (name) {
            case "agent" -> security.read(Variables.CONSUL_ACL_AGENT_TOKEN).value();
            case "default" -> security.read(Variables.CONSUL_ACL_DEFAULT_TOKEN).value();
            default -> security.recoveryToken();
        };
        return token.orElseThrow();
    }
}
