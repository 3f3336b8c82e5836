package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Services that are registered without a token, while the cluster's ACLs change.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class ServiceTokensConsulIT {

    private static final String DEFAULT = "CONSUL_ACL_DEFAULT_TOKEN";

    @TempDir
    private Path directory;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each test forms it on addresses of its own
    private LocalCluster cluster;

    private final Map<String, String> variables = new TreeMap<>(ClusterSecrets.tokens());

    private final Subnet subnet = Subnet.reserve();

    @Test
    void followARotatedDefaultTokenAfterARestartAndAfterHup() throws IOException {
        variables.remove(DEFAULT);
        LocalAgent server = startServer(subnet.address(1));
        server.awaitLog("created the token of CONSUL_ACL_AGENT_TOKEN");
        assertEquals(200, server.put("/v1/acl/policy", """
                {"Name": "services", "Rules": "service_prefix \\"\\" { policy = \\"write\\" }"}"""));
        String first = createToken(server);
        String own = createToken(server);
        Path file = Files.writeString(directory.resolve("default.token"), first);
        variables.put(DEFAULT + "_FILE", file.toString());
        LocalAgent client = startClient(subnet.address(2));
        register(client.as(""), "plain");
        register(client.as(own), "own");

        client.stop();
        String second = createToken(server);
        Files.writeString(file, second);
        deleteToken(server, first);
        client = startClient(subnet.address(2));
        awaitChange(client, server, "plain", "pass");

        register(client.as(""), "later");
        Files.writeString(file, createToken(server));
        client.process().signal("HUP");
        client.awaitLog(DEFAULT + "_FILE has a new token");
        deleteToken(server, second);
        awaitChange(client, server, "later", "pass");
        awaitChange(client, server, "plain", "fail");

        deleteToken(server, own);
        awaitDoctor(client, "the cluster doesn't know the token of [own]");
    }

    @Test
    void stayRightAtAServerThatUsesTheDefaultToken() {
        variables.put("CONSUL_ACL_POLICY", "allow");
        LocalAgent before = startServer(subnet.address(1));
        register(before.as(""), "web");
        awaitDoctor(before, "the catalog gets no change of [web]");
        awaitDoctor(before, "its DNS finds nothing");
        before.awaitLog("created the token of CONSUL_ACL_AGENT_TOKEN");
        before.stop();

        variables.put("CONSUL_ACL_POLICY", "deny");
        variables.put("CONSUL_ACL_DEFAULT_ON_SERVERS", "true");
        LocalAgent after = startServer(subnet.address(1));

        awaitChange(after, after, "web", "pass");
        LocalCluster.until("DNS to find it", () -> Dns.resolve("web", after).isPresent());
        assertFalse(cluster.ask(after, "doctor").stdout().contains("no default token"));
    }

    private LocalAgent startServer(String address) {
        if (cluster == null) {
            cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address));
            cluster.useToken(variables.getOrDefault(ClusterSecrets.MANAGEMENT, ""));
        }
        return start(LocalAgent.Spec.server("i-0a300000000000001", address), variables);
    }

    private LocalAgent startClient(String address) {
        Map<String, String> ofClient = new TreeMap<>(variables);
        ofClient.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        ofClient.put("CONSUL_ACL_POLICY", "deny");
        ofClient.put("CONSUL_LOCAL_CONFIG", "{\"acl\": {\"token_ttl\": \"1s\"}}");
        return start(LocalAgent.Spec.client("i-0a300000000000002", address), ofClient);
    }

    private LocalAgent start(LocalAgent.Spec spec, Map<String, String> environment) {
        LocalAgent agent = cluster.start(spec, environment);
        LocalCluster.until(agent::logTail, agent::isReady);
        return agent;
    }

    private static String createToken(LocalAgent server) {
        String secret = UUID.randomUUID().toString();
        String body = "{\"SecretID\": \"" + secret + "\", \"Policies\": [{\"Name\": \"services\"}]}";
        assertEquals(200, server.put("/v1/acl/token", body));
        return secret;
    }

    private void deleteToken(LocalAgent server, String secret) throws IOException {
        JsonNode token = new ObjectMapper()
                .readTree(server.as(secret).get("/v1/acl/token/self").orElseThrow());
        String management = "-token=" + variables.get(ClusterSecrets.MANAGEMENT);
        String id = "-id=" + token.get("AccessorID").asText();
        cluster.consul()
                .run(server.spec().address(), "acl", "token", "delete", management, id)
                .exits(0);
    }

    /// Its check begins critical.
    private static void register(LocalAgent agent, String name) {
        String service = "{\"Name\": \"" + name + "\", \"Check\": {\"TTL\": \"1h\"}}";
        LocalCluster.until("the registration", () -> agent.put("/v1/agent/service/register", service) == 200);
    }

    /// @param outcome `pass` or `fail`
    private static void awaitChange(LocalAgent agent, LocalAgent server, String name, String outcome) {
        String status = outcome.equals("pass") ? "passing" : "critical";
        LocalCluster.until(() -> name + " to be " + status + " in the catalog:\n" + agent.logTail(), () -> {
            agent.put("/v1/agent/check/" + outcome + "/service:" + name, "");
            return server.get("/v1/health/checks/" + name).orElseThrow().contains("\"Status\":\"" + status);
        });
    }

    private void awaitDoctor(LocalAgent agent, String text) {
        LocalCluster.until(
                () -> "'" + text + "' in " + cluster.ask(agent, "doctor"),
                () -> cluster.ask(agent, "doctor").stdout().contains(text));
    }
}
