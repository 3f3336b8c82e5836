package consul.launcher.operator.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.agent.api.AclClient;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.DocPage;
import consul.launcher.testkit.Generated;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One real server with the secrets that the commands of docs/acl.md make, given as files.
final class SecureServerConsulIT {

    private static final String ADDRESS = Subnet.reserve().address(1);

    @TempDir
    private Path directory;

    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void prepare() {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(ADDRESS));
    }

    @Test
    void createsALostTokenAgainAndResetsOnlyItsOwnPolicies() throws IOException {
        LocalAgent server = start();
        String accessor = json(server.as(read("agent.token")), "/v1/acl/token/self")
                .get("AccessorID")
                .asText();
        String example = Files.readString(Path.of("docs/examples/agent-policy.hcl"))
                .replaceAll(" *#.*", "")
                .replace("operator = \"write\"", "operator = \"read\"")
                .strip();
        replaceRules(server, "consul-agent", AclClient.DESCRIPTION);
        replaceRules(server, "consul-default", "ours");

        cluster.consul()
                .run(
                        server.spec().address(),
                        "acl",
                        "token",
                        "delete",
                        "-token=" + read("management.token"),
                        "-id=" + accessor)
                .exits(0);

        server.awaitLog("CONSUL_ACL_AGENT_TOKEN holds a token that the cluster doesn't know");
        awaitAgentToken(server);
        assertEquals(
                example, policy(server, "consul-agent").get("Rules").asText().strip());
        assertEquals("", policy(server, "consul-default").path("Rules").asText());
    }

    @Test
    void servesARotatedCertificateAfterHupOnlyWithItsKey() throws IOException {
        LocalAgent server = start();
        Path passed = new Generated(server.data()).file("cert.pem");
        String old = Files.readString(passed);
        cluster.consul()
                .command("tls", "cert", "create", "-server", "-days=5", "-additional-dnsname=rotated")
                .in(directory)
                .run()
                .exits(0);

        Files.writeString(directory.resolve("dc1-server-consul-0.pem"), read("dc1-server-consul-1.pem"));
        server.process().signal("HUP");
        server.awaitLog("Consul keeps the old secret: CONSUL_TLS_KEY_FILE is the key of another certificate");
        assertEquals(old, Files.readString(passed));

        Files.writeString(directory.resolve("dc1-server-consul-0-key.pem"), read("dc1-server-consul-1-key.pem"));
        server.process().signal("HUP");
        Command byHttps = cluster.consul()
                .command(
                        "catalog",
                        "datacenters",
                        "-http-addr=https://" + ADDRESS + ":8501",
                        "-tls-server-name=rotated",
                        "-ca-file=consul-agent-ca.pem")
                .in(directory);
        LocalCluster.until("the new certificate", () -> byHttps.run().exitCode() == 0);
        String doctor = cluster.ask(server, "doctor").stdout();
        assertFalse(doctor.contains("expires at"), doctor);
        String status = cluster.ask(server, "status").stdout();
        assertTrue(status.contains("4 days left") && !status.contains("expires"), status);
        assertTrue(doctor.matches("(?s).*ACLs +ok +on.*"), doctor);
    }

    private LocalAgent start() {
        new DocPage(Path.of("docs/acl.md"))
                .commands("A new cluster")
                .in(directory)
                .before(cluster.consul().binary().resolveSibling(""))
                .run()
                .exits(0);
        Map<String, String> variables = new HashMap<>(Map.of(
                "CONSUL_ENCRYPT_FILE", "gossip.key",
                "CONSUL_ACL_MANAGEMENT_TOKEN_FILE", "management.token",
                "CONSUL_ACL_AGENT_TOKEN_FILE", "agent.token",
                "CONSUL_ACL_DEFAULT_TOKEN_FILE", "default.token",
                "CONSUL_TLS_CA_FILE", "consul-agent-ca.pem",
                "CONSUL_TLS_CERT_FILE", "dc1-server-consul-0.pem",
                "CONSUL_TLS_KEY_FILE", "dc1-server-consul-0-key.pem"));
        variables.replaceAll((_, name) -> directory.resolve(name).toString());
        cluster.useToken(read("management.token"));
        LocalAgent server = cluster.start(LocalAgent.Spec.server("i-0ac00000000000001", ADDRESS), variables);
        awaitAgentToken(server);
        return server;
    }

    private void awaitAgentToken(LocalAgent server) {
        LocalAgent asAgent = server.as(read("agent.token"));
        LocalCluster.until(server::log, () -> asAgent.get("/v1/acl/token/self").isPresent());
    }

    private static void replaceRules(LocalAgent server, String name, String description) throws IOException {
        String body = "{\"Name\": \"%s\", \"Description\": \"%s\", \"Rules\": \"\"}".formatted(name, description);
        assertEquals(
                200,
                server.put("/v1/acl/policy/" + policy(server, name).get("ID").asText(), body));
    }

    private static JsonNode policy(LocalAgent server, String name) throws IOException {
        return json(server, "/v1/acl/policy/name/" + name);
    }

    private static JsonNode json(LocalAgent agent, String path) throws IOException {
        return new ObjectMapper().readTree(agent.get(path).orElseThrow());
    }

    private String read(String name) {
        return Unchecked.read(directory.resolve(name)).strip();
    }
}
