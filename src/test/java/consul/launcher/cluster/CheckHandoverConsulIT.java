package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster.Entrypoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What becomes of the applications' checks when a waiting launcher takes a client over.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class CheckHandoverConsulIT extends WithStandby {

    /// The check doesn't run during the test, so it shows the status with which the agent began.
    private static final String RARELY = "\"Interval\": \"100000h\"";

    @Test
    void checksKeepTheirStatusThroughBothHandoversOfADeployment() {
        LocalAgent first = startCluster();
        register(first, "http", "\"HTTP\": \"http://127.0.0.1:1/\", \"Status\": \"passing\", " + RARELY);
        register(first, "tcp", "\"TCP\": \"127.0.0.1:1\", \"Status\": \"warning\", " + RARELY);
        register(first, "grpc", "\"GRPC\": \"127.0.0.1:1\", \"Status\": \"passing\", " + RARELY);
        register(first, "dead", "\"HTTP\": \"http://127.0.0.1:1/\", \"Status\": \"critical\", " + RARELY);
        var expected = Map.of("http", "passing", "tcp", "warning", "grpc", "passing", "dead", "critical");

        LocalAgent standby = takeOver(first);
        assertEquals(expected, statuses(standby), standby::logTail);

        LocalAgent next = handBack(standby);
        assertEquals(expected, statuses(ready(next)), next::logTail);
    }

    @Test
    void checksKeepTheirStatusWithConsulAgentAndNoConfigurationDirectory() {
        prepare("");
        variables.remove("CONSUL_SNAPSHOT_URL");
        ready(startServer(1));
        variables.put("CONSUL_LEAVE", "with-instance");
        var spec = LocalAgent.Spec.client(instance(CLIENT), subnet.address(CLIENT));
        List<String> flags = List.of(
                "-node=client",
                "-data-dir=" + directory.resolve(spec.id()).resolve("data"),
                "-bind=" + spec.address(),
                "-client=" + spec.address(),
                "-retry-join=" + subnet.address(1));
        LocalAgent first = ready(cluster.start(Entrypoint.CONSUL_AGENT, spec, variables, flags));
        register(first, "http", "\"HTTP\": \"http://127.0.0.1:1/\", \"Status\": \"passing\", " + RARELY);

        variables.put("CONSUL_STANDBY", "true");
        LocalAgent standby = cluster.start(Entrypoint.CONSUL_AGENT, spec, variables, flags);
        standby.awaitLog("this standby waits");
        first.stop();

        assertEquals(Map.of("http", "passing"), statuses(ready(standby)), standby::logTail);
        assertEquals(200, standby.put("/v1/agent/reload", ""));
    }

    @Test
    void aCheckThatWasHandedOverRunsAsRegisteredAndTurnsCritical() throws IOException {
        LocalAgent first = startCluster();
        var accepted = new AtomicReference<>("POST [a, ${b}]");
        HttpServer application = serve(first, accepted);
        try {
            register(first, "web", """
                    "HTTP": "http://%s:%d/", "Method": "POST", "Header": {"Accept": ["a", "${b}"]},
                    "Interval": "1s", "Timeout": "20s", "FailuresBeforeCritical": 2, "TLSSkipVerify": true,
                    "DeregisterCriticalServiceAfter": "30m"
                    """.formatted(
                            first.spec().address(), application.getAddress().getPort()));
            // If the catalog still had the check as critical, Consul would put off the sync of the new output.
            Eventually.until(
                    first::logTail,
                    () -> first.get("/v1/health/state/passing").orElse("").contains("service:web"));

            LocalAgent standby = takeOver(first);

            assertTrue(standby.log().contains("keep their status until they run: [service:web]"), standby::logTail);
            Eventually.until(
                    standby::logTail,
                    () -> standby.get("/v1/agent/checks").orElse("").contains("200 OK"));
            accepted.set("nothing");
            Eventually.until(
                    standby::logTail,
                    () -> standby.get("/v1/health/state/critical").orElse("").contains("503"));
        } finally {
            application.stop(0);
        }
    }

    @Test
    void aCheckThatWasHandedOverIsStoredAsBeforeAndCanBeDeregistered() throws IOException {
        LocalAgent first = startCluster();
        register(first, "kept", "\"TCP\": \"127.0.0.1:1\", \"Status\": \"passing\", " + RARELY);
        Map<Path, String> stored = storedChecks(first);
        register(first, "gone", "\"TCP\": \"127.0.0.1:1\", \"Status\": \"passing\", " + RARELY);
        LocalAgent standby = takeOver(first);

        assertEquals(200, standby.as("").put("/v1/agent/service/deregister/gone", ""));
        assertEquals(200, standby.put("/v1/agent/reload", ""));

        assertEquals(Map.of("kept", "passing"), statuses(standby), standby::logTail);
        assertEquals(stored, storedChecks(standby));
        standby.stop();
        assertEquals(Map.of("kept", "critical"), statuses(ready(startClient(CLIENT))), "no agent ran before this one");
    }

    @Test
    void aHandoverShowsNoSecretOfACheck() {
        LocalAgent first = startCluster();
        String http = "\"HTTP\": \"http://127.0.0.1:1/\", " + RARELY;
        register(first, "header", http + ", \"Header\": {\"Authorization\": [\"Bearer sesame\"]}");
        register(first, "body", http + ", \"Body\": \"password=sesame\"");

        LocalAgent standby = takeOver(first);

        assertFalse(standby.get("/v1/agent/self").orElseThrow().contains("sesame"));
        assertEquals(Set.of("header", "body"), statuses(standby).keySet());
    }

    @ParameterizedTest(name = "it has both names: {0}")
    @ValueSource(booleans = {false, true})
    void aHandoverEndsIfAnotherVersionOfConsulHasNamedACheck(boolean hasBoth) throws IOException {
        LocalAgent first = startCluster();
        register(first, "web", noted("old"));
        Path file = storedChecks(first).keySet().iterator().next();
        boolean isMd5 = file.getFileName().toString().length() == 32;
        Files.copy(file, file.resolveSibling("0".repeat(isMd5 ? 64 : 32)));
        if (!hasBoth) {
            Files.delete(file);
        }

        LocalAgent standby = takeOver(first);

        assertEquals(Map.of("web", "old"), notes(standby));
    }

    @Test
    void aServiceThatIsRegisteredAgainAsTheApiOpensCostsNoCheckAtALaterReload() {
        LocalAgent standby = pausedHandoverOf("again", "removed", "sick");

        register(standby, "again", noted("old"));
        standby.process().signal("CONT");
        request(ready(standby), "service/deregister/removed", "");

        assertLasts(Map.of("again", "old", "sick", "old"), standby);
    }

    @Test
    void aCheckThatIsDroppedAsTheApiOpensStaysAway() {
        LocalAgent standby = pausedHandoverOf("dropped", "kept");

        request(standby, "check/deregister/service:dropped", "");
        standby.process().signal("CONT");

        assertLasts(Map.of("kept", "old"), ready(standby));
    }

    @ParameterizedTest(name = "the launcher is killed: {0}")
    @ValueSource(booleans = {false, true})
    void eachChangeAsTheApiOpensLasts(boolean isKilled) {
        LocalAgent standby = pausedHandoverOf("kept", "changed", "ttl", "replaced", "removed", "back", "bare");

        register(standby, "changed", noted("new"));
        register(standby, "ttl", "\"TTL\": \"1h\", \"Notes\": \"new\"");
        request(standby, "check/pass/service:ttl", "");
        request(standby, "service/register?replace-existing-checks=true", "{\"Name\": \"replaced\"}");
        for (String service : List.of("removed", "back", "bare")) {
            request(standby, "service/deregister/" + service, "");
        }
        register(standby, "back", noted("new"));
        request(standby, "service/register", "{\"Name\": \"bare\"}");
        if (isKilled) {
            standby.kill();
        } else {
            standby.process().signal("CONT");
        }

        LocalAgent agent = ready(isKilled ? startClient(CLIENT) : standby);
        LocalAgent last = assertLasts(Map.of("kept", "old", "changed", "new", "ttl", "new", "back", "new"), agent);
        assertEquals("passing", statuses(last).get("ttl"));
        assertEquals(
                Set.of("kept", "changed", "ttl", "replaced", "back", "bare"),
                listed(last, "services", "ID", "Service").keySet());
    }

    /// Returns a standby whose Consul answers, while its launcher is paused since Consul's start.
    private LocalAgent pausedHandoverOf(String... services) {
        LocalAgent first = startCluster();
        for (String service : services) {
            register(first, service, noted("old"));
        }
        LocalAgent standby = startStandby(first);
        pauseNextLauncher();
        first.stop();
        Eventually.until(standby::logTail, standby::answers);
        assertTrue(hasCopies(standby), standby::logTail);
        return standby;
    }

    /// Asserts the checks' notes, by service, after a reload, a restart and a handover. Returns the last agent.
    private LocalAgent assertLasts(Map<String, String> notes, LocalAgent agent) {
        assertEquals(200, agent.put("/v1/agent/reload", ""), agent::logTail);
        assertEquals(notes, notes(agent), "after a reload");
        agent.stop();
        LocalAgent restarted = ready(startClient(CLIENT));
        assertEquals(notes, notes(restarted), "after a restart");
        LocalAgent standby = takeOver(restarted);
        assertEquals(notes, notes(standby), "after the next handover");
        return standby;
    }

    private static Map<String, String> notes(LocalAgent agent) {
        return listed(agent, "checks", "ServiceName", "Notes");
    }

    private static String noted(String notes) {
        return "\"HTTP\": \"http://127.0.0.1:1/\", \"Notes\": \"" + notes + "\", " + RARELY;
    }

    private static void register(LocalAgent client, String service, String check) {
        String body = "{\"Name\": \"%s\", \"Check\": {%s}}".formatted(service, check);
        request(client, "service/register", body);
    }

    /// Answers 200 to the request with the accepted method and header, and 503 to any other.
    private static HttpServer serve(LocalAgent client, AtomicReference<String> accepted) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(client.spec().address(), 0), 0);
        server.createContext("/", exchange -> {
            List<String> header = exchange.getRequestHeaders().get("Accept");
            String request = exchange.getRequestMethod() + " " + header;
            exchange.sendResponseHeaders(request.equals(accepted.get()) ? 200 : 503, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    /// By the service's name.
    private static Map<String, String> statuses(LocalAgent agent) {
        return listed(agent, "checks", "ServiceName", "Status");
    }

    private static Map<Path, String> storedChecks(LocalAgent agent) throws IOException {
        Map<Path, String> stored = new TreeMap<>();
        try (Stream<Path> files = Files.list(agent.data().resolve("checks"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                stored.put(file, Files.readString(file));
            }
        }
        assertFalse(stored.isEmpty(), "Consul stores its checks elsewhere");
        return stored;
    }
}
