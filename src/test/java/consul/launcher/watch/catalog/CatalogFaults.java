package consul.launcher.watch.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Real clients that reach a leader while the catalog doesn't match them, and the remedy for each. A subclass says who
/// must notice that. Each test has its own clients, in one of two clusters.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.CONCURRENT)
abstract class CatalogFaults {

    static final String OF_ONE_SERVICE = "node_prefix '' { policy = 'read' } service 'open' { policy = 'read' }";
    static final String WITH_SIDECAR =
            "{'Name': 'api', 'ID': 'a/b~c', 'Port': 1, 'Meta': {'ID': 'x'}, 'Connect': {'SidecarService': {}}}";

    private static final String MANAGEMENT = UUID.randomUUID().toString();
    private static final String OF_APPLICATIONS =
            "node_prefix '' { policy = 'read' } service_prefix '' { policy = 'write' }";
    private static final String LEFTOVER = "has services there that the agent doesn't have (orders-1)";

    final Subnet subnet = Subnet.reserve();
    private final String mode;

    LocalCluster plain;
    LocalCluster withAcls;

    CatalogFaults(String mode) {
        this.mode = mode;
    }

    abstract void awaitFault(LocalCluster cluster, LocalAgent client, String difference, String remedy);

    abstract void awaitMatch(LocalCluster cluster, LocalAgent client);

    @BeforeAll
    void startServers(@TempDir Path directory) {
        plain = LocalCluster.ofBuiltLauncher(directory, List.of(subnet.address(11)));
        withAcls = LocalCluster.ofBuiltLauncher(directory, List.of(subnet.address(12)));
        plain.start(LocalAgent.Spec.server(instance(11), subnet.address(11)));
        formWithAcls(withAcls, 12, "deny");
        plain.awaitFormed();
    }

    void formWithAcls(LocalCluster cluster, int number, String defaultPolicy) {
        cluster.useToken(MANAGEMENT);
        String acls = acls(defaultPolicy, "master = '" + MANAGEMENT + "'");
        cluster.start(LocalAgent.Spec.server(instance(number), subnet.address(number)), Map.of(), acls);
        cluster.awaitFormed();
    }

    @AfterAll
    void stopAgents() {
        try {
            plain.close();
        } finally {
            withAcls.close();
        }
    }

    @Test
    void namesAGossipPortThatIsNotMapped() {
        LocalAgent unmapped = start(plain, 21, "", "-advertise=" + subnet.address(121));
        awaitInCatalog(unmapped, "/v1/health/node/" + instance(21), "critical");

        awaitFault(plain, unmapped, "keeps failing its check serfHealth", "open or map its gossip port");

        unmapped.stop();
        awaitMatch(plain, start(plain, 21, "", "-advertise=" + subnet.address(121), "-bind=" + subnet.address(121)));
    }

    @Test
    void namesATaskThatHasLostANameConflict() {
        LocalAgent old = start(plain, 22, "", "-node=web");
        LocalAgent rolled = start(plain, 23, "", "-node=web");
        rolled.awaitLog("minority in name conflict resolution");
        old.stop();

        awaitFault(plain, rolled, "as after a name conflict", "restart this agent");

        rolled.stop();
        awaitMatch(plain, start(plain, 23, "", "-node=web"));
    }

    @Test
    void namesTheNodeIdOfAKilledClient() {
        LocalAgent killed = start(plain, 24, "", "-node=batch");
        register(killed, "orders");
        String formerId = Unchecked.read(killed.data().resolve("node-id"));
        Unchecked.delete(killed.data().resolve("node-id"));
        killed.kill();
        LocalAgent back = start(plain, 24, "", "-node=batch");
        keepFormerEntry(back, formerId);

        awaitFault(plain, back, "has another node id there (" + formerId, "consul leave");

        plain.consul().run(back.spec().address(), "leave");
        back.process().await();
        awaitMatch(plain, start(plain, 24, "", "-node=batch"));
    }

    /// On a busy machine gossip may notice the kill before the client is back, and the entry is then replaced.
    private static void keepFormerEntry(LocalAgent back, String formerId) {
        String transaction = json("""
                [{'Node': {'Verb': 'delete', 'Node': {'Node': 'batch'}}},
                 {'Node': {'Verb': 'set', 'Node': {'Node': 'batch', 'ID': '%s', 'Address': '%s'}}},
                 {'Check': {'Verb': 'set', 'Check': {'Node': 'batch', 'CheckID': 'serfHealth', 'Status': 'passing'}}}]""");
        boolean hasFailed = back.get("/v1/health/node/batch").orElseThrow().contains("critical");
        if (hasFailed || !back.get("/v1/catalog/node/batch").orElseThrow().contains(formerId)) {
            assertEquals(
                    200,
                    back.put(
                            "/v1/txn",
                            transaction.formatted(formerId, back.spec().address())));
        }
    }

    /// The launcher has no token, as after a mere change of the image.
    @Test
    void namesAnAgentTokenForOtherNodeNames() {
        Token agentToken = createToken(ofAgents("ip-"));
        LocalAgent client = startWithAcls(25, "", agentToken);
        register(client, "orders");
        removeOrders(client);

        awaitFault(withAcls, client, LEFTOVER, "widen its policy");

        String widened = agentToken.body(createPolicy(server(), ofAgents("i-")));
        assertEquals(200, server().put("/v1/acl/token/" + agentToken.accessor(), widened));
        awaitMatch(withAcls, client);
    }

    @Test
    void namesADeletedAgentTokenThatIsTheLaunchersToo() {
        Token agentToken = createToken(ofAgents(""));
        LocalAgent client = startWithAcls(26, agentToken.secret(), agentToken);
        register(client, "orders");
        assertEquals(200, server().delete("/v1/acl/token/" + agentToken.accessor()));
        removeOrders(client);

        awaitFault(withAcls, client, LEFTOVER, "replace the token");

        String replacement = createToken(ofAgents("")).secret();
        assertEquals(200, client.put("/v1/agent/token/agent", json("{'Token': '" + replacement + "'}")));
        awaitMatch(withAcls, client);
    }

    /// An older Consul removes a service with that service's token, so its leftover is put back.
    void removeOrders(LocalAgent client) {
        assertEquals(200, client.put("/v1/agent/service/deregister/orders-1", ""));
        if (withAcls.consul().isBefore(1, 15)) {
            String leftover =
                    "{'Node': '%s', 'SkipNodeUpdate': true, 'Service': {'ID': 'orders-1', 'Service': 'orders'}}";
            assertEquals(
                    200,
                    server().put(
                                    "/v1/catalog/register",
                                    json(leftover).formatted(client.spec().id())));
        }
    }

    LocalAgent startWithAcls(int number, String launcherToken, Token agentToken) {
        String tokens = "agent = '%s', default = '%s'"
                .formatted(agentToken.secret(), createToken(OF_APPLICATIONS).secret());
        return start(withAcls, number, launcherToken, acls("deny", tokens));
    }

    LocalAgent start(LocalCluster cluster, int number, String launcherToken, String... arguments) {
        Map<String, String> variables = Map.of("CONSUL_LAUNCHER_MODE", mode, "CONSUL_HTTP_TOKEN", launcherToken);
        LocalAgent client =
                cluster.start(LocalAgent.Spec.client(instance(number), subnet.address(number)), variables, arguments);
        LocalCluster.until(client::logTail, () -> client.leader().isPresent());
        return client;
    }

    /// Registers the service with the id `NAME-1`, and waits until the catalog has it.
    static void register(LocalAgent client, String name) {
        String node = json("'" + client.spec().address() + "'");
        String service = json("{'Name': '%1$s', 'ID': '%1$s-1'}".formatted(name));
        LocalCluster.until(client::logTail, () -> client.put("/v1/agent/service/register", service) == 200);
        awaitInCatalog(client, "/v1/catalog/service/" + name, node);
    }

    private static void awaitInCatalog(LocalAgent client, String path, String text) {
        LocalCluster.until(client::logTail, () -> client.get(path).orElse("").contains(text));
    }

    record Token(String accessor, String secret) {

        String body(String policy) {
            return json("{'AccessorID': '%s', 'SecretID': '%s', 'Policies': [{'Name': '%s'}]}"
                    .formatted(accessor, secret, policy));
        }
    }

    Token createToken(String rules) {
        return createToken(server(), rules);
    }

    static Token createToken(LocalAgent server, String rules) {
        var token = new Token(UUID.randomUUID().toString(), UUID.randomUUID().toString());
        assertEquals(200, server.put("/v1/acl/token", token.body(createPolicy(server, rules))));
        return token;
    }

    private static String createPolicy(LocalAgent server, String rules) {
        String name = "p" + UUID.randomUUID();
        String policy = json("{'Name': '%s', 'Rules': '%s'}".formatted(name, rules.replace("'", "\\'")));
        LocalCluster.until(server::logTail, () -> server.put("/v1/acl/policy", policy) == 200);
        return name;
    }

    static String ofAgents(String prefix) {
        return "node_prefix '%1$s' { policy = 'write' } agent_prefix '%1$s' { policy = 'write' } service_prefix '' { policy = 'read' }"
                .formatted(prefix);
    }

    static String acls(String defaultPolicy, String tokens) {
        return json("-hcl=primary_datacenter = 'dc1' acl { enabled = true, default_policy = '%s', tokens { %s } }"
                .formatted(defaultPolicy, tokens));
    }

    private LocalAgent server() {
        return withAcls.agents().getFirst();
    }

    private static String instance(int number) {
        return "i-0ca700000000000" + number;
    }

    static String json(String withApostrophes) {
        return withApostrophes.replace('\'', '"');
    }
}
