package consul.launcher.watch.catalog;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The log and `doctor` of supervised agents, with the real timers.
@Tag("nightly")
final class CatalogWarningConsulIT extends CatalogFaults {

    private final Set<LocalAgent> warned = ConcurrentHashMap.newKeySet();

    CatalogWarningConsulIT() {
        super("supervise");
    }

    @Override
    void awaitFault(LocalCluster cluster, LocalAgent client, String difference, String remedy) {
        String warning = awaitWarning(client);
        warned.add(client);
        assertTrue(warning.contains(difference) && warning.contains(remedy), warning);
        CatalogDoctorConsulIT.assertProblem(cluster, client, difference, remedy);
        cluster.ask(client, "health").exits(0);
        cluster.ask(client, "ready").exits(0);
    }

    @Override
    void awaitMatch(LocalCluster cluster, LocalAgent client) {
        if (warned.contains(client)) {
            client.awaitLog("the catalog matches this agent again");
        }
        CatalogDoctorConsulIT.assertOk(cluster, client);
        assertEquals(1, warnings(client).size(), client::log);
        assertEquals(List.of(), warnings(cluster.agents().getFirst()));
    }

    /// The faulty client starts last, so the others have been observed as often when it warns.
    @Test
    void staysSilentAboutSoundAgents() {
        LocalAgent dev = plain.start(
                LocalAgent.Spec.client("i-0ca70000000000041", subnet.address(41)),
                Map.of("CONSUL_RETRY_JOIN", ""),
                "-dev");
        LocalAgent withSidecar = start(plain, 42, "");
        LocalAgent busy = start(plain, 43, "");
        LocalAgent narrow = startWithAcls(44, createToken(OF_ONE_SERVICE).secret(), createToken(ofAgents("")));
        for (LocalAgent agent : List.of(dev, withSidecar, narrow)) {
            register(agent, "open");
            assertEquals(200, agent.put("/v1/agent/service/register", json(WITH_SIDECAR)));
        }

        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            Future<?> registering = timer.scheduleAtFixedRate(() -> registerBriefly(busy), 0, 1000, MILLISECONDS);
            Future<?> removing = timer.scheduleAtFixedRate(
                    () -> busy.put("/v1/agent/service/deregister/brief", ""), 500, 1000, MILLISECONDS);
            awaitWarning(startWithLeftover(45));

            for (LocalAgent sound : List.of(dev, withSidecar, busy, narrow)) {
                CatalogDoctorConsulIT.assertOk(sound == narrow ? withAcls : plain, sound);
                assertEquals(List.of(), warnings(sound));
            }
            assertFalse(registering.isDone() || removing.isDone());
        }
    }

    private static void registerBriefly(LocalAgent client) {
        assertEquals(200, client.put("/v1/agent/service/register", json("{'Name': 'brief'}")));
    }

    private LocalAgent startWithLeftover(int number) {
        LocalAgent client = startWithAcls(number, "", createToken(ofAgents("ip-")));
        register(client, "orders");
        removeOrders(client);
        return client;
    }

    private static String awaitWarning(LocalAgent client) {
        return LocalCluster.value(
                () -> "a warning after\n" + client.logTail(),
                () -> warnings(client).stream().findFirst());
    }

    private static List<String> warnings(LocalAgent agent) {
        return agent.log()
                .lines()
                .filter(line -> line.contains(LocalAgent.CATALOG_WARNING))
                .toList();
    }
}
