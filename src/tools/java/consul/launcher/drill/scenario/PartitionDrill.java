package consul.launcher.drill.scenario;

import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.InstanceNetwork.Cut;
import consul.launcher.testkit.InstanceNetwork.Traffic;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Cuts of the network between servers.
public record PartitionDrill(Stage stage) {

    /// Consul takes a server that it can't reach for one without peers after 63 s of pauses and six timeouts of 10 s.
    private static final Duration BOOTSTRAP_TIME = Duration.ofSeconds(150);

    /// Autopilot looks for failed servers every 10 s.
    private static final Duration AUTOPILOT_TIME = Duration.ofSeconds(25);

    /// TCP repeats a lost segment after longer and longer pauses, and raft gives a connection up after 10 s.
    private static final Duration RECONNECTION = Duration.ofSeconds(15);

    public void play(Scenario scenario) {
        stage.form(3);
        switch (scenario) {
            case PARTITION -> partition();
            case GOSSIP_ONLY -> gossipOnly();
            case CUT_THEN_LOSS -> cutThenLoss();
            default -> throw new IllegalStateException(scenario.label());
        }
    }

    private void partition() {
        LocalAgent survivor = stage.servers().getFirst();
        List<Cut> cuts = stage.servers().subList(1, 3).stream()
                .map(stage.faults()::cutOff)
                .toList();
        stage.await().log(survivor, "a voter's instance is running: this looks like a partition");
        cuts.forEach(Cut::heal);
        stage.await().leader(survivor);
        new LossDrill(stage).requireUntouched();
    }

    private void gossipOnly() {
        LocalAgent survivor = stage.servers().getFirst();
        stage.endWrites();
        stage.await().sameData();
        stage.servers().subList(1, 3).forEach(server -> stage.faults().lose(server, "terminate"));
        Cut cut = stage.faults().cutOff(survivor, Traffic.RPC, Traffic.API);
        List<LocalAgent> replacements =
                List.of(stage.instances().launch(), stage.instances().launch());
        replacements.forEach(server -> server.awaitStatus(survivor.spec().id(), "alive"));

        stage.requireNoLeader(replacements, BOOTSTRAP_TIME);

        cut.heal();
        Instant healed = Instant.now();
        stage.await().voters(survivor, 3);
        stage.report().figure("all voters after the cut", healed, Instant.now());
        stage.await().sameData();
        Stage.require(stage.lost() == 0, "no write is lost");
    }

    private void cutThenLoss() {
        LocalAgent away = stage.instances().follower();
        Cut cut = stage.faults().cutOff(away);
        List<LocalAgent> others =
                stage.servers().stream().filter(server -> server != away).toList();
        others.forEach(server -> stage.until(
                "gossip to miss " + away,
                () -> !server.living().contains(away.spec().id())));
        stage.faults().letPass(AUTOPILOT_TIME);
        stage.report()
                .figure("voters during the cut", others.getFirst().voters().size());
        stage.faults().lose(others.getLast(), "terminate");
        stage.await().noLeader(others.getFirst());

        cut.heal();
        Instant healed = Instant.now();
        Stage.require(stage.writes().goOn(Eventually.PATIENCE), "the two servers elect a leader");
        stage.report().figure("first write after the cut", Duration.between(healed, Instant.now()), RECONNECTION);

        stage.instances().launch();
        stage.await().voters(away, 3);
        new LossDrill(stage).requireUntouched();
    }
}
