package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random handovers, kills and reloads of a client and its standby, against a model of what Consul has acknowledged.
///
/// Applications send their requests as the API opens. In half of the handovers the launcher is paused meanwhile.
@Tag("nightly")
final class StandbyModelConsulIT extends WithStandby {

    private static final long SEED = Long.getLong("standby.seed", 1);
    private static final int HANDOVERS = Integer.getInteger("standby.handovers", 20);
    private static final int APPLICATION_PORT = 8080;

    /// Instances of the service `web`. Each has a main check, and may have an extra one.
    private static final List<String> INSTANCES = List.of("sound1", "sound2", "sound3", "sick1", "sick2", "sick3");

    private final Random random = new Random(SEED);
    private final List<String> steps = new ArrayList<>();
    private final Set<String> everFound = ConcurrentHashMap.newKeySet();

    /// The model: the step that has last registered each service and check, by id. Consul keeps that number as the
    /// service's port, and as the check's notes.
    private final Map<String, String> services = new TreeMap<>();

    private final Map<String, String> checks = new TreeMap<>();

    @Test
    void theAgentHoldsWhatWasAcknowledgedAndNoSickServiceIsFound() throws IOException {
        LocalAgent agent = startCluster();
        HttpServer application = serve();
        try (var consumer = Executors.newSingleThreadScheduledExecutor()) {
            Future<?> lookups = consumer.scheduleWithFixedDelay(this::lookUp, 0, 20, TimeUnit.MILLISECONDS);
            for (String id : INSTANCES) {
                register(agent, id);
            }
            for (int i = 0; i < HANDOVERS; i++) {
                agent = handOver(agent);
                verify(agent);
                disturb(agent);
            }
            assertFalse(lookups.isDone(), "the lookups have ended early");
        } finally {
            application.stop(0);
        }
    }

    /// Returns the task that runs Consul afterwards.
    private LocalAgent handOver(LocalAgent agent) {
        boolean isPaused = random.nextBoolean();
        if (isPaused) {
            steps.add("pause the next launcher");
            pauseNextLauncher();
        }
        LocalAgent next = replace(agent);
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            change(next);
        }
        if (isPaused && random.nextInt(4) == 0) {
            return ready(killAndStartClient(next));
        }
        next.process().signal("CONT");
        return ready(next);
    }

    private LocalAgent replace(LocalAgent agent) {
        if (agent.environment().containsKey("CONSUL_STANDBY")) {
            steps.add("deploy a client");
            return handBack(agent);
        }
        LocalAgent standby = startStandby(agent);
        if (random.nextBoolean()) {
            steps.add("kill the client");
            agent.kill();
        } else {
            steps.add("stop the client");
            agent.stop();
        }
        return standby;
    }

    private LocalAgent killAndStartClient(LocalAgent agent) {
        steps.add("kill the paused task, and start a client");
        agent.kill();
        return startClient(CLIENT);
    }

    private void disturb(LocalAgent agent) {
        if (random.nextBoolean()) {
            change(agent);
            verify(agent);
        }
        if (random.nextBoolean()) {
            steps.add("reload");
            assertEquals(200, agent.put("/v1/agent/reload", ""), this::history);
            verify(agent);
        }
    }

    private void change(LocalAgent agent) {
        String id = INSTANCES.get(random.nextInt(INSTANCES.size()));
        int choice = random.nextInt(3);
        if (choice == 0 && services.containsKey(id)) {
            remove(agent, id);
        } else if (choice == 1 && checks.containsKey(extra(id))) {
            dropExtraCheck(agent, id);
        } else {
            register(agent, id);
        }
    }

    private void register(LocalAgent agent, String id) {
        List<String> ids = random.nextInt(3) == 0 ? List.of(id) : List.of(id, extra(id));
        steps.add("register " + ids);
        String step = Integer.toString(steps.size());
        String definitions = ids.stream().map(check -> definition(check, step)).collect(Collectors.joining(","));
        request(agent, "service/register?replace-existing-checks=true", """
                {"Name": "web", "ID": "%s", "Port": %s, "Checks": [%s]}
                """.formatted(id, step, definitions));
        services.put(id, step);
        checks.remove(extra(id));
        ids.forEach(check -> checks.put(check, step));
    }

    private String definition(String check, String step) {
        return """
                {"CheckID": "%s", "Notes": "%s", "HTTP": "http://%s:%d/%s", "Interval": "1s"}
                """.formatted(check, step, subnet.address(CLIENT), APPLICATION_PORT, check);
    }

    private void dropExtraCheck(LocalAgent agent, String id) {
        steps.add("drop " + extra(id));
        request(agent, "check/deregister/" + extra(id), "");
        checks.remove(extra(id));
    }

    private void remove(LocalAgent agent, String id) {
        steps.add("remove " + id);
        request(agent, "service/deregister/" + id, "");
        services.remove(id);
        checks.remove(id);
        checks.remove(extra(id));
    }

    private void verify(LocalAgent agent) {
        assertEquals(services, listed(agent, "services", "ID", "Port"), this::history);
        assertEquals(checks, listed(agent, "checks", "CheckID", "Notes"), this::history);
        Set<String> sound = new TreeSet<>(services.keySet());
        sound.removeIf(StandbyModelConsulIT::isSick);
        Eventually.until(() -> sound + ", not " + lookUp() + "; " + history(), () -> lookUp().equals(sound));
        assertFalse(everFound.stream().anyMatch(StandbyModelConsulIT::isSick), () -> everFound + "; " + history());
    }

    /// The instances that the server hands out.
    private Set<String> lookUp() {
        LocalAgent server = cluster.agents().getFirst();
        String entries = server.get("/v1/health/service/web?passing").orElseThrow();
        Set<String> found = new TreeSet<>();
        Unchecked.io(() -> new ObjectMapper().readTree(entries))
                .forEach(entry -> found.add(entry.at("/Service/ID").asText()));
        everFound.addAll(found);
        return found;
    }

    /// Fails only the main check of a sick instance.
    private HttpServer serve() throws IOException {
        var server = HttpServer.create(new InetSocketAddress(subnet.address(CLIENT), APPLICATION_PORT), 0);
        server.createContext("/", exchange -> {
            String check = exchange.getRequestURI().getPath().substring(1);
            exchange.sendResponseHeaders(isSick(check) ? 503 : 200, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    private static boolean isSick(String id) {
        return id.startsWith("sick");
    }

    private static String extra(String id) {
        return "extra-" + id;
    }

    private String history() {
        return "seed " + SEED + ": " + steps;
    }
}
