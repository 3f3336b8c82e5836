package consul.launcher.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.DocPage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The steps and commands of docs/acl.md and docs/rotation.md, on a living cluster of a server and a client.
@Tag("slow")
final class AclPageConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final LocalAgent.Spec SERVER = LocalAgent.Spec.server("i-0dd00000000000061", SUBNET.address(61));
    private static final LocalAgent.Spec CLIENT = LocalAgent.Spec.client("i-0dd00000000000062", SUBNET.address(62));

    private static final String FIRST_KEY = "AclPage0AclPage1AclPage2AclPage3";

    @TempDir
    private Path directory;

    @AutoClose
    private LocalCluster cluster;

    private final Map<String, String> secrets = new HashMap<>();

    @BeforeEach
    void prepare() throws IOException {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(SERVER.address()));
        Files.copy(Path.of("docs/examples/agent-policy.hcl"), directory.resolve("agent-policy.hcl"));
    }

    /// The server first, then the client, which lives with the new server meanwhile.
    private void deploy(String configuration) {
        for (LocalAgent.Spec spec : List.of(SERVER, CLIENT)) {
            cluster.running().stream()
                    .filter(agent -> agent.spec().equals(spec))
                    .forEach(LocalAgent::stop);
            Map<String, String> variables = new HashMap<>(secrets);
            variables.put(
                    "CONSUL_LOCAL_CONFIG",
                    "{\"performance\": {\"raft_multiplier\": 1}, \"retry_interval\": \"1s\"" + configuration + "}");
            variables.put("CONSUL_HTTP_ADDR", spec.address() + ":8500");
            LocalAgent agent = cluster.start(spec, variables);
            if (configuration.contains("deny")) {
                // Nobody without a token sees any member.
                LocalCluster.until("a leader", () -> agent.leader().isPresent());
            } else {
                cluster.awaitFormed();
            }
        }
    }

    @Test
    void enablesAclsOnALivingCluster() throws IOException {
        deploy("");
        deploy(acl("allow"));
        LocalCluster.until("the ACL system to be ready", () -> server().log().contains("initializing acls"));
        run("acl.md", "Tokens by hand", Map.of());
        String token = Files.readAllLines(directory.resolve("agent.txt")).stream()
                .filter(line -> line.startsWith("SecretID"))
                .map(line -> line.replaceFirst("\\S+\\s+", ""))
                .findFirst()
                .orElseThrow();
        secrets.put("CONSUL_ACL_AGENT_TOKEN", token);
        secrets.put("CONSUL_HTTP_TOKEN", token);
        deploy(acl("allow"));
        deploy(acl("deny"));

        assertTrue(server().get("/v1/agent/self", 403).isPresent(), "nobody without a token gets in");
        Running.Finished doctor = cluster.ask(server(), "doctor", "agent");
        assertTrue(doctor.stdout().contains("has the ACL rules that the launcher needs"), doctor::toString);
    }

    private static String acl(String policy) {
        return ", \"acl\": {\"enabled\": true, \"default_policy\": \"" + policy
                + "\", \"enable_token_persistence\": true}";
    }

    @Test
    void encryptsGossipOfALivingClusterAndRotatesItsKey() throws IOException {
        deploy("");
        secrets.put("CONSUL_ENCRYPT", FIRST_KEY);
        deploy(", \"encrypt_verify_incoming\": false, \"encrypt_verify_outgoing\": false");
        deploy(", \"encrypt_verify_incoming\": false");
        deploy("");

        run("rotation.md", "The gossip key", Map.of("OLD", FIRST_KEY));

        Running.Finished keys =
                RealConsul.find().run(SERVER.address(), "keyring", "-list").exits(0);
        assertTrue(!keys.stdout().contains(FIRST_KEY) && keys.stdout().contains("[2/2]"), keys::toString);
    }

    @ParameterizedTest
    @CsvSource({"always, left", "never, failed"})
    void changesNoGossipKeyWhileAClientIsAway(String leave, String status) {
        formEncrypted(leave).stop();
        server().awaitStatus(CLIENT.id(), status);
        String before = keys();

        Running.Finished refused = pasteRotation("");

        assertEquals(before, keys());
        assertTrue(refused.stdout().matches("(?s).*" + CLIENT.id() + ".*exit code 1\n"), refused::toString);

        RealConsul.find()
                .run(SERVER.address(), "force-leave", "-prune", CLIENT.id())
                .exits(0);
        LocalCluster.until(
                "the client to be forgotten",
                () -> server().statusOf(CLIENT.id()).isEmpty());
        pasteRotation("");
        assertFalse(keys().contains(FIRST_KEY));
    }

    @Test
    void stopsTheRotationOfTheGossipKeyAtItsFirstFailure() {
        formEncrypted("always");

        Running.Finished failed = pasteRotation("NEW=short\n");

        assertTrue(failed.stdout().endsWith("exit code 1\n"), failed::toString);
        assertFalse(failed.stdout().contains("Removing"), failed::toString);
    }

    /// Returns the client.
    private LocalAgent formEncrypted(String leave) {
        cluster.start(SERVER, Map.of("CONSUL_ENCRYPT", FIRST_KEY, "CONSUL_RAFT_MULTIPLIER", "1"));
        LocalAgent client = cluster.start(CLIENT, Map.of("CONSUL_ENCRYPT", FIRST_KEY, "CONSUL_LEAVE", leave));
        cluster.awaitFormed();
        return client;
    }

    private String keys() {
        return RealConsul.find()
                .run(SERVER.address(), "keyring", "-list")
                .exits(0)
                .stdout();
    }

    /// Runs the commands as a person's shell does, which goes on after a failure. That shell must stay open.
    private Running.Finished pasteRotation(String before) {
        String block = new DocPage(Path.of("docs/rotation.md")).block("The gossip key");
        return Command.of("sh", "-c", before + block + "echo \"exit code $?\"")
                .without("CONSUL_")
                .with("OLD", FIRST_KEY)
                .with("CONSUL_HTTP_ADDR", SERVER.address() + ":8500")
                .before(RealConsul.find().binary().resolveSibling(""))
                .run()
                .exits(0);
    }

    private LocalAgent server() {
        return cluster.running().getFirst();
    }

    /// Runs the commands that the page has below a heading, as they are written.
    private void run(String page, String heading, Map<String, String> variables) {
        new DocPage(Path.of("docs", page))
                .commands(heading)
                .in(directory)
                .with(variables)
                .with("CONSUL_HTTP_ADDR", SERVER.address() + ":8500")
                .before(RealConsul.find().binary().resolveSibling(""))
                .run()
                .exits(0);
    }
}
