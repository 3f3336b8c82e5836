package consul.launcher.drill.scenario;

import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/// Losses in which a disk is full, instances hang, or the survivor is away or about to end.
public record UntidyDrill(Stage stage) {

    private static final String TOO_LARGE = "more acknowledged writes may be lost than is allowed";
    private static final Pattern BOUND = Pattern.compile("loss: at most (\\d+) s");

    /// Longer than the 63 s after which Consul takes a server that refuses connections for one without peers.
    private static final Duration ABSENCE = Duration.ofSeconds(80);

    /// Longer than the 2 minutes for which a bootstrap waits for an instance that is no server.
    private static final Duration LONG_ABSENCE = Duration.ofSeconds(140);

    /// The termination hook's 120 s, and EC2's time to say `terminated`.
    private static final int HELD_SECONDS = 180;

    public void play(Scenario scenario) {
        stage.form(3);
        switch (scenario) {
            case LATE -> late();
            case FULL_DISK -> fullDisk();
            case HUNG -> hung();
            case SURVIVOR_AWAY -> survivorAway();
            case EMPTY_CLUSTER -> emptyCluster();
            case LAST_COPY -> lastCopy();
            default -> throw new IllegalStateException(scenario.label());
        }
    }

    private void late() {
        LocalAgent survivor = stage.servers().getFirst();
        new LossDrill(stage).loseOthers(survivor);
        stage.await().log(survivor, TOO_LARGE);
        acceptLoss(survivor);
    }

    private void fullDisk() {
        LocalAgent survivor = stage.instances().follower();
        stage.faults().fillDisk(survivor, true);
        Instant full = Instant.now();
        stage.faults().letPass(Duration.ofSeconds(40));
        String answer = stage.cluster().ask(survivor, "ready").stdout();
        stage.report().figure("ready with a full disk", answer.contains("behind") ? 0 : 1, 0);

        stage.endWrites();
        Duration unstored = Duration.between(full, Instant.now());
        new LossDrill(stage).loseOthers(survivor);
        stage.faults().fillDisk(survivor, false);
        Duration bound = Duration.ofSeconds(statedLoss(survivor));
        stage.report().figure("writes that it didn't store", unstored);
        stage.report().figure("stated loss", bound);
        Stage.require(bound.compareTo(unstored) >= 0, "the stated loss is true");
        acceptLoss(survivor);
    }

    private static int statedLoss(LocalAgent survivor) {
        return LocalCluster.value(
                () -> "a plan on " + survivor,
                () -> BOUND.matcher(survivor.log())
                        .results()
                        .map(found -> Integer.parseInt(found.group(1)))
                        .findFirst());
    }

    private void acceptLoss(LocalAgent survivor) {
        stage.await().log(survivor, "consul-launcher recovery apply ");
        stage.cluster().ask(survivor, "recovery", "apply", "--yes").exits(1);
        Stage.require(stage.applied() == 0, "neither auto nor --yes alone applies the plan");
        String loss = "--accept-loss=" + statedLoss(survivor) + "s";
        stage.cluster().ask(survivor, "recovery", "apply", "--yes", loss).exits(0);
        stage.await().voters(survivor, 3);
        stage.lost();
    }

    /// With the limit that the templates set for `auto`.
    private void hung() {
        LocalAgent survivor = stage.servers().getFirst();
        List<LocalAgent> others = stage.servers().subList(1, 3);
        others.forEach(agent -> stage.faults().terminateSlowly(agent, HELD_SECONDS));
        others.forEach(_ -> stage.instances().launch());
        stage.faults().letPass(Duration.ofSeconds(HELD_SECONDS));
        stage.report().figure("stated loss", Duration.ofSeconds(statedLoss(survivor)));
        requireRecovery(survivor);
    }

    private void survivorAway() {
        LocalAgent survivor = stage.servers().getFirst();
        stage.servers().subList(1, 3).forEach(agent -> stage.faults().lose(agent, "terminate"));
        stage.await().log(survivor, "EC2 says that");
        LocalAgent first = stage.instances().launch();
        first.awaitStatus(survivor.spec().id(), "alive");

        survivor.kill();
        LocalAgent second = stage.instances().launch();
        stage.requireNoLeader(List.of(first, second), ABSENCE);
        requireRecovery(stage.instances().restart(survivor));
    }

    /// Enough servers for a new cluster are launched while the survivor's instance is stopped.
    private void emptyCluster() {
        stage.endWrites();
        LocalAgent survivor = stage.servers().getFirst();
        stage.faults().letPass(Duration.ofSeconds(35));
        stage.servers().subList(1, 3).forEach(agent -> stage.faults().lose(agent, "terminate"));
        stage.await().log(survivor, "EC2 says that");
        Path kept = survivor.data().resolve("before-outage/state.snap");
        stage.until("its snapshot", () -> Files.exists(kept));
        stage.cluster().consul().command("snapshot", "inspect", kept).run().exits(0);
        stage.faults().lose(survivor, "stop");
        List<LocalAgent> replacements = List.of(
                stage.instances().launch(),
                stage.instances().launch(),
                stage.instances().launch());
        stage.requireNoLeader(replacements, LONG_ABSENCE);
        stage.await().anyLog(survivor.spec().id() + " may hold the data");

        requireRecovery(stage.instances().restart(survivor));
    }

    private void lastCopy() {
        LocalAgent survivor = stage.servers().getFirst();
        stage.servers().subList(1, 3).forEach(agent -> stage.faults().lose(agent, "terminate"));
        stage.faults().announceTermination(survivor);
        LocalAgent heir = stage.instances().launch();
        stage.instances().launch();
        stage.instances().launch();

        stage.until(
                "the survivor's hook to end",
                () -> !stage.cluster().ec2().groupWaitsFor(survivor.spec().id()));
        stage.faults().lose(survivor, "terminate");
        stage.await().voters(heir, 3);
        new LossDrill(stage).requireData();
    }

    private void requireRecovery(LocalAgent survivor) {
        stage.await().voters(survivor, stage.servers().size());
        new LossDrill(stage).requireData();
    }
}
