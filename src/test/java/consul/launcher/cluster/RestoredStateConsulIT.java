package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// What applications find after a restore: locks, indexes, cached names, and the last writes.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class RestoredStateConsulIT extends WithSnapshots {

    @Test
    void endsEverySessionAndRaisesTheIndexAtEachRestore() throws IOException, InterruptedException {
        prepare("");
        variables.put("CONSUL_SNAPSHOT_RESTORE", "auto");
        LocalAgent lost = startServer(1);
        lost.awaitLog("saved snapshot");
        lock(lost, "release");
        String session = lock(lost, "delete");
        createQuery(lost, "bound", session);
        createQuery(lost, "free", "");
        String snapshot =
                cluster.ask(lost, "snapshot", "save").exits(0).stdout().split("[ ,]")[1];
        long lostIndex = advanceIndex(lost);
        lose(lost, "terminate");

        LocalAgent server = startServer(2);
        server.awaitLog("launcher: restored ");

        assertNoSessionIsLeft(server, lostIndex);
        server.awaitLog("(keys released: 1, keys deleted: 1, prepared queries deleted: 1)");

        long restoredIndex = advanceIndex(server);
        cluster.ask(server, "snapshot", "restore", "--yes", snapshot).exits(0);
        assertNoSessionIsLeft(server, restoredIndex);

        cluster.ask(server, "snapshot", "restore", "--yes", "--as-is", snapshot).exits(0);
        assertEquals(session, read(server, "/v1/kv/delete").at("/0/Session").asText());
    }

    @Test
    void dnsFollowsARestoreAfterTheNewClusterHasRefusedTheClientsToken() {
        prepare("");
        variables.putAll(ClusterSecrets.tokens());
        variables.put("CONSUL_ACL_POLICY", "deny");
        cluster.useToken(variables.getOrDefault(ClusterSecrets.MANAGEMENT, ""));
        LocalAgent client = startClient(3);
        LocalAgent lost = formWithSnapshot();
        client.awaitLog("healthy: the agent works");
        register(client, "192.0.2.1");
        awaitAddress(client, "192.0.2.1");
        cluster.ask(lost, "snapshot", "save").exits(0);

        // Only the restore brings the default token back, so the client is sure to be refused.
        variables.remove("CONSUL_ACL_DEFAULT_TOKEN");
        variables.put("CONSUL_SNAPSHOT_RESTORE", "off");
        LocalAgent server = replaceAndAwaitRefusal(lost, client);
        cluster.ask(server, "snapshot", "restore", "--yes", "latest").exits(0);
        register(client, "192.0.2.2");

        awaitAddress(client, "192.0.2.2");
        assertFalse(client.log().contains("restarting Consul"), client::log);
    }

    @Test
    void savesTheOnlyVotersStateAtItsTerminationNoticeAndAgainAtItsStop() {
        prepare("");
        variables.put("CONSUL_STOP_TIMEOUT", "2m");
        variables.put("CONSUL_SNAPSHOT_RESTORE", "auto");
        LocalAgent lost = startServer(1);
        lost.awaitLog("saved snapshot");

        cluster.ec2().command("notice", "kind=autoscaling,id=" + lost.spec().id());
        LocalCluster.until(lost::logTail, () -> stored("").size() == 2);
        write(lost, "last");
        lost.stop();
        lose(lost, "terminate");

        LocalAgent server = startServer(2);
        LocalCluster.until(server::logTail, server::isReady);
        assertTrue(has(server, "last"), lost::log);
        assertFalse(lost.log().contains("the last snapshot isn't stored"), lost::log);
    }

    /// Returns when the client has asked the new cluster for the service.
    private LocalAgent replaceAndAwaitRefusal(LocalAgent lost, LocalAgent client) {
        lose(lost, "terminate");
        LocalCluster.until(client::logTail, () -> !client.isReady());
        LocalAgent server = startServer(2);
        String join = "/v1/agent/join/" + client.spec().address();
        LocalCluster.until(server::logTail, () -> server.put(join, "") == 200);
        LocalCluster.until(client::logTail, () -> {
            var _ = resolve(client);
            return client.log().lines().anyMatch(line -> line.matches(".*Health.ServiceNodes.*ACL not found.*"));
        });
        return server;
    }

    private static void assertNoSessionIsLeft(LocalAgent server, long formerIndex) {
        assertEquals(List.of(), read(server, "/v1/session/list").findValuesAsText("ID"));
        assertFalse(has(server, "delete"));
        assertEquals(List.of("free"), read(server, "/v1/query").findValuesAsText("Name"));
        JsonNode released = read(server, "/v1/kv/release").path(0);
        assertEquals("", released.path("Session").asText());
        assertEquals(1, released.path("LockIndex").asLong());
        assertTrue(released.path("ModifyIndex").asLong() > formerIndex, released::toString);
        write(server, "next");
        assertTrue(modifyIndex(server, "next") > formerIndex);
    }

    /// Takes the lock whose key is the session's behaviour, and returns the session.
    private static String lock(LocalAgent server, String behaviour) {
        String body =
                "{\"Name\": \"%1$s\", \"Behavior\": \"%1$s\", \"Checks\": [], \"NodeChecks\": []}".formatted(behaviour);
        LocalCluster.until(server::logTail, () -> server.put("/v1/session/create", body) == 200);
        String session = read(server, "/v1/session/list")
                .valueStream()
                .filter(each -> each.path("Name").asText().equals(behaviour))
                .map(each -> each.path("ID").asText())
                .findFirst()
                .orElseThrow();
        assertEquals(200, server.put("/v1/kv/" + behaviour + "?acquire=" + session, "holder"));
        return session;
    }

    private static void createQuery(LocalAgent server, String name, String session)
            throws IOException, InterruptedException {
        String body =
                "{\"Name\": \"%s\", \"Session\": \"%s\", \"Service\": {\"Service\": \"web\"}}".formatted(name, session);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + server.spec().address() + ":8500/v1/query"))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .timeout(Eventually.PATIENCE)
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            assertEquals(
                    200,
                    http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
        }
    }

    /// Writes more than a new cluster does by itself, and returns the last index.
    private static long advanceIndex(LocalAgent server) {
        for (int i = 0; i < 100; i++) {
            assertEquals(200, server.put("/v1/kv/counter", Integer.toString(i)));
        }
        return modifyIndex(server, "counter");
    }

    private static long modifyIndex(LocalAgent server, String key) {
        return read(server, "/v1/kv/" + key).at("/0/ModifyIndex").asLong();
    }

    private static JsonNode read(LocalAgent agent, String path) {
        return Unchecked.io(() -> new ObjectMapper().readTree(agent.get(path).orElseThrow()));
    }

    private static void register(LocalAgent client, String address) {
        String body = "{\"Name\": \"web\", \"Address\": \"" + address + "\"}";
        LocalCluster.until(client::logTail, () -> client.put("/v1/agent/service/register", body) == 200);
    }

    private static void awaitAddress(LocalAgent client, String address) {
        LocalCluster.until(
                () -> address + " by DNS, not " + resolve(client) + client.logTail(),
                () -> resolve(client).equals(address));
    }

    /// Empty if there is no answer.
    private static String resolve(LocalAgent client) {
        try {
            return Dns.resolve("web", client).orElse("");
        } catch (IOException e) {
            return "";
        }
    }
}
