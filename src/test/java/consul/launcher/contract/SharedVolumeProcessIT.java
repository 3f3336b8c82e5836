package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A new task that starts while the old one still runs on the same data and configuration directories.
final class SharedVolumeProcessIT extends WithScenario {

    private static final String WAITING = ": waiting up to ";

    @AutoClose
    private final Scenario next = new Scenario()
            .with("CONSUL_DATA_DIR", scenario.data().toString())
            .with("CONSUL_CONFIG_DIR", scenario.config().toString())
            .with("CONSUL_LOCAL_CONFIG", "{\"log_level\": \"warn\"}");

    static void awaitWaiting(Running task) {
        Eventually.until(() -> "the wait of " + task, () -> {
            String log = task.stderrSoFar();
            return log.contains(WAITING) || log.contains("launcher: starting ") || !task.isAlive();
        });
        assertTrue(task.stderrSoFar().contains(WAITING), task::toString);
    }

    private SignalledAgent oldTask() {
        scenario.with("CONSUL_ACL_AGENT_TOKEN", "old").with("CONSUL_HTTP_ADDR", "127.0.0.1:1");
        return new SignalledAgent(scenario, "agent");
    }

    @ParameterizedTest
    @ValueSource(strings = {"supervise", "exec"})
    void waitsWithoutAChangeAndThenPlansAnew(String mode) throws IOException {
        next.with("CONSUL_LAUNCHER_MODE", mode);
        try (SignalledAgent old = oldTask()) {
            scenario.awaitHealthFile();
            List<String> before = scenario.tree();
            try (Running task = next.start("agent", "-node", "a b")) {
                awaitWaiting(task);
                assertEquals(before, scenario.tree());
                assertEquals(List.of(), next.programs().calls("consul"));

                Files.writeString(scenario.config().resolve("late.json"), "{\"client_addr\": \"127.0.0.1\"}");
                old.ends();

                String log = task.await().exits(0).stderr();
                assertEquals(1, log.lines().filter(it -> it.contains(WAITING)).count(), log);
                List<String> argv = next.programs().calls("consul").getFirst().arguments();
                assertFalse(argv.contains("-client=0.0.0.0"), log);
                assertEquals("a b", argv.getLast());
            }
        }
    }

    @Test
    void asksConsulForItsVersionOnceInAStartAndItsTakeover(@TempDir Path directory) throws IOException {
        Path calls = directory.resolve("calls");
        Path consul = Files.writeString(
                directory.resolve("consul"), "#!/bin/sh\necho $1 >>" + calls + "\necho Consul v1.21.0\n");
        Files.setPosixFilePermissions(consul, PosixFilePermissions.fromString("rwxr-xr-x"));
        next.withProgram("consul", consul).with("CONSUL_DISABLE_PERM_MGMT", "");
        next.with("CONSUL_ACL_POLICY", "deny")
                .with("CONSUL_ACL_AGENT_TOKEN", UUID.randomUUID().toString());
        next.with("CONSUL_STALE_LOOKUPS", "true").with("CONSUL_RECONNECT_TIMEOUT", "15m");
        try (SignalledAgent old = oldTask();
                Running task = next.start("agent")) {
            awaitWaiting(task);
            old.ends();
            task.await().exits(0);
        }

        assertEquals(List.of("version", "agent"), Files.readAllLines(calls));
    }

    @Test
    void takesTheDirectoryBackFromAStandbyWhoseConsulIgnoresItsStopSignal() {
        scenario.with("CONSUL_STANDBY", "true").with("CONSUL_LEAVE", "never").with("CONSUL_STOP_TIMEOUT", "10m");
        try (SignalledAgent _ = oldTask()) {
            next.start("agent").await().exits(0);

            assertEquals(1, next.programs().calls("consul").size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"supervise", "exec"})
    void storesTheChecksAgainAfterAKillDuringTheirHandover(String mode) throws IOException {
        Path checks = Files.createDirectories(scenario.data().resolve("checks"));
        Path copies = Files.createDirectories(scenario.data().resolve("launcher"));
        Files.writeString(copies.resolve("check-0a"), "deleted by Consul");
        Files.writeString(copies.resolve("check-0b"), "replaced");
        Files.writeString(checks.resolve("0b"), "registered anew");
        Path definitions = Files.createDirectories(scenario.config()).resolve("launcher-checks.json");
        Files.writeString(definitions, "{\"checks\": []}");

        next.with("CONSUL_LAUNCHER_MODE", mode).start("agent").await().exits(0);

        assertEquals("deleted by Consul", Files.readString(checks.resolve("0a")));
        assertEquals("registered anew", Files.readString(checks.resolve("0b")));
        assertFalse(Files.exists(copies.resolve("check-0a")));
        assertFalse(Files.exists(copies.resolve("check-0b")));
        assertFalse(Files.exists(definitions));
    }

    @Test
    void waitsAsAStandbyWithoutALimit() {
        next.with("CONSUL_STANDBY", "true").with("CONSUL_LEAVE", "never").with("CONSUL_DATA_DIR_WAIT", "0");
        try (SignalledAgent old = oldTask();
                Running standby = next.start("agent")) {
            Eventually.until(standby::toString, () -> standby.stderrSoFar().contains("this standby waits"));

            old.ends();

            standby.await().exits(0);
            assertEquals(1, next.programs().calls("consul").size());
        }
    }

    @Test
    void refusesAStandbyThatWouldLeaveAtEachHandover() {
        next.with("CONSUL_STANDBY", "true");

        next.refuses(78, "agent").assertOneError("set CONSUL_LEAVE to with-instance or never");
    }

    @ParameterizedTest
    @CsvSource({
        "agent -hcl=leave_on_terminate=true, true",
        "agent, false",
        "consul agent, true",
        "consul agent -hcl=leave_on_terminate=false, false"
    })
    void startsAStandbyWhoseOwnConfigurationLeavesAndNamesItAsNotWorking(String command, boolean leaves) {
        next.with("CONSUL_STANDBY", "true").with("CONSUL_LEAVE", "with-instance");

        String log = next.start(command.split(" ")).await().exits(0).stderr();

        assertEquals(leaves, log.contains("standby not working"), log);
    }

    @Test
    void refusesAStandbyInExecMode() {
        next.with("CONSUL_STANDBY", "true").with("CONSUL_LEAVE", "never").with("CONSUL_LAUNCHER_MODE", "exec");

        next.refuses(78, "agent").assertOneError("unset CONSUL_STANDBY");
    }

    @ParameterizedTest
    @ValueSource(strings = {"supervise", "exec"})
    void givesUpWhenItsTimeIsOver(String mode) {
        next.with("CONSUL_LAUNCHER_MODE", mode).with("CONSUL_DATA_DIR_WAIT", "1s");
        try (SignalledAgent _ = oldTask()) {
            next.refuses(1, "agent").assertTells(WAITING + "1 s").assertOneError("is in use by another launcher");
        }
    }

    @ParameterizedTest
    @CsvSource({"supervise, TERM, 143", "exec, TERM, 143", "exec, INT, 130"})
    void endsAtAStopSignal(String mode, String signal, int exitCode) {
        next.with("CONSUL_LAUNCHER_MODE", mode);
        try (SignalledAgent _ = oldTask();
                Running task = next.start("agent")) {
            awaitWaiting(task);
            List<ProcessHandle> children =
                    ProcessHandle.of(task.pid()).orElseThrow().descendants().toList();

            task.signal(signal);

            task.await().exits(exitCode);
            Eventually.until("the end of " + children, () -> children.stream().noneMatch(ProcessHandle::isAlive));
        }
    }

    @NeedsRoot
    @ParameterizedTest
    @CsvSource({"supervise, none", "exec, none", "exec, dumb-init"})
    void endsAtAStopOfItsContainer(String mode, String init) {
        next.with("CONSUL_LAUNCHER_MODE", mode).asInit(init);
        try (SignalledAgent _ = oldTask();
                Running task = next.start("agent")) {
            awaitWaiting(task);

            Scenario.signalInit(task, "TERM");

            task.await().exits(143);
        }
    }
}
