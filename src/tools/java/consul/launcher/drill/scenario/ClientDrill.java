package consul.launcher.drill.scenario;

import consul.launcher.drill.load.Application;
import consul.launcher.drill.load.Lookups;
import consul.launcher.drill.stage.ServiceTemplate;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.InstanceNetwork.Cut;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/// What becomes of a client's services when its task is replaced, when it is cut off, and when its instance vanishes.
/// The clients have the variables of the shipped task definition.
public record ClientDrill(Stage stage) {

    private static final int REPLACEMENTS = 5;
    private static final Duration BETWEEN_TASKS = Duration.ofSeconds(3);

    /// A restarted agent takes a check for critical until it has run, which is within one interval.
    private static final Duration LONGEST_ABSENCE = Application.CHECK_INTERVAL.plusSeconds(2);

    private static final String RECONNECT_TIMEOUT = "CONSUL_RECONNECT_TIMEOUT";

    public void play() {
        Map<String, String> variables =
                new TreeMap<>(ServiceTemplate.of(stage.cluster().launcher(), LocalAgent.Role.CLIENT)
                        .environment());
        variables.computeIfPresent(RECONNECT_TIMEOUT, (_, _) -> "20s");
        stage.starter().setForRole(LocalAgent.Role.CLIENT, variables);
        stage.form(3);
        stage.endWrites();
        LocalAgent client = stage.instances().launchClient();
        try (Application application =
                new Application(client, stage.faults().network().gateway())) {
            awaitListed(application);
            replaceTask(application);
            if (stage.cluster().consul().version().startsWith("Consul v1.8.")) {
                stage.report()
                        .figure("a vanished client", "stays, since this Consul lacks advertise_reconnect_timeout");
            } else {
                cutOffAndLose(application);
            }
        }
    }

    private void replaceTask(Application application) {
        List<Duration> absences = new ArrayList<>();
        for (int i = 0; i < REPLACEMENTS; i++) {
            absences.add(absenceDuringReplacement(application));
        }
        Duration sum = absences.stream().reduce(Duration.ZERO, Duration::plus);
        stage.report().figure("out of discovery, mean of " + REPLACEMENTS, sum.dividedBy(REPLACEMENTS));
        stage.report().figure("longest", Collections.max(absences), LONGEST_ABSENCE.plus(BETWEEN_TASKS));
    }

    private Duration absenceDuringReplacement(Application application) {
        CompletableFuture<Void> replacement = CompletableFuture.runAsync(() -> {
            LocalAgent old = current(application);
            old.stop();
            LockSupport.parkNanos(BETWEEN_TASKS.toNanos());
            LocalAgent again = stage.instances().restart(old);
            stage.until(
                    "its check to pass",
                    () -> again.get("/v1/agent/health/service/name/" + application.steady())
                            .isPresent());
        });
        Duration absence = Duration.ZERO;
        while (!replacement.isDone()) {
            Instant asked = Instant.now();
            if (!isListed(application)) {
                awaitListed(application);
                absence = absence.plus(Duration.between(asked, Instant.now()));
            }
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
        replacement.join();
        return absence;
    }

    private void cutOffAndLose(Application application) {
        LocalAgent client = current(application);
        Cut cut = stage.faults().cutOff(client);
        awaitForgotten(client);
        cut.heal();
        Instant connected = Instant.now();
        awaitListed(application);
        awaitMembership(client);
        stage.report().figure("a forgotten client is back after", connected, Instant.now());

        stage.faults().lose(client, "terminate");
        Instant lost = Instant.now();
        awaitForgotten(client);
        stage.report().figure("a vanished client is forgotten after", lost, Instant.now());
    }

    /// A client can register its services before gossip has it back. Consul only forgets a node that has `serfHealth`.
    private void awaitMembership(LocalAgent client) {
        LocalAgent server = stage.servers().getFirst();
        stage.until(
                client + " to be a member again",
                () -> server.get("/v1/health/node/" + client.spec().id())
                        .orElse("")
                        .contains("serfHealth"));
    }

    private void awaitForgotten(LocalAgent client) {
        LocalAgent server = stage.servers().getFirst();
        stage.until(
                "the catalog to forget " + client,
                () -> !server.get("/v1/catalog/nodes")
                        .orElseThrow()
                        .contains(client.spec().id()));
    }

    private LocalAgent current(Application application) {
        return stage.cluster().agent(application.client().spec().id());
    }

    private void awaitListed(Application application) {
        stage.until(application.steady() + " to be found", () -> isListed(application));
    }

    private boolean isListed(Application application) {
        return Lookups.isListed(stage.servers().getFirst(), application.steady());
    }
}
