package consul.launcher.drill.fault;

import static consul.launcher.testkit.Unchecked.list;
import static consul.launcher.testkit.Unchecked.read;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Faults during a quorum recovery. One of two servers is terminated: that is the smallest loss of a quorum, and its
/// survivor has every acknowledged write.
public final class RecoveryFaults implements FaultWalk.Outage {

    /// The values of `/v1/agent/self` that can't change without a leader or a plan.
    private static final Pattern RAFT_STATE =
            Pattern.compile("\"(last_log_index|last_log_term|latest_configuration)\":\"[^\"]*\"");

    private final Stage stage;
    private List<String> oldState = List.of();

    public RecoveryFaults(Stage stage) {
        this.stage = stage;
    }

    public void play(ProcessFault fault, List<FaultStep> steps) {
        FaultWalk walk = new FaultWalk(stage, Breakpoints.install(stage), fault);
        stage.form(2);
        stage.await().voters(survivor(), 2);
        Downtime.measure(stage, () -> walk.play(this, steps));

        stage.until("the journal to be closed", () -> Files.notExists(stage.launcherFile(survivor(), "journal")));
        String audit = read(stage.launcherFile(survivor(), "audit.log"));
        Stage.require(audit.contains("is verified") || audit.contains("; verified"), "the recovery is verified");
        requireFinishedBackup();
    }

    @Override
    public void begin() {
        stage.faults().lose(stage.servers().getLast(), "terminate");
        stage.endWrites();
        stage.await().noLeader(survivor());
        oldState = raftState(survivor());
        Stage.require(oldState.size() == 3, "Consul tells its raft state: " + oldState);
    }

    @Override
    public void requireOldState(LocalAgent server) {
        List<String> state = raftState(server);
        Stage.require(state.equals(oldState), "the raft state " + state + " is still " + oldState);
        for (String file : List.of("launcher/journal", "launcher/peers.json", "raft/peers.json.launcher")) {
            Stage.require(Files.notExists(server.data().resolve(file)), "no " + file + " is left");
        }
        stage.report().note("Consul runs with the old state");
    }

    @Override
    public void awaitNewState(LocalAgent server) {
        stage.await().leader(server);
        server.awaitPeers(1);
        Stage.require(stage.lost() == 0, "no write is lost");
    }

    private void requireFinishedBackup() {
        List<String> copies = list(survivor().data()).stream()
                .map(Path::getFileName)
                .map(Path::toString)
                .filter(name -> name.startsWith("raft-before-"))
                .toList();
        boolean isFinished = copies.size() == 1 && !copies.getFirst().endsWith(".part");
        Stage.require(isFinished, "there is one finished copy of the raft directory: " + copies);
    }

    private LocalAgent survivor() {
        return stage.servers().getFirst();
    }

    private static List<String> raftState(LocalAgent server) {
        String self = LocalCluster.value(() -> "an answer of " + server, () -> server.get("/v1/agent/self"));
        return RAFT_STATE.matcher(self).results().map(MatchResult::group).toList();
    }
}
