package consul.launcher.drill.scenario;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;

/// Plays the change of a running cluster's image under writes, and watches the cluster afterwards.
public record Move(Stage stage) {

    /// Covers gossip's detection of a failed name, autopilot's clean-up, and the leader's reconciliation each minute.
    private static final Duration WATCH = Duration.ofMinutes(2);

    /// What raft logs on a leader that takes a server out of the configuration.
    private static final String REMOVAL = "command=RemoveServer";

    /// What autopilot logs before it removes a server that is down. A restart of some seconds is long enough for that.
    private static final String CLEAN_UP = "Attempting removal of failed server";

    public void toLauncher() {
        stage.formByScript();
        stage.report().figure("longest time without a write, script to script", new RollingRestart(stage).restartAll());
        stage.starter().useLauncher();
        deployAndWatch();
        stage.until("every launcher to be ready", () -> stage.servers().stream().allMatch(LocalAgent::isReady));
    }

    void toScript() {
        stage.starter().useScript(LocalAgent.Spec::id);
        deployAndWatch();
    }

    private void deployAndWatch() {
        Set<String> names = names();
        long removedBefore = linesWith(REMOVAL);
        long cleanedUpBefore = linesWith(CLEAN_UP);
        new RollingRestart(stage).restartAll();
        long removedWhileDown = linesWith(CLEAN_UP) - cleanedUpBefore;
        stage.report().note("all servers have moved; watching them for " + WATCH.toSeconds() + " s");
        Instant end = Instant.now().plus(WATCH);
        stage.until("the end of the watch", () -> Instant.now().isAfter(end));

        long removed = linesWith(REMOVAL) - removedBefore;
        stage.report().figure("longest time without a write", stage.writes().longestGap());
        stage.report().figure("servers removed", removed);
        Stage.require(removed <= removedWhileDown, "no living server is removed from raft");
        Stage.require(names().equals(names), "the servers are still named " + names);
        stage.await().voters(stage.servers().getFirst(), names.size());
        Stage.require(stage.lost() == 0, "no acknowledged write is lost");
    }

    private Set<String> names() {
        return stage.servers().getFirst().members().stream()
                .map(LocalAgent.Member::node)
                .collect(Collectors.toSet());
    }

    /// A server's log goes on across its restarts.
    private long linesWith(String text) {
        return stage.servers().stream()
                .flatMap(server -> server.log().lines())
                .filter(line -> line.contains(text))
                .count();
    }
}
