package consul.launcher.drill.ecs;

import consul.launcher.drill.load.Heartbeats;
import consul.launcher.drill.load.Lookups;
import consul.launcher.drill.load.Probe;
import consul.launcher.drill.stage.EcsService;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Running;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// What becomes of an application's service when its client ends outside of a deployment.
record ClientEnd(Stage stage, EcsService clients, LocalAgent client) {

    /// From its stop signal on, the application finishes its requests for so long, and then deregisters.
    private static final Duration APPLICATIONS_STOP = Duration.ofSeconds(3);

    private static final Duration LONGEST_REMOVAL = Duration.ofSeconds(1);

    /// Three servers, and a client as a task of the shipped service.
    static ClientEnd form(Stage stage, EcsService clients) {
        stage.form(3);
        stage.endWrites();
        LocalAgent client = clients.adopt(stage.instances().launchClient());
        clients.awaitHealthy();
        return new ClientEnd(stage, clients, client);
    }

    void scaleIn() {
        try (Heartbeats application = startApplication()) {
            var removal = new CompletableFuture<Duration>();
            Executor later = CompletableFuture.delayedExecutor(APPLICATIONS_STOP.toSeconds(), TimeUnit.SECONDS);

            clients.drain(client.spec(), () -> removal.completeAsync(() -> deregister(application), later));

            stage.report().figure("the service is gone after", removal.join(), LONGEST_REMOVAL);
        }
        stage.until("gossip to notice", () -> status().equals("left") || status().equals("failed"));
        stage.report().figure("the node is", status());
        stage.report().figure("failed nodes", status().equals("failed") ? 1 : 0, 0);
    }

    /// Returns for how long the service passed afterwards.
    private Duration deregister(Heartbeats application) {
        Instant asked = Instant.now();
        stage.report().figure("refused deregistrations", application.deregister() ? 0 : 1, 0);
        stage.until("the service to go", () -> !isListed(application.service()));
        return Duration.between(asked, Instant.now());
    }

    private String status() {
        return stage.servers().getFirst().statusOf(client.spec().id()).orElse("");
    }

    void crashHangAndReboot() {
        String service;
        try (Heartbeats application = startApplication()) {
            service = application.service();
            stage.faults().letPass(clients.template().restartAttemptPeriod());
            endConsul("KILL", "the API is back after a crash");
            clients.awaitHealthy();
            stage.until("the launcher to see that", this::isHealthy);
            endConsul("STOP", "after a hang");
            awaitListed(service);
        }
        reboot(service);
    }

    private boolean isHealthy() {
        return stage.cluster().shell(current(), clients.template().check()).exitCode() == 0;
    }

    private void endConsul(String signal, String figure) {
        ProcessHandle consul = current().processes("consul").getFirst();
        Instant sent = Instant.now();
        stage.report().note("Consul gets " + signal);
        Running.send(signal, Long.toString(consul.pid()));
        stage.until("Consul to end", () -> Running.isGone(consul));
        stage.until("the API", () -> client.leader().isPresent());
        stage.report().figure(figure, Duration.between(sent, Instant.now()), Duration.ofMinutes(3));
    }

    /// The application is killed before it has deregistered, and doesn't come back.
    private void reboot(String service) {
        clients.reboot(client.spec());
        stage.until("the API", () -> client.leader().isPresent());
        Instant booted = Instant.now();
        try (var listed = new Probe<>(() -> isListed(service))) {
            stage.until(
                    "the dead service to be removed",
                    () -> !client.get("/v1/agent/services").orElseThrow().contains(service));
            stage.report()
                    .figure(
                            "after a reboot a dead service passes for",
                            listed.periodsOf(true).stream().reduce(Duration.ZERO, Duration::plus));
        }
        stage.report().figure("it is removed after", booted, Instant.now());
    }

    private LocalAgent current() {
        return clients.container(client.spec());
    }

    private Heartbeats startApplication() {
        var application = new Heartbeats(client);
        awaitListed(application.service());
        return application;
    }

    private void awaitListed(String service) {
        stage.until(service + " to be found", () -> isListed(service));
    }

    private boolean isListed(String service) {
        return Lookups.isListed(stage.servers().getFirst(), service);
    }
}
