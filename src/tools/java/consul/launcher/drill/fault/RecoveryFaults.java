package consul.launcher.drill.fault;

import static consul.launcher.testkit.Unchecked.list;
import static consul.launcher.testkit.Unchecked.read;

import consul.launcher.drill.fault.Breakpoints.Held;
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
public final class RecoveryFaults {

    /// The values of `/v1/agent/self` that can't change without a leader or a plan.
    private static final Pattern RAFT_STATE =
            Pattern.compile("\"(last_log_index|last_log_term|latest_configuration)\":\"[^\"]*\"");

    private final Stage stage;
    private List<String> oldState = List.of();

    public RecoveryFaults(Stage stage) {
        this.stage = stage;
    }

    public void play(ProcessFault fault, List<FaultStep> steps) {
        Breakpoints breakpoints = Breakpoints.install(stage);
        stage.form(2);
        stage.await().voters(survivor(), 2);
        Downtime.measure(stage, () -> walk(breakpoints, fault, steps));

        stage.until("the journal to be closed", () -> Files.notExists(stage.launcherFile(survivor(), "journal")));
        String audit = read(stage.launcherFile(survivor(), "audit.log"));
        Stage.require(audit.contains("is verified") || audit.contains("; verified"), "the recovery is verified");
        requireFinishedBackup();
    }

    /// Strikes at successive steps within one outage: each operator gets one step further than the last.
    private void walk(Breakpoints breakpoints, ProcessFault fault, List<FaultStep> steps) {
        breakpoints.arm(survivor(), steps.getFirst());
        loseQuorum();
        for (int i = 0; i < steps.size(); i++) {
            Held held = breakpoints.await(survivor(), steps.get(i));
            // Before the fault, so that the next operator can't slip through.
            if (i + 1 < steps.size()) {
                breakpoints.arm(survivor(), steps.get(i + 1));
            }
            strike(fault, steps.get(i), held);
        }
        awaitNewState(survivor());
        stage.until("the survivor to be ready", survivor()::isReady);
        stage.report().note("the survivor is ready");
    }

    private void strike(ProcessFault fault, FaultStep step, Held held) {
        boolean isApplied = step.compareTo(FaultStep.VERIFICATION) >= 0;
        // A Consul that was just started may not have taken its plan in, and then either state would be right.
        if (isApplied) {
            stage.until("Consul to run", held.server()::answers);
        }
        stage.report().note(step.label() + ": " + fault.label());
        fault.strike(stage, held);

        LocalAgent server = survivor();
        stage.until("Consul to run after the fault at '" + step.label() + "'", server::answers);
        Stage.require(Files.notExists(server.data().resolve("raft/peers.json")), "no peers.json is left");
        if (isApplied) {
            awaitNewState(server);
            stage.report().note("Consul runs with the new state");
        } else {
            requireOldState(server);
        }
    }

    private void loseQuorum() {
        stage.faults().lose(stage.servers().getLast(), "terminate");
        stage.endWrites();
        stage.await().noLeader(survivor());
        oldState = raftState(survivor());
        Stage.require(oldState.size() == 3, "Consul tells its raft state: " + oldState);
    }

    private void requireOldState(LocalAgent server) {
        List<String> state = raftState(server);
        Stage.require(state.equals(oldState), "the raft state " + state + " is still " + oldState);
        for (String file : List.of("launcher/journal", "launcher/peers.json", "raft/peers.json.launcher")) {
            Stage.require(Files.notExists(server.data().resolve(file)), "no " + file + " is left");
        }
        stage.report().note("Consul runs with the old state");
    }

    private void awaitNewState(LocalAgent server) {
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
