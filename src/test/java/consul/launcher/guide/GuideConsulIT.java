package consul.launcher.guide;

import static consul.launcher.testkit.Unchecked.delete;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// What docs/guide.md says of Consul, shown by one server and one client. The tests share them, and leave both
/// running.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class GuideConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final LocalAgent.Spec SERVER = LocalAgent.Spec.server("i-0dd00000000000011", SUBNET.address(11));
    private static final LocalAgent.Spec CLIENT = LocalAgent.Spec.client("i-0dd00000000000012", SUBNET.address(12));

    /// Of the form that docs/examples/cluster.yaml has made: 32 letters and digits. Guards nothing but this test.
    private static final String GOSSIP_KEY = "Guide0Guide1Guide2Guide3Guide456";

    private LocalCluster cluster;
    private LocalAgent server;
    private LocalAgent client;

    @BeforeAll
    void start(@TempDir Path directory) {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(SERVER.address()));
        server = cluster.start(SERVER, variables(SERVER, GOSSIP_KEY));
        startClient(GOSSIP_KEY);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private static Map<String, String> variables(LocalAgent.Spec spec, String key) {
        return Map.of("CONSUL_ENCRYPT", key, "CONSUL_HTTP_ADDR", spec.address() + ":8500");
    }

    private void startClient(String key) {
        client = cluster.start(CLIENT, variables(CLIENT, key));
        cluster.awaitFormed();
    }

    private void stopClient() {
        assertEquals(0, client.stop(), client::log);
        server.awaitStatus(CLIENT.id(), "left");
    }

    @Test
    void forgetsAServiceThatItsOwnAgentForgot() {
        register("own", "");
        // Whatever it answers: with Consul 1.8 it is 200.
        server.put("/v1/agent/service/deregister/own", "");
        assertTrue(isInCatalog("own"));

        assertEquals(200, client.put("/v1/agent/service/deregister/own", ""));

        awaitGone("own");
    }

    @Test
    void listsUnhealthyInstancesUnlessPassingIsAsked() {
        register("sick", ", \"Check\": {\"TTL\": \"1h\", \"Status\": \"critical\"}");
        assertTrue(server.get("/v1/health/service/sick").orElse("").contains("critical"));
        assertEquals(
                "[]", server.get("/v1/health/service/sick?passing").orElse("").strip());

        assertEquals(200, client.put("/v1/agent/check/pass/service:sick", ""));

        LocalCluster.until(
                "it to be listed as passing",
                () -> server.get("/v1/health/service/sick?passing").orElse("").contains("\"sick\""));
    }

    /// The key of the data counts, not that of the variable.
    @Test
    void remembersServicesAndItsKeyWhereAClientKeepsItsData() {
        register("kept", "");
        stopClient();
        awaitGone("kept");

        startClient(GOSSIP_KEY.replace('G', 'H'));

        LocalCluster.until("it again", () -> isInCatalog("kept"));
    }

    /// It joins sooner than gossip takes it for failed.
    @Test
    void letsAClientThatWasKilledAndLostItsDataRegisterAgainAtOnce() throws IOException {
        register("lost", "");
        client.kill();
        delete(Path.of(client.environment().get("CONSUL_DATA_DIR")));

        startClient(GOSSIP_KEY);

        register("new", "");
        awaitGone("lost");
    }

    @Test
    void asksWithTheTokenOfTheVariable() {
        String token = "01234567-89ab-cdef-0123-456789abcdef";
        LocalAgent guarded = cluster.start(
                LocalAgent.Spec.server("i-0dd00000000000014", SUBNET.address(14)),
                Map.of(
                        "CONSUL_RETRY_JOIN",
                        "",
                        "CONSUL_LOCAL_CONFIG",
                        "{\"acl\": {\"enabled\": true, \"default_policy\": \"deny\", \"tokens\": {\"master\": \""
                                + token + "\"}}, \"performance\": {\"raft_multiplier\": 1}}",
                        "CONSUL_ACL_DEFAULT_TOKEN",
                        token));

        // This test sends no token: without the default one it is refused.
        LocalCluster.until(
                "an answer that needs a token",
                () -> guarded.get("/v1/agent/self").isPresent());
        guarded.kill();
    }

    private static Running.Finished consul(String... arguments) {
        Running.Finished finished =
                RealConsul.find().run(SERVER.address(), arguments).exits(0);
        return finished;
    }

    @Test
    void letsNobodyInWithAnotherKey() {
        assertTrue(consul("info").stdout().contains("encrypted = true"));
        LocalAgent.Spec spec = LocalAgent.Spec.client("i-0dd00000000000013", SUBNET.address(13));
        LocalAgent stranger = cluster.start(spec, variables(spec, GOSSIP_KEY.replace('G', 'H')));

        // Consul 2.0.2 changed the case of the first word, "no".
        server.awaitLog("installed keys could decrypt the message");

        assertEquals(Optional.empty(), server.statusOf(spec.id()), stranger::logTail);
        stranger.kill();
    }

    @Test
    void findsALivingAgentInOrder() {
        Running.Finished doctor = cluster.ask(client, "doctor", "agent").exits(0);

        assertTrue(doctor.stdout().contains(SUBNET.address(11) + ":8300"), doctor::toString);
    }

    private void register(String name, String more) {
        assertEquals(200, client.put("/v1/agent/service/register", "{\"Name\": \"" + name + "\"" + more + "}"));
        LocalCluster.until("the catalog with " + name, () -> isInCatalog(name));
    }

    private void awaitGone(String name) {
        LocalCluster.until("the catalog without " + name, () -> !isInCatalog(name));
        assertFalse(isInCatalog(name));
    }

    private boolean isInCatalog(String name) {
        return server.get("/v1/catalog/service/" + name).orElseThrow().contains('"' + name + '"');
    }
}
