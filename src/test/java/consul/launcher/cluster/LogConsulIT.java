package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.mockec2.Api;
import consul.launcher.testkit.AwsIsolation;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the log of a real agent tells, and in which form.
@Tag("slow")
final class LogConsulIT {

    private static final String FAST = "\"performance\": {\"raft_multiplier\": 1},";
    private static final String WRONG_TAG = "no running instance carries Role=Consul: correct TAG_KEY and TAG_VALUE";
    private static final String DENIED = "the EC2 API denies ec2:DescribeInstances";

    private final String address = Subnet.reserve().address(11);
    private final LocalAgent.Spec server = LocalAgent.Spec.server("i-0ee00000000000087", address);
    private final LocalAgent.Spec client = LocalAgent.Spec.client("i-0ee00000000000087", address);

    @TempDir
    private Path directory;

    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void open() {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address));
    }

    @Test
    void logsJsonFromLauncherAndOperatorWhereConsulDoes() throws IOException, JsonException {
        Path files = Files.createDirectories(directory.resolve(server.id()).resolve("data/launcher"));
        Files.writeString(files.resolve("owner"), "i-0bb00000000000032\n");

        LocalAgent agent = cluster.start(server, Map.of("CONSUL_LAUNCHER_DEBUG", "true"), "-log-json");
        awaitLog(agent, "was written by i-0bb00000000000032");
        agent.stop();

        assertOnlyJson(agent);
    }

    @Test
    void logsJsonInExecModeWhereAFileAsksForIt() throws IOException, JsonException {
        Path file = Files.writeString(directory.resolve("log.hcl"), "log_json = true");

        LocalAgent agent = cluster.start(server, Map.of("CONSUL_LAUNCHER_MODE", "exec"), "-config-file=" + file);
        // Consul loses a signal that comes between the opening of its API and the end of its start.
        agent.awaitLog("Synced node info");
        agent.stop();

        assertOnlyJson(agent);
    }

    @Test
    void showsEachRequestButNoSecretAtTheDebugLevel() {
        Map<String, String> secrets = ClusterSecrets.all(cluster);
        Map<String, String> variables = cluster.variables(FAST, List.of(address));
        variables.putAll(secrets);
        variables.keySet().removeAll(Set.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"));
        variables.put("CONSUL_LAUNCHER_DEBUG", "true");
        variables.put("CONSUL_SNAPSHOT_URL", "s3://bucket/consul");
        variables.put("AWS_ENDPOINT_URL_S3", AwsIsolation.DEAD_END);
        // A new server would otherwise wait for that store.
        variables.put("CONSUL_SNAPSHOT_RESTORE", "off");

        LocalAgent agent = ClusterSecrets.startServer(cluster, server, variables);
        for (String request : List.of(
                "PUT http://.*/latest/api/token came back: 200",
                "credentials of the instance profile .* came back: ok",
                "POST http://.* DescribeInstances came back: 200",
                "GET http://127.0.0.1:1/bucket.* came back: Connection refused",
                "PUT http.*/v1/acl/token came back: 200")) {
            Pattern line = Pattern.compile("\\[DEBUG] launcher: " + request + ", after \\d+ ms");
            LocalCluster.until(
                    () -> request + " in\n" + agent.log(),
                    () -> line.matcher(agent.log()).find());
        }
        agent.stop();

        secrets.remove("CONSUL_ACL_POLICY");
        List<String> hidden = new ArrayList<>(List.of("ASIAMOCK", "mock/secret", "mock-session", "Signature="));
        hidden.addAll(cluster.ec2().sessionTokens());
        secrets.values().stream()
                .flatMap(String::lines)
                .filter(line -> line.length() > 16)
                .forEach(hidden::add);
        String log = agent.log().replace("-", "");
        assertEquals(
                List.of(),
                hidden.stream()
                        .filter(secret -> log.contains(secret.replace("-", "")))
                        .toList());
    }

    @Test
    void refusesAStartInJson() throws JsonException {
        LocalAgent agent = cluster.start(
                server, Map.of("CONSUL_LOCAL_CONFIG", "{\"log_json\": true}", "CONSUL_ENCRYPT", "no key"));

        agent.process().await().exits(78);

        assertOnlyJson(agent);
        assertTrue(agent.log().contains("{\"@level\":\"error\",\"@message\":\"CONSUL_ENCRYPT"), agent::log);
    }

    @Test
    void warnsOfAMissingPermissionOnAServerThatNeedsNoSearch() {
        cluster.ec2().command("fault", "api=ec2,code=UnauthorizedOperation,times=-1");

        LocalAgent agent = cluster.start(server, cluster.variables(FAST, List.of(address)));

        awaitLog(agent, "[WARN]  launcher: the launcher can't find the servers by their tag: " + DENIED);
    }

    @Test
    void namesAWrongTagOnceThoughSeveralDutiesSearch() {
        Map<String, String> variables = cluster.variables(FAST, List.of(address));
        variables.put("TAG_VALUE", "Consul");
        variables.put("CONSUL_LOCAL_CONFIG", "{}");
        variables.put("BOOTSTRAP_EXPECT", "3");
        variables.put("CONSUL_QUORUM_RECOVERY", "off");

        LocalAgent agent = cluster.start(server, variables);
        awaitLog(agent, "[WARN]  launcher: " + WRONG_TAG);
        Eventually.until("several searches", () -> cluster.ec2().calls(Api.EC2) >= 3);

        assertEquals(1, count(agent, WRONG_TAG), agent::log);
        assertEquals(0, count(agent, "Request error"), agent::log);
    }

    @Test
    void namesAWrongTagOnAClientWhoseMembersAreHidden() {
        String acl = "\"acl\": {\"enabled\": true, \"default_policy\": \"deny\"},";
        Map<String, String> variables = cluster.variables(acl, List.of(address));
        variables.put("TAG_VALUE", "Consul");

        awaitLog(cluster.start(client, variables), WRONG_TAG);
    }

    @Test
    void causesNoErrorInTheLogOfAHealthyServer() {
        LocalAgent agent = cluster.start(server);

        Eventually.until("the first survey", () -> Files.exists(agent.data().resolve("launcher/ledger")));

        assertEquals(0, count(agent, "Request error"), agent::log);
    }

    @Test
    void saysThatAStoppedServerStaysAMember() {
        LocalAgent agent = cluster.start(server);
        Eventually.until("readiness", agent::isReady);

        assertEquals(1, agent.stop());

        assertEquals(1, count(agent, "stays a member"), agent::logTail);
    }

    @Test
    void takesARotatedTokenOnHupAndKeepsItWhenItsFileTurnsBad() throws IOException {
        String management = "3f1c0a52-7d0e-4b0a-9c57-0d5f6a1b2c3d";
        Path token = Files.writeString(directory.resolve("token"), "11111111-7d0e-4b0a-9c57-0d5f6a1b2c3d");
        Path acl = Files.writeString(
                directory.resolve("acl.hcl"),
                "acl { enabled = true, default_policy = \"deny\", tokens { master = \"" + management + "\" } }");
        LocalAgent agent =
                cluster.start(server, Map.of("CONSUL_ACL_DEFAULT_TOKEN_FILE", token.toString()), "-config-file=" + acl);
        Eventually.until("a refused write", () -> agent.isReady() && agent.put("/v1/kv/key", "") == 403);

        Files.writeString(token, management + "\n");
        agent.process().signal("HUP");
        Eventually.until("a write with the new token", () -> agent.put("/v1/kv/key", "") == 200);

        Files.writeString(token, "");
        Files.writeString(acl, Files.readString(acl) + "\nservice { name = \"reloaded\" }");
        agent.process().signal("HUP");
        Eventually.until(
                "the reload", () -> agent.get("/v1/agent/service/reloaded").isPresent());

        assertEquals(200, agent.put("/v1/kv/key", ""));
        assertEquals(1, count(agent, token + " is empty"), agent::log);
        assertEquals(0, count(agent, management), agent::log);
    }

    private static void awaitLog(LocalAgent agent, String text) {
        Eventually.until(
                () -> text + " in\n" + agent.logTail(), () -> agent.log().contains(text));
    }

    private static long count(LocalAgent agent, String text) {
        return agent.log().lines().filter(line -> line.contains(text)).count();
    }

    private static void assertOnlyJson(LocalAgent agent) throws JsonException {
        assertTrue(agent.log().contains("\"@module\":\"launcher\""), agent::logTail);
        for (String line : agent.log().lines().toList()) {
            // Consul 1.8 indents its lines.
            assertTrue(line.strip().startsWith("{"), line);
            String time = Json.text(Json.parseObject(line), "@timestamp");
            assertTrue(time.matches("[-0-9]{10}T[:0-9]{8}\\.[0-9]{6}(Z|[-+].*)"), line);
        }
    }
}
