package consul.launcher.drill.scenario;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.util.List;

/// Plays a deployment under writes: each server in turn is stopped by TERM and started again with its data.
public record RollingRestart(Stage stage) {

    private static final String GAP = "longest time without a write";

    /// The limit where Consul can hand leadership over. Older versions hold an election, and have no limit.
    private static final Duration LONGEST_GAP = Duration.ofSeconds(1);

    /// The first deployment stops servers of the official script, the second those of the launcher.
    public void play() {
        stage.formByScript();
        stage.starter().useLauncher();
        stage.report().figure(GAP + ", with the script", restartAll());
        Duration gap = restartAll();
        if (stage.servers().getFirst().canTransferLeadership()) {
            stage.report().figure(GAP, gap, LONGEST_GAP);
        } else {
            stage.report().figure(GAP, gap);
        }
        Stage.require(stage.lost() == 0, "no acknowledged write is lost");
    }

    /// Asks only Consul, so it works whatever entrypoint the servers have.
    ///
    /// @return the longest time without a write
    Duration restartAll() {
        List<LocalAgent> servers = stage.servers();
        servers.forEach(stage.await()::caughtUp);
        stage.writes().measure();
        servers.forEach(this::restart);
        return stage.writes().longestGap();
    }

    private void restart(LocalAgent server) {
        stage.writes().exclude(server.spec());
        stage.report()
                .note("stopping " + server + ", the leader is "
                        + server.leader().orElse("unknown"));
        server.stop();
        LocalAgent again = stage.instances().restart(server);
        stage.await().caughtUp(again);
        stage.writes().include(server.spec());
    }
}
