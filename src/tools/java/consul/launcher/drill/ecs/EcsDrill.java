package consul.launcher.drill.ecs;

import consul.launcher.drill.load.Application;
import consul.launcher.drill.load.Caller;
import consul.launcher.drill.load.Caller.Route;
import consul.launcher.drill.load.Lookups;
import consul.launcher.drill.load.Lookups.Outcome;
import consul.launcher.drill.load.Lookups.Tally;
import consul.launcher.drill.scenario.LossDrill;
import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.ServiceTemplate;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// What applications see of a secure cluster under ECS, when servers are lost or deployed.
record EcsDrill(Stage stage, EcsCluster ecs) {

    private static final Duration LONGEST_GAP = Duration.ofSeconds(1);
    private static final int NEW_NAMES = 20;

    void play(Scenario scenario) {
        switch (scenario) {
            case ECS_OUTAGE -> requireDnsDuring(this::outage);
            case ECS_DEPLOYMENT -> deployment();
            case ECS_BAD_DEPLOYMENT -> badDeployment();
            case ECS_RESTORED -> requireDnsDuring(this::restored);
            default -> throw new IllegalStateException(scenario.label());
        }
    }

    /// Plays a loss in which the resolvers answer each lookup of a name in use, and find each healthy service.
    private void requireDnsDuring(Runnable loss) {
        Instant began = Instant.now();
        try {
            loss.run();
        } finally {
            Tally atResolvers = ecs.report("all lookups", began).by(Route.RESOLVER);
            stage.report().figure("failed lookups at the resolvers", atResolvers.count(Outcome.FAILED), 0);
            stage.report().figure("healthy services missed at the resolvers", atResolvers.count(Outcome.MISSING), 0);
        }
    }

    /// The templates only advise, so the outage lasts until a person applies the plan.
    private void outage() {
        LocalAgent survivor = stage.servers().getFirst();
        Instant lost = Instant.now();
        List<LocalAgent> dead = stage.servers().subList(1, 3);
        dead.forEach(server -> ecs.servers().lose(server.spec()));
        awaitGossip(dead);
        Instant noticed = Instant.now();
        stage.report().figure("gossip notices after", lost, noticed);
        stage.report().figure("failed DNS lookups of new names", failedLookupsOfNewNames("alone"), 0);
        dead.forEach(_ -> ecs.servers().adopt(stage.instances().launch()));

        waitBesideBlankServers();
        stage.report().figure("lookups until then", ecs.lookups().since(lost).before(noticed));
        ecs.report("lookups afterwards", noticed);
        stage.report().figure("replaced tasks with data or lookups", replacedBeside(survivor), 0);

        restartSurvivor(survivor);
        recoverByHand(stage.cluster().agent(survivor.spec().id()));
    }

    /// Lasts three times as long as ECS tolerates a failing health check, however many lookups of new names time out.
    private void waitBesideBlankServers() {
        Duration patience = ecs.servers().template().patience();
        Instant end = Instant.now().plus(patience.multipliedBy(3));
        stage.faults().letPass(patience);
        stage.report()
                .figure(
                        "failed ones of new names beside blank replacements, of " + NEW_NAMES,
                        failedLookupsOfNewNames("blank"));
        stage.faults().letPass(Duration.between(Instant.now(), end));
    }

    private void awaitGossip(List<LocalAgent> dead) {
        for (Application application : ecs.applications()) {
            dead.forEach(
                    server -> application.client().awaitStatus(server.spec().id(), "failed"));
        }
    }

    /// No resolver has their answer.
    private long failedLookupsOfNewNames(String prefix) {
        Caller caller = Caller.byDns(ecs.applications().getFirst().client());
        return IntStream.range(0, NEW_NAMES)
                .filter(number -> Lookups.outcomeOf(caller, prefix + number, false) == Outcome.FAILED)
                .count();
    }

    private long replacedBeside(LocalAgent survivor) {
        long ofSurvivor = ecs.servers().replaced().stream()
                .filter(task -> task.spec().equals(survivor.spec()))
                .count();
        return ofSurvivor + ecs.clients().replaced().size();
    }

    /// Consul then has no state to answer from, until there is a leader.
    private void restartSurvivor(LocalAgent survivor) {
        long before = replacedBeside(survivor);
        Instant restarted = Instant.now();
        stage.report().note("the survivor's task ends");
        stage.cluster().agent(survivor.spec().id()).kill();
        ServiceTemplate template = ecs.servers().template();
        stage.faults().letPass(template.startPeriod().plus(template.patience().multipliedBy(2)));
        ecs.report("lookups after the survivor's restart", restarted);
        stage.report().figure("replaced tasks after it", replacedBeside(survivor) - before, 0);
    }

    private void recoverByHand(LocalAgent survivor) {
        stage.await().log(survivor, "consul-launcher recovery apply ");
        stage.cluster()
                .ask(survivor, "recovery", "apply", LossDrill.planOf(survivor), "--yes")
                .exits(0);
        stage.await().voters(survivor, 3);
        ecs.servers().awaitHealthy();
        ecs.failService(ecs.applications().getFirst());
        stage.lost();
    }

    private void deployment() {
        Instant began = Instant.now();
        stage.writes().measure();
        ecs.applications().getFirst().fail();
        ecs.servers().deploy();

        Duration gap = stage.writes().longestGap();
        if (stage.servers().getFirst().canTransferLeadership()) {
            stage.report().figure("longest time without a write", gap, LONGEST_GAP);
        } else {
            stage.report().figure("longest time without a write", gap);
        }
        Tally lookups = ecs.report("lookups", began);
        stage.report().figure("failed DNS lookups", lookups.by(Route.DNS).count(Outcome.FAILED), 0);
        ecs.lookups().awaitRight();
        Stage.require(stage.lost() == 0, "no acknowledged write is lost");
    }

    /// The new tasks have a certificate of another authority, and trust only that one.
    private void badDeployment() {
        List<LocalAgent> old = stage.servers();
        Instant began = Instant.now();
        ClusterSecrets.certificates(stage.cluster()).forEach(stage.starter()::set);
        ecs.servers().beginDeployment();

        stage.until(
                "ECS to replace the new task", () -> !ecs.servers().replaced().isEmpty());
        stage.report()
                .figure(
                        "servers stopped",
                        old.stream()
                                .filter(server -> !server.process().isAlive())
                                .count(),
                        1);
        Stage.require(stage.writes().goOn(Eventually.PATIENCE), "writes go on");
        ecs.report("lookups", began);
    }

    /// The new servers wait for a person, and ECS leaves them alone. A client starts meanwhile.
    private void restored() {
        stage.endWrites();
        stage.cluster().ask(stage.servers().getFirst(), "snapshot", "save").exits(0);
        List<LocalAgent> old = stage.servers();
        old.forEach(server -> ecs.servers().lose(server.spec()));
        stage.starter().set("CONSUL_SNAPSHOT_RESTORE", "advise");
        old.forEach(_ -> ecs.servers().adopt(stage.instances().launch()));
        stage.await().blockedRestore(stage.servers(), "");
        LocalAgent early = ecs.clients().adopt(stage.instances().launchClient());
        stage.until("Consul on " + early, () -> !early.processes("consul").isEmpty());
        ecs.servers().awaitHealthy();

        stage.restoreByHand();
        Instant restored = Instant.now();
        awaitWorkingClients(early);
        stage.report().figure("all clients work after the restore", restored, Instant.now());
        Stage.require(ecs.servers().replaced().isEmpty(), "ECS replaces no server for the restore");
        ecs.failService(ecs.applications().getFirst());

        ecs.servers().deploy();
        Instant deployed = Instant.now();
        awaitWorkingClients(early);
        stage.report().figure("all clients work after the next deployment", deployed, Instant.now());
        ecs.failService(ecs.applications().getLast());
        stage.report().figure("clients replaced", ecs.clients().replaced().size());
    }

    private void awaitWorkingClients(LocalAgent early) {
        List<LocalAgent> clients = new ArrayList<>(List.of(early));
        ecs.applications().forEach(application -> clients.add(application.client()));
        for (LocalAgent client : clients) {
            stage.until(
                    "a read through " + client,
                    () -> client.get("/v1/catalog/nodes?consistent").isPresent());
        }
    }
}
