package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.contract.Scenario.Outcome;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The launcher as process 1, as a container has it, with each init that an image may have: rules 24, 25 and 28.
@NeedsRoot
final class InitProcessIT extends WithScenario {

    /// @param outer what stands around the launcher, which then isn't process 1
    /// @param inner the init that the launcher finds
    /// @param signals those that reach Consul, as [SignalledAgent] has them
    /// @param ignored those that Consul ignores, sent first
    @ParameterizedTest
    @CsvSource({
        "'', dumb-init, supervise, HUP HUP USR1 QUIT TERM QUIT, USR2 ALRM PWR",
        "'', dumb-init, supervise, INT QUIT, USR2",
        "'', dumb-init, exec, HUP QUIT TERM,",
        "'', tini, supervise, HUP HUP USR1 TERM, USR2 VTALRM IO",
        "'', tini, supervise, HUP INT,",
        "'', tini, exec, HUP QUIT TERM,",
        "'', none, supervise, HUP HUP USR1 QUIT TERM QUIT, USR2 ALRM",
        "'', none, supervise, INT>TERM QUIT,",
        "'', none, exec, HUP TERM,",
        "dumb-init, none, supervise, HUP TERM,",
        "dumb-init, dumb-init, supervise, HUP TERM,",
        "dumb-init, none, exec, HUP TERM,",
        "dumb-init --single-child, none, supervise, HUP TERM,",
        "dumb-init --single-child, dumb-init, supervise, HUP TERM,",
        "tini --, none, supervise, USR1 TERM,",
        "tini --, dumb-init, supervise, HUP TERM,",
        "tini --, none, exec, HUP TERM,",
        "tini -g --, none, supervise, HUP TERM,",
        "tini -g --, dumb-init, supervise, HUP TERM,",
        "tini -g --, none, exec, HUP TERM,",
    })
    @DisplayName(
            "rules 25 and 28: a signal to the container reaches Consul exactly once, one that it ignores ends nothing")
    void passesSignalsOn(String outer, String inner, String mode, String signals, @Nullable String ignored) {
        scenario.behind(outer).asInit(inner).with("CONSUL_LAUNCHER_MODE", mode);

        try (SignalledAgent agent = new SignalledAgent(scenario)) {
            if (ignored != null) {
                agent.drops(ignored);
            }
            agent.passesOn(signals).ends();
        }
    }

    @Test
    @DisplayName("rule 25: without setsid Consul is in the launcher's group, and still gets a stop once")
    void needsNoSetsid() {
        scenario.asInit("dumb-init").withoutProgram("setsid");

        try (SignalledAgent agent = new SignalledAgent(scenario)) {
            agent.passesOn("HUP TERM").ends();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "dumb-init, supervise",
        "dumb-init, exec",
        "tini, supervise",
        "tini, exec",
        "none, supervise",
        "none, exec"
    })
    @DisplayName("rule 24: Consul gets the container's stdin, its orphans are reaped, and the exit code is its own")
    void handsStdinOverAndReapsOrphans(String init, String mode) throws IOException {
        Path input = Files.writeString(scenario.home().resolve("input"), "eins\nzwei");
        // In exec mode without an init no process reaps zombies.
        scenario.programs().does("consul", init.equals("none") && mode.equals("exec") ? "cat; exit 42\n" : """
                cat
                (sleep 0.1 & echo $! >"$record/orphan")
                orphan=$(cat "$record/orphan")
                i=0
                while [ $i -lt 300 ]; do
                    [ -e "/proc/$orphan" ] || exit 42
                    sleep 0.1
                    i=$((i + 1))
                done
                exit 9
                """);

        Outcome outcome = scenario.asInit(init)
                .with("CONSUL_LAUNCHER_MODE", mode)
                .prepared("exec <" + input)
                .run("agent", "-dev")
                .exits(42);

        assertEquals("eins\nzwei", outcome.stdout(), outcome::toString);
        assertEquals(1, outcome.calls("consul").size());
    }

    @ParameterizedTest
    @CsvSource({
        "dumb-init, supervise, KILL, 137",
        "dumb-init, exec, TERM, 143",
        "tini, exec, ABRT, 134",
        "none, supervise, KILL, 137",
    })
    @DisplayName("rule 24: the container ends with 128+n when a signal ended Consul, and needs no stdin")
    void tellsTheSignalThatEndedConsul(String init, String mode, String signal, int exitCode) {
        scenario.programs().does("consul", "cat; ulimit -c 0; kill -s " + signal + " $$\n");

        Outcome outcome = scenario.asInit(init)
                .with("CONSUL_LAUNCHER_MODE", mode)
                .startedBy("sh", "-c", "exec \"$@\" <&-", "sh")
                .run("agent", "-dev")
                .exits(exitCode);

        assertEquals("", outcome.stdout());
    }

    /// The starter comes through a pipe, up to the line that decides what to do; when what fills the pipe behind
    /// that has been taken, its lines have run.
    @Test
    @DisplayName("rule 25: a stop before the starter has an init or a JVM ends the start of a container without init")
    void stopsBeforeTheStarterStartsAnything() throws IOException {
        List<String> starter = Files.readAllLines(Scenario.starter());
        int decides = starter.indexOf("case ${1-} in");
        Path pipe = scenario.home().resolve("starter");
        Command.of("mkfifo", pipe).run();
        scenario.asInit("none").startedBy("sh").prepared("launcher=" + pipe);

        try (Running container = scenario.start("run", "agent", "-dev")) {
            try (OutputStream lines = Files.newOutputStream(pipe)) {
                lines.write(String.join("\n", starter.subList(0, decides)).getBytes(StandardCharsets.UTF_8));
                lines.write(("\n" + "#\n".repeat(100_000)).getBytes(StandardCharsets.UTF_8));
                Scenario.signalInit(container, "TERM");
                // A shell obeys between two commands.
                lines.write(String.join("\n", starter.subList(decides, starter.size()))
                        .getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // It has obeyed before it read on.
            }

            assertEquals(143, container.await().exitCode());
            assertEquals(0, scenario.programs().calls("consul").size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"dumb-init", "tini", "none"})
    @DisplayName("rule 24: as process 1 the launcher becomes the command that waited, and can be stopped before")
    void stopsWhileItWaits(String init) throws IOException {
        try (ServerSocket agent = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"))) {
            scenario.asInit(init).with("CONSUL_HTTP_ADDR", "127.0.0.1:" + agent.getLocalPort());
            try (Running container = scenario.startLauncher("wait", "--timeout", "100s", "--", "consul", "members");
                    Socket asking = agent.accept()) {
                Scenario.signalInit(container, "TERM");
                if (init.equals("none")) {
                    // As process 1 the starter obeys once its JVM ends, which it does when the agent is ready.
                    answer(asking, "HTTP/1.1 200 OK\r\nContent-Length: 15\r\n\r\n\"10.0.0.1:8300\"");
                    try (Socket readFromLeader = agent.accept()) {
                        answer(readFromLeader, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n[]");
                    }
                }

                assertEquals(143, container.await().exitCode());
                assertEquals(List.of(), scenario.programs().calls());
            }
        }
    }

    /// @param init `-` where the launcher isn't process 1
    @ParameterizedTest
    @CsvSource({
        "-, supervise, TERM, 143",
        "-, exec, TERM, 143",
        "dumb-init, supervise, INT, 130",
        "dumb-init, exec, TERM, 143",
        "tini, exec, INT, 130",
        "none, supervise, INT, 143",
        "none, exec, TERM, 143",
    })
    @DisplayName("rule 25: a stop while the metadata service hangs ends the start at once, and Consul never runs")
    void stopsWhileItStarts(String init, String mode, String signal, int exitCode) throws IOException {
        // Some shells put an INT off until their JVM ends, here after three attempts.
        String timeout = init.equals("tini") ? "1" : "60";
        try (ServerSocket deaf = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"))) {
            scenario.with("CONSUL_LAUNCHER_MODE", mode)
                    .with("CONSUL_METADATA", "ec2")
                    .with("AWS_METADATA_SERVICE_TIMEOUT", timeout)
                    .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:" + deaf.getLocalPort());
            if (!init.equals("-")) {
                scenario.asInit(init);
            }
            try (Running launcher = scenario.start("agent");
                    Socket asking = deaf.accept()) {
                if (scenario.isInit()) {
                    Scenario.signalInit(launcher, signal);
                } else {
                    launcher.signal(signal);
                }
                if (mode.equals("exec") && (init.equals("none") || init.equals("-"))) {
                    // The starter ends once its JVM does, here by an answer with which it can't start anything.
                    answer(asking, "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n");
                }

                assertEquals(exitCode, launcher.await().exitCode());
                assertEquals(0, scenario.programs().calls("consul").size());
            }
        }
    }

    private static void answer(Socket asking, String answer) throws IOException {
        asking.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
    }
}
