package consul.launcher.drill.fault;

import consul.launcher.drill.fault.Breakpoints.Held;
import consul.launcher.drill.fault.FaultStep.State;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import java.nio.file.Files;
import java.util.List;

/// Strikes with one fault at successive steps within one outage: each operator gets one step further than the last.
record FaultWalk(Stage stage, Breakpoints breakpoints, ProcessFault fault) {

    /// A loss of servers that the operator is to repair.
    interface Outage {

        void begin();

        /// @throws AssertionError unless the server is wholly as it was before the repair
        void requireOldState(LocalAgent server);

        /// @throws AssertionError unless the server gets the whole result of the repair
        void awaitNewState(LocalAgent server);
    }

    void play(Outage outage, List<FaultStep> steps) {
        breakpoints.arm(steps.getFirst());
        outage.begin();
        for (int i = 0; i < steps.size(); i++) {
            FaultStep step = steps.get(i);
            Held held = breakpoints.await(step);
            // Before the fault, so that the next operator can't slip through.
            if (i + 1 < steps.size()) {
                breakpoints.arm(steps.get(i + 1));
            }
            strike(outage, step, held);
        }
        stage.servers().forEach(outage::awaitNewState);
        stage.until("all servers to be ready", () -> stage.servers().stream().allMatch(LocalAgent::isReady));
        stage.report().note("all servers are ready");
    }

    private void strike(Outage outage, FaultStep step, Held held) {
        // A Consul that was just started may not have taken its plan in, and then either state would be right.
        if (step.state() == State.NEW) {
            stage.until("Consul to run", held.server()::answers);
        }
        stage.report().note(step.label() + ": " + fault.label());
        fault.strike(stage, held);

        LocalAgent server = stage.cluster().agent(held.server().spec().id());
        stage.until("Consul to run after the fault at '" + step.label() + "'", server::answers);
        Stage.require(Files.notExists(server.data().resolve("raft/peers.json")), "no peers.json is left");
        if (step.state() == State.OLD) {
            outage.requireOldState(server);
        } else {
            outage.awaitNewState(server);
            stage.report().note("Consul runs with the new state");
        }
    }
}
