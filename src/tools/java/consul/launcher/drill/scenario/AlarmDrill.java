package consul.launcher.drill.scenario;

import consul.launcher.drill.stage.EcsService;
import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Alarm;
import consul.launcher.testkit.Authority;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.SmallDisk;
import consul.launcher.testkit.StatusLines;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/// Causes the conditions of the template's alarms in a secure cluster, on the real clock, and mends each by the
/// launcher's commands in the runbook.
public final class AlarmDrill {

    private static final Duration PATIENCE = Duration.ofMinutes(20);
    private static final Duration LONGEST_UNNOTICED_OUTAGE = Duration.ofMinutes(3);

    private final Stage stage;
    private final LocalCluster cluster;
    private final List<Alarm> alarms = Alarm.ofTemplate();

    public AlarmDrill(Stage stage) {
        this.stage = stage;
        this.cluster = stage.cluster();
    }

    public void play(Scenario scenario) {
        Map<String, String> secrets = ClusterSecrets.all(cluster);
        secrets.forEach(stage.starter()::set);
        cluster.useToken(Objects.requireNonNull(secrets.get(ClusterSecrets.MANAGEMENT)));
        stage.starter().set("CONSUL_STATUS_LOG", Alarm.MARK);
        stage.starter().set("CONSUL_QUORUM_RECOVERY", "advise");
        stage.starter().set("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("snapshots"));
        stage.starter().set("CONSUL_SNAPSHOT_RESTORE", "advise");
        switch (scenario) {
            case ALARMS_OUTAGE -> outage();
            case ALARMS_LOSS -> lossOfAll();
            case ALARMS_TOLERANCE -> missingServer();
            case ALARMS_CERTIFICATE -> certificate();
            case ALARMS_DISK -> fullDisk();
            case ALARMS_DEPLOYMENT -> deployment();
            case ALARMS_REFRESH -> refresh();
            default -> throw new IllegalStateException(scenario.label());
        }
    }

    private void form() {
        formWithWrites();
        stage.endWrites();
    }

    private void formWithWrites() {
        stage.form(3);
        // Otherwise the leaderless start of the cluster would count towards an alarm.
        stage.await().anyLog("\"leader\":1");
        awaitNextMinute();
        showStatus(stage.servers().getFirst());
    }

    private void outage() {
        stage.starter().configure("\"log_json\": true");
        form();
        LocalAgent survivor = stage.servers().getFirst();
        Instant lost = new LossDrill(stage).loseOthers(survivor);
        await("no-leader");
        stage.report().figure("alarm after the loss", Duration.between(lost, Instant.now()), LONGEST_UNNOTICED_OUTAGE);
        await("no-leader", "waiting");
        Stage.require(showStatus(survivor) == 2, "the status is critical");
        cluster.ask(survivor, "recovery", "plan").exits(0);
        cluster.ask(survivor, "recovery", "apply", "--yes").exits(0);
        awaitCalm();
    }

    private void lossOfAll() {
        form();
        stage.servers().forEach(server -> stage.faults().lose(server, "terminate"));
        await("silence");
        LocalAgent server = stage.instances().launch();
        stage.instances().launch();
        stage.instances().launch();
        await("waiting");
        Stage.require(showStatus(server) == 2, "the status is critical");
        cluster.ask(server, "snapshot", "inspect", "latest").exits(0);
        stage.restoreByHand();
        awaitCalm();
    }

    private void missingServer() {
        form();
        stage.faults().lose(stage.instances().follower(), "terminate");
        await("no-tolerance");
        Stage.require(showStatus(stage.servers().getFirst()) == 1, "the status is a warning");
        stage.instances().launch();
        awaitCalm();
    }

    private void certificate() {
        new Authority(cluster.share("authority")).issue(Duration.ofDays(10)).forEach(stage.starter()::set);
        form();
        await("certificate");
        ClusterSecrets.certificates(cluster).forEach(stage.starter()::set);
        List<LocalAgent> old = stage.servers();
        old.forEach(LocalAgent::kill);
        old.forEach(stage.instances()::restart);
        awaitCalm();
    }

    private void fullDisk() {
        form();
        LocalAgent stopped = stage.instances().follower();
        stopped.stop();
        try (SmallDisk disk = new SmallDisk(cluster, stopped)) {
            LocalAgent server = stage.instances().restart(stopped);
            stage.await().voters(server, 3);
            disk.fill(40L << 20);
            await("disk");
            Stage.require(showStatus(server) == 1, "the status is a warning");
            String doctor = cluster.ask(server, "doctor", "agent").exits(1).stdout();
            Stage.require(doctor.contains("runbook.md#disk"), "doctor names the disk: " + doctor);
            disk.free();
            awaitCalm();
        }
    }

    private void deployment() {
        try (EcsService ecs = new EcsService(stage, LocalAgent.Role.SERVER)) {
            form();
            stage.servers().forEach(ecs::adopt);
            ecs.awaitHealthy();
            requireCalmDuring(ecs::deploy);
        }
    }

    private void refresh() {
        formWithWrites();
        requireCalmDuring(() -> new Replacement(stage).replace(stage.servers(), 1, Replacement.Order.TERMINATE));
    }

    private void requireCalmDuring(Runnable change) {
        Instant began = Instant.now();
        change.run();
        stage.faults().letPass(Duration.ofMinutes(2));
        for (Instant at = began; at.isBefore(Instant.now()); at = at.plusSeconds(30)) {
            Stage.require(raisedAt(at).isEmpty(), "no alarm at " + at + ": " + raisedAt(at));
        }
    }

    private int showStatus(LocalAgent server) {
        Instant asked = Instant.now();
        Running.Finished status = cluster.ask(server, "status");
        stage.report()
                .note("status, after " + Duration.between(asked, Instant.now()).toMillis() + " ms:\n"
                        + status.stdout());
        return status.exitCode();
    }

    private void await(String... names) {
        awaitAlarms(List.of(names).toString(), raised -> raised.containsAll(List.of(names)));
    }

    private void awaitCalm() {
        awaitAlarms("no alarm", Set::isEmpty);
    }

    /// Looks once for each minute, as CloudWatch does.
    private void awaitAlarms(String what, Predicate<Set<String>> condition) {
        Instant end = Instant.now().plus(PATIENCE);
        while (!condition.test(raisedAt(Instant.now()))) {
            Stage.require(Instant.now().isBefore(end), what + ", but " + raisedAt(Instant.now()));
            awaitNextMinute();
        }
        stage.report().note("alarms: " + raisedAt(Instant.now()));
    }

    private void awaitNextMinute() {
        Instant next = Instant.now().truncatedTo(ChronoUnit.MINUTES).plusSeconds(60);
        stage.until("the next minute", () -> Instant.now().isAfter(next));
    }

    private Set<String> raisedAt(Instant time) {
        return StatusLines.of(cluster).raised(alarms, time);
    }
}
