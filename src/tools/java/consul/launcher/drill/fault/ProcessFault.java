package consul.launcher.drill.fault;

import consul.launcher.drill.fault.Breakpoints.Held;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Running;
import java.util.List;
import java.util.Locale;

/// What happens to an operator that is held at a step, or to its server.
public enum ProcessFault {
    OPERATOR_KILLED,
    /// By SIGSTOP, which also ends its heartbeat.
    OPERATOR_FROZEN,
    /// Its heartbeat goes on.
    THREAD_BLOCKED,
    /// The server is then started again, as its container would be.
    LAUNCHER_KILLED,
    /// That ends the launcher, so the server is started again too.
    CONSUL_KILLED,
    /// Its instance is terminated, and another is launched.
    SERVER_LOST;

    /// Returns when that operator is gone.
    void strike(Stage stage, Held held) {
        ProcessHandle operator = held.operator();
        switch (this) {
            case OPERATOR_KILLED -> operator.destroyForcibly();
            case OPERATOR_FROZEN -> Running.send("STOP", Long.toString(operator.pid()));
            case THREAD_BLOCKED -> {}
            case LAUNCHER_KILLED -> killLauncher(stage, held);
            case CONSUL_KILLED -> killConsul(stage, held.server());
            case SERVER_LOST -> replace(stage, held.server());
        }
        stage.until("the end of the operator", () -> Running.isGone(operator));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /// The rest of the container is killed only after the operator has ended without the drill's help.
    private static void killLauncher(Stage stage, Held held) {
        ProcessHandle launcher = held.operator().parent().orElseThrow();
        List<ProcessHandle> rest = launcher.descendants().toList();
        Running.kill(List.of(launcher));
        Eventually.until("the end of the dead launcher's operator", () -> Running.isGone(held.operator()));
        Running.kill(rest);
        stage.instances().restart(held.server());
    }

    private static void killConsul(Stage stage, LocalAgent server) {
        List<ProcessHandle> consul = server.processes("consul");
        Stage.require(!consul.isEmpty(), "there is a Consul to kill");
        Running.kill(consul);
        Eventually.until(
                "the launcher to end with its Consul", () -> !server.process().isAlive());
        stage.instances().restart(server);
    }

    private static void replace(Stage stage, LocalAgent server) {
        stage.faults().lose(server, "terminate");
        stage.instances().launch();
    }
}
