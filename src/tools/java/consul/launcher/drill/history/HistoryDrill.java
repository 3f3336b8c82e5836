package consul.launcher.drill.history;

import consul.launcher.drill.history.HistoryPlan.ClientFault;
import consul.launcher.drill.history.HistoryPlan.ServerFault;
import consul.launcher.drill.history.HistoryPlan.Step;
import consul.launcher.drill.history.HistoryPlan.TotalLoss;
import consul.launcher.drill.stage.EcsService;
import consul.launcher.drill.stage.EcsService.Pace;
import consul.launcher.drill.stage.ServiceTemplate;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Alarm;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalAgent.Role;
import consul.launcher.testkit.Running;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A random history of a secure cluster under ECS. The faults of a [HistoryPlan] strike three servers and two clients,
/// while applications look names up, and mostly write too. Then the faults end, and a person does what the launchers
/// advise. [Retirements] judges the leaves, [ClientWatch] the clients' answers, [AlarmOracle] the status lines, and
/// [LossOracle] the data.
public final class HistoryDrill {

    private static final Duration LIMIT_OF_LOSS = Duration.ofMinutes(5);

    /// How long a person lets the launchers try before each look.
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(70);

    private static final int LOOKS = 6;

    /// Between two writes of a thread, and two polls: many histories share the processors.
    static final Duration PACE = Duration.ofMillis(500);

    private static final String WAITS_FOR_PERSON = "won't apply this plan by itself";

    private static final Pattern OUTDATED = Pattern.compile("Next: terminate (i-\\w+)");

    private final Stage stage;
    private final HistoryPlan plan;
    private final HistoryRestore restore;
    private final EcsService servers;
    private final EcsService clients;
    private final List<LocalAgent> clientAgents = new ArrayList<>();
    private final List<String> stepsOfPerson = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    public HistoryDrill(Stage stage) {
        this.stage = stage;
        this.plan = HistoryPlan.of(stage.seed());
        this.restore = new HistoryRestore(stage, plan.restoreMode());
        Pace pace = new Pace(Pace.FAST.speed(), plan.gap(), plan.gap());
        this.servers = new EcsService(stage, useTemplate(Role.SERVER), pace);
        // On the fast clock, ECS would replace a broken client within the time that a client has to recover.
        this.clients = new EcsService(stage, useTemplate(Role.CLIENT).morePatientBy(pace.speed()), pace);
    }

    /// The shipped service of a role. The stage's agents of that role get its variables.
    private ServiceTemplate useTemplate(Role role) {
        ServiceTemplate template = ServiceTemplate.of(stage.cluster().launcher(), role);
        stage.starter().setForRole(role, template.environment());
        return template;
    }

    public void play() {
        stage.report().figure("seed", stage.seed());
        stage.report().figure("restores", plan.restoreMode());
        stage.report().figure("writer", plan.hasWriter() ? "yes" : "no");
        stage.report().figure("steps", plan);
        stage.report().note("seed " + stage.seed() + ", restores on " + plan.restoreMode() + ": " + plan);
        configure();
        try (servers;
                clients) {
            form();
            playOnFormedCluster();
        } finally {
            stage.report().figure("steps of a person", stepsOfPerson);
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(String.join("\n  ", failures));
        }
    }

    private void configure() {
        Map<String, String> secrets = ClusterSecrets.all(stage.cluster());
        secrets.forEach(stage.starter()::set);
        stage.cluster().useToken(Objects.requireNonNull(secrets.get(ClusterSecrets.MANAGEMENT)));
        stage.starter().set("CONSUL_QUORUM_RECOVERY", "auto");
        stage.starter().set("CONSUL_QUORUM_RECOVERY_MAX_LOSS", LIMIT_OF_LOSS.toSeconds() + "s");
        stage.starter().set("CONSUL_STATUS_LOG", Alarm.MARK);
        restore.configure();
    }

    private void form() {
        stage.writes().pace(PACE);
        stage.form(HistoryPlan.SERVERS);
        stage.until(
                "every launcher to know its servers",
                () -> stage.servers().stream().allMatch(stage::isPreparedForRecovery));
        stage.servers().forEach(servers::adopt);
        for (int i = 0; i < HistoryPlan.CLIENTS; i++) {
            clientAgents.add(clients.adopt(stage.instances().launchSecureClientByTag()));
        }
        stage.writes().sendThrough(plan.hasWriter() ? clientAgents : List.of());
    }

    private void playOnFormedCluster() {
        var catalog = new HistoryCatalog(stage);
        catalog.register();
        restore.saveSnapshot();
        servers.awaitHealthy();
        clients.awaitHealthy();
        try (var watch = new ClientWatch(stage, catalog, clientAgents);
                var alarms = new AlarmOracle(stage)) {
            watch.useNames();
            Instant calm = Instant.now();
            var faults = new HistoryFaults(stage, servers, clients, clientAgents);
            plan.steps().forEach(step -> take(step, faults));
            faults.end();
            mend(faults);
            stage.writes().sendThrough(clientAgents);
            clients.haltDeployment();
            check(watch::judge);
            check(() -> Stage.require(stage.writes().goOn(Eventually.PATIENCE), "the application writes again"));
            stage.endWrites();
            check(alarms::judge);
            check(stage.await()::sameData);
            check(() -> new LossOracle(stage, LIMIT_OF_LOSS, restore.allowedLoss()).judge(calm));
        }
        stage.report()
                .figure(
                        "tasks replaced",
                        servers.replaced().size() + clients.replaced().size());
    }

    /// Keeps a failure for the end, so that it doesn't hide those of the later checks.
    private void check(Runnable check) {
        try {
            check.run();
        } catch (AssertionError e) {
            failures.add(String.valueOf(e.getMessage()));
        }
    }

    private void take(Step step, HistoryFaults faults) {
        stage.report().note("step: " + step);
        switch (step.event()) {
            case ServerFault fault -> faults.strike(fault, step.place());
            case ClientFault fault -> faults.strike(fault, step.place());
            case TotalLoss phase -> enter(phase, faults);
        }
        if (step.pause().isPositive()) {
            faults.letPass(step.pause());
        }
    }

    private void enter(TotalLoss phase, HistoryFaults faults) {
        switch (phase) {
            case TERMINATE_ALL -> {
                faults.terminateAll();
                restore.noteLoss();
            }
            case REPLACE_ALL -> faults.replaceAll();
            case NEW_SERVERS -> {
                faults.end();
                stage.until(
                        "Consul on the new servers",
                        () -> stage.servers().stream().allMatch(LocalAgent::answers));
                stage.report().note("the new servers run");
            }
            case RESTORE -> {
                faults.end();
                restore.complete();
            }
        }
    }

    private void mend(HistoryFaults hands) {
        for (int look = 0; look < LOOKS; look++) {
            if (becomesOneCluster(hands)) {
                stage.report().note("one cluster of 3 ready voters");
                return;
            }
            followAdvice(hands);
        }
        throw new AssertionError("no cluster of 3 ready voters, long after the last fault");
    }

    private boolean becomesOneCluster(HistoryFaults hands) {
        Instant end = Instant.now().plus(LOOK_INTERVAL);
        while (hands.isRetiring() || !isOneCluster()) {
            if (Instant.now().isAfter(end)) {
                return false;
            }
            LockSupport.parkNanos(PACE.toNanos());
            hands.continueRetirements();
        }
        return true;
    }

    private boolean isOneCluster() {
        List<LocalAgent> agents = stage.servers();
        if (agents.size() != 3 || !agents.stream().allMatch(LocalAgent::isReady) || !servers.isDeployed()) {
            return false;
        }
        Optional<String> leader = agents.getFirst().leader();
        return leader.isPresent()
                && agents.stream().allMatch(server -> server.leader().equals(leader))
                && stage.instances().areVoters(agents.getFirst(), 3);
    }

    /// Takes the first step that a launcher names.
    private void followAdvice(HistoryFaults hands) {
        for (LocalAgent server : stage.servers()) {
            Running.Finished advice = stage.cluster().ask(server, "recovery", "plan");
            if (advice.stdout().contains(WAITS_FOR_PERSON)) {
                stepsOfPerson.add("applies a plan");
                Running.Finished said = stage.cluster().ask(server, "recovery", "apply", "--yes", "--accept-loss=any");
                stage.report().note("a person applies the plan on " + server + ", with exit code " + said.exitCode());
                return;
            }
            Matcher outdated = OUTDATED.matcher(advice.stdout() + advice.stderr());
            if (outdated.find()) {
                stepsOfPerson.add("terminates an outdated voter");
                hands.terminate(outdated.group(1));
                return;
            }
        }
    }
}
