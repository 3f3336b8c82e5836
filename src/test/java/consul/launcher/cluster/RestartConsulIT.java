package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A Consul that the launcher restarts gets what a new task would get. The agents join only by tag, and Consul's own
/// search fails.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class RestartConsulIT extends WithSnapshots {

    private static final String DEFAULT_TOKEN = "CONSUL_ACL_DEFAULT_TOKEN";

    /// Changes the names that the launcher writes for two tokens into those of Consul 1.8.
    private static final String TO_OLD_TOKEN_NAMES =
            "sed -i 's/initial_management/master/; s/agent_recovery/agent_master/' \"${2#-config-file=}\"";

    @Test
    void aHungClientComesBackWithItsServicesAndFindsTheServerThatRunsNow() throws IOException {
        prepareWithTag();
        LocalAgent lost = startServer(1);
        LocalCluster.until(lost::logTail, lost::isReady);
        LocalAgent client = startClient(3);
        client.awaitLog("healthy: the agent works");
        assertEquals(200, client.put("/v1/agent/service/register", "{\"Name\": \"web\"}"));
        ProcessHandle hung = client.processes("consul").getFirst();

        Running.send("STOP", Long.toString(hung.pid()));
        lose(lost, "terminate");
        LocalAgent server = startServer(2);
        LocalCluster.until("the hung Consul to end", () -> !hung.isAlive());

        Eventually.until(
                client::logTail,
                () -> client.get("/v1/catalog/services").orElse("").contains("web"));
        assertEquals(List.of(server.spec().address()), joinedAddresses(client));
    }

    @Test
    void aServerThatBootstrapsGetsTheMembersAndTheSecretsOfThatMoment() throws IOException {
        prepareWithTag();
        Path file =
                Files.writeString(directory.resolve("token"), UUID.randomUUID().toString());
        variables.put("CONSUL_ACL_DEFAULT_ON_SERVERS", "true");
        variables.remove(DEFAULT_TOKEN);
        variables.put(DEFAULT_TOKEN + "_FILE", file.toString());
        variables.put("CONSUL_QUORUM_RECOVERY", "advise");
        variables.put("BOOTSTRAP_EXPECT", "2");
        LocalAgent first = startServer(1);
        LocalCluster.until(first::logTail, first::answers);

        String rotated = UUID.randomUUID().toString();
        Files.writeString(file, rotated);
        variables.put("BOOTSTRAP_EXPECT", "");
        LocalAgent second = startServer(2);
        LocalCluster.until(first::logTail, first::isReady);

        assertAll(
                () -> assertEquals(List.of(second.spec().address()), joinedAddresses(first)),
                () -> Eventually.until(
                        first::logTail,
                        () -> first.as("").get("/v1/acl/token/self").orElse("").contains(rotated)));
    }

    @Test
    void aClientThatStartsWhileEc2ThrottlesFindsTheServerAfterwards() throws IOException {
        prepareWithTls();
        LocalAgent server = startServer(1);
        LocalCluster.until(server::logTail, server::isReady);
        cluster.ec2().command("fault", "api=ec2,code=RequestLimitExceeded,times=-1");
        LocalAgent client = startClient(3);
        client.awaitLog("can't find the servers by their tag");

        cluster.ec2().command("clear", "");

        LocalCluster.until(client::logTail, client::isReady);
    }

    @Test
    void aClientThatStartsWhileNoServersInstanceRunsFindsTheFirstOne() throws IOException {
        prepareWithTls();
        LocalAgent client = startClient(3);
        client.awaitLog("no running instance carries");

        startServer(1);

        LocalCluster.until(client::logTail, client::isReady);
    }

    /// The warning comes a minute after the start, and so after the time for the first search.
    @Test
    void aClientWithItsCertificateIsLeftAloneIfTheLauncherMissesItsApi() throws IOException {
        prepareWithTls();
        LocalAgent server = startServer(1);
        LocalCluster.until(server::logTail, server::isReady);
        variables.put("CONSUL_HTTP_ADDR", subnet.address(3) + ":1");
        variables.put("CONSUL_RETRY_JOIN", server.spec().address());
        LocalAgent client = startClient(3);

        client.awaitLog("the agent's API can't be reached");

        assertTrue(client.answers(), client::log);
        assertFalse(client.log().contains("restarting Consul"), client::log);
    }

    /// With most releases of Consul the launcher doesn't foresee that their search fails.
    private void prepareWithTls() throws IOException {
        prepare("");
        cluster.ec2().denySearchOfConsul();
        variables.remove("CONSUL_SNAPSHOT_URL");
        variables.put("CONSUL_LOCAL_CONFIG", "{\"performance\": {\"raft_multiplier\": 1}}");
        variables.putAll(ClusterSecrets.certificates(cluster));
    }

    private void prepareWithTag() throws IOException {
        prepare("");
        cluster.ec2().denySearchOfConsul();
        variables.remove("CONSUL_SNAPSHOT_URL");
        variables.put("CONSUL_LOCAL_CONFIG", "{\"performance\": {\"raft_multiplier\": 1}}");
        variables.putAll(ClusterSecrets.tokens());
        variables.put("CONSUL_ACL_POLICY", "deny");
        cluster.useToken(variables.getOrDefault(ClusterSecrets.MANAGEMENT, ""));
        boolean isOldest = cluster.consul().isBefore(1, 9);
        if (!isOldest) {
            variables.putAll(ClusterSecrets.certificates(cluster));
        }
        poseAsConsulThatCannotSearch(isOldest ? TO_OLD_TOKEN_NAMES : "");
    }

    /// The launcher searches in the place of Consul 1.22, since `AWS_ENDPOINT_URL_EC2` is set.
    private void poseAsConsulThatCannotSearch(String beforeStart) throws IOException {
        Path bin = cluster.share("bin");
        Path script = Files.writeString(bin.resolve("consul"), """
                #!/bin/sh
                [ "$1" != version ] || exec echo Consul v1.22.0
                %s
                exec '%s' "$@"
                """.formatted(
                        beforeStart, cluster.consul().binary()));
        assertTrue(script.toFile().setExecutable(true));
        variables.put("PATH", bin + ":" + System.getenv("PATH"));
    }

    private static List<String> joinedAddresses(LocalAgent agent) {
        return Json.objectOrMissing(agent.get("/v1/agent/self").orElseThrow())
                .at("/DebugConfig/RetryJoinLAN")
                .valueStream()
                .map(JsonNode::asText)
                .filter(entry -> !entry.startsWith("provider="))
                .toList();
    }
}
