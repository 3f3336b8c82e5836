package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Recorder.Call;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What Consul gets of the signals that are sent to the launcher: rules 25, 26 and 28.
final class SignalsProcessIT extends WithScenario {

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "-TERM", "INT", "-INT"})
    @DisplayName("rule 25: a supervised Consul gets each signal exactly once, and after a stop nothing but QUIT")
    void passesEachSignalOnOnce(String stop) {
        // Then a USR2 is a QUIT, which Consul gets whatever else is going on: two of them, one after the other, show
        // that the launcher has dealt with everything that was sent before.
        scenario.with("CONSUL_LAUNCHER_INIT", "shell");

        try (SignalledAgent agent = new SignalledAgent(scenario)) {
            agent.passesOn("HUP HUP -HUP USR1 -USR1 USR2>QUIT -USR2>QUIT " + stop)
                    .drops("TERM INT HUP USR1 -TERM -INT -INT -HUP -USR1")
                    .passesOn("USR2>QUIT USR2>QUIT")
                    .ends();
        }
    }

    @Test
    @DisplayName("rule 25: a Consul in the launcher's place gets each signal as often as it is sent")
    void isConsul() {
        scenario.with("CONSUL_LAUNCHER_MODE", "exec");

        try (SignalledAgent agent = new SignalledAgent(scenario)) {
            agent.passesOn("HUP -HUP USR1 -USR1 USR2 -USR2 QUIT -QUIT TERM TERM -TERM INT -INT")
                    .ends();
        }
    }

    /// Go's runtime would drop them, a recorder would note a USR2. A JVM can't catch QUIT, and no init is here
    /// to send it as USR2.
    @Test
    @DisplayName("rule 28: signals that Consul ignores, and without an init QUIT, end neither Consul nor its launcher")
    void ignoresWhatConsulIgnores() {
        scenario.with("CONSUL_LAUNCHER_INIT", "none");

        try (SignalledAgent agent = new SignalledAgent(scenario)) {
            agent.drops("USR2 ALRM VTALRM IO PWR PROF XCPU QUIT -USR2 -ALRM -VTALRM -IO -PWR -PROF -XCPU -QUIT")
                    .passesOn("HUP TERM")
                    .ends();
        }
    }

    /// Faster than a process can be started, to the whole group, as dumb-init sends them: any process of the
    /// launcher's own that stood in the group would die. A kernel keeps one signal of a kind at most, so fewer may
    /// arrive.
    @Test
    @DisplayName("rule 25: many reloads at once and then a stop arrive, and no process of the launcher's dies of them")
    void passesABurstOn() {
        scenario.programs().waitsForSignals("consul");

        try (Running launcher = scenario.start("agent", "-dev")) {
            Call consul = scenario.programs().awaitReady("consul", launcher);
            String burst = "i=0; while [ $i -lt 60 ]; do kill -HUP -$1; sleep 0.002; i=$((i + 1)); done";
            Command.of("sh", "-c", burst, "sh", launcher.pid()).run();
            consul.awaitSignals(1);
            launcher.signalGroup("USR1");
            awaitSignal("USR1", consul);
            launcher.signalGroup("HUP");
            launcher.signalGroup("TERM");
            awaitSignal("TERM", consul);
            consul.end(3);

            Running.Finished finished = launcher.await().exits(3);
            assertFalse(finished.stderr().contains("[ERROR]"), finished::toString);
            assertFalse(finished.stderr().contains("WARNING"), finished::toString);
        }
    }

    private static void awaitSignal(String signal, Call consul) {
        Eventually.until(signal, () -> consul.signals().contains(signal));
    }

    /// Ctrl-Z. Consul's group is no terminal's, so it isn't stopped by a TSTP of its own.
    @Test
    @DisplayName("rule 25: a TSTP stops Consul with its launcher, and a CONT continues both")
    void stopsAndContinuesBoth() {
        try (SignalledAgent agent = new SignalledAgent(scenario)) {
            agent.drops("TSTP");
            Eventually.until(
                    "both to be stopped",
                    () -> isStopped(agent.launcher().pid())
                            && isStopped(agent.consul().pid()));
            agent.drops("CONT").passesOn("TERM").ends();
        }
    }

    private static boolean isStopped(long pid) throws IOException {
        return Files.readString(Path.of("/proc", Long.toString(pid), "stat")).contains(") T ");
    }

    @ParameterizedTest
    @CsvSource({"TERM, 143", "INT, 130"})
    @DisplayName("rule 25: a stop that Consul doesn't catch ends both, with 128+n")
    void endsWithTheSignalsCode(String signal, int exitCode) {
        scenario.programs().does("consul", ": >\"$record/ready\"; exec sleep 60\n");

        try (Running launcher = scenario.start("agent", "-dev")) {
            Call consul = scenario.programs().awaitReady("consul", launcher);
            launcher.signal(signal);

            Running.Finished finished = launcher.await().exits(exitCode);
            assertFalse(finished.stderr().contains("[ERROR]"), finished::toString);
            assertTrue(ProcessHandle.of(consul.pid()).isEmpty());
        }
    }

    @Test
    @DisplayName("rule 26: a stop of a server is a signal to Consul and nothing else: the launcher calls no leave")
    void doesNotLeaveByItself() {
        try (SignalledAgent agent = new SignalledAgent(
                scenario, "agent", "-server", "-bootstrap-expect=1", "-node=n1", "-advertise=10.1.2.3")) {
            agent.passesOn("TERM").ends();

            assertEquals(1, scenario.programs().calls("consul").size());
        }
    }

    /// The process that is to become Consul waits in its first program, which is `setsid`.
    @Test
    @DisplayName("rule 25: a stop between the start of Consul's process and Consul is a stop, and Consul never runs")
    void stopsBeforeConsulIsThere() {
        scenario.withoutProgram("setsid").programs().install("setsid");
        scenario.programs().does("setsid", """
                case "$*" in *consul-guard*) exec "$@" ;; esac
                : >"$record/ready"
                exec sleep 600
                """);

        try (Running launcher = scenario.start("agent", "-dev")) {
            scenario.programs().awaitReady("setsid", launcher);
            launcher.signal("TERM");

            assertEquals(143, launcher.await().exitCode());
            assertEquals(0, scenario.programs().calls("consul").size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"supervise", "exec"})
    @NeedsRoot
    @DisplayName("rule 25: a stop while the start is prepared ends it at once, and Consul never runs")
    void stopsWhileItPrepares(String mode) {
        scenario.with("CONSUL_LAUNCHER_MODE", mode).with("CONSUL_ALLOW_PRIVILEGED_PORTS", "");
        // Until the test is over.
        scenario.programs()
                .does("setcap", ": >\"$record/ready\"; while [ -d \"$record\" ]; do sleep 0.1; done </dev/null\n");

        try (Running launcher = scenario.start("agent", "-dev")) {
            scenario.programs().awaitReady("setcap", launcher);
            launcher.signalGroup("TERM");

            assertEquals(143, launcher.await().exitCode());
            assertEquals(0, scenario.programs().calls("consul").size());
        }
    }

    /// `drop: [ALL]`, `add: [CHOWN, SETUID, SETGID]`.
    @Test
    @NeedsRoot
    @DisplayName(
            "rule 25: without the capability KILL the start warns, and a stop ends the container, not said to be done")
    void saysThatItCantSignalConsul() {
        scenario.asInit("none").startedBy("setpriv", "--bounding-set=-kill", "--inh-caps=-kill");

        try (SignalledAgent agent = new SignalledAgent(scenario)) {
            Running container = agent.drops("TERM").launcher();
            Running.Finished finished = container.await().exits(137);

            String said = finished.stderr();
            assertTrue(said.contains("the capability KILL is missing"), said);
            assertTrue(said.contains("can't send signal TERM to process"), said);
            assertTrue(said.contains("Consul can't be stopped"), said);
            assertFalse(said.contains(": killed"), said);
        }
    }
}
