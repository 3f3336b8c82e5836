package consul.launcher.drill.scenario;

import consul.launcher.drill.stage.Spread;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Measures the time from the start of three new servers, with a tag and with recovery, to their first leader. With
/// `--mixed`, clusters of the two launchers take turns.
public record FirstLeaderDrill(Stage stage) {

    private static final int ROUNDS = 7;
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(3);

    public void play() {
        List<Duration> own = new ArrayList<>();
        List<Duration> other = new ArrayList<>();
        for (int round = 1; round <= ROUNDS; round++) {
            own.add(measure(stage.cluster().launcher(), "own-" + round));
            if (stage.otherLauncher().isPresent()) {
                other.add(measure(stage.otherLauncher().get(), "other-" + round));
            }
        }
        stage.report().figure("first leader", Spread.of(own));
        if (!other.isEmpty()) {
            stage.report().figure("with the other revision", Spread.of(other));
            stage.report()
                    .figure(
                            "later by",
                            Spread.of(own).median().minus(Spread.of(other).median()),
                            LONGEST_DELAY);
        }
    }

    private Duration measure(Path launcher, String name) {
        List<String> addresses = IntStream.rangeClosed(11, 13)
                .mapToObj(stage.instances()::address)
                .toList();
        Path directory = stage.cluster().share(name);
        try (LocalCluster cluster = new LocalCluster(launcher, stage.cluster().consul(), directory, addresses)) {
            List<LocalAgent.Spec> instances = addresses.stream()
                    .map(address -> LocalAgent.Spec.server("i-0dd0000000000000" + addresses.indexOf(address), address))
                    .toList();
            // An autoscaling group launches all instances before ECS starts a task.
            instances.forEach(cluster::launchInstance);

            Instant began = Instant.now();
            instances.forEach(instance -> start(cluster, instance, addresses));
            stage.until("a leader", () -> Stage.knowLeader(cluster.agents()));
            Duration time = Duration.between(began, Instant.now());

            stage.report().note(name + ": a leader after " + time.toMillis() + " ms");
            cluster.agents().forEach(LocalAgent::kill);
            return time;
        }
    }

    private void start(LocalCluster cluster, LocalAgent.Spec instance, List<String> addresses) {
        Map<String, String> variables = cluster.variables(stage.starter().performance(), addresses);
        variables.put("CONSUL_HTTP_ADDR", instance.address() + ":8500");
        variables.put("CONSUL_QUORUM_RECOVERY", "auto");
        cluster.start(instance, variables);
    }
}
