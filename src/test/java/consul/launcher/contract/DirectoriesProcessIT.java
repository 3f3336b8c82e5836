package consul.launcher.contract;

import static consul.launcher.contract.Scenario.CONSUL;
import static consul.launcher.contract.Scenario.ownerAndMode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Scenario.Outcome;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The data and configuration directories: rules 7, 8 and 10, and their owner while an agent runs.
final class DirectoriesProcessIT extends WithScenario {

    @Test
    @NeedsRoot
    @DisplayName(
            "rules 7 and 8: CONSUL_DATA_DIR and CONSUL_CONFIG_DIR say where; what is missing is created for Consul")
    void createsMissingDirectories() {
        Path data = scenario.home().resolve("new/deep/my data");
        Path config = scenario.home().resolve("new/cönfig");
        scenario.with("CONSUL_DATA_DIR", data.toString()).with("CONSUL_CONFIG_DIR", config.toString());
        scenario.programs().does("consul", "touch '" + data + "/raft' || exit 9\n");

        Outcome outcome = scenario.run("agent");

        assertEquals(
                List.of("-data-dir=" + data, "-config-dir=" + config),
                outcome.argv().subList(1, 3));
        assertEquals(CONSUL + " 755", ownerAndMode(data));
        assertEquals(CONSUL + " 755", ownerAndMode(config));
        assertTrue(ownerAndMode(data.resolve("raft")).startsWith(CONSUL));
    }

    @Test
    @NeedsRoot
    void createsRaftForConsulsUserAlone() {
        scenario.runs("agent -server").exits(0);

        assertEquals(CONSUL + " 700", ownerAndMode(scenario.data().resolve("raft")));
    }

    @Test
    void leavesRaftToConsulWithoutPermissionManagement() {
        scenario.with("CONSUL_DISABLE_PERM_MGMT", "1").runs("agent -server").exits(0);

        assertFalse(Files.exists(scenario.data().resolve("raft")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @NeedsRoot
    void closesAnOpenRaftAndItsCopiesToOtherUsers(boolean asRoot) throws IOException {
        List<Path> directories =
                List.of(scenario.data().resolve("raft"), scenario.data().resolve("raft-before-0a"));
        for (Path directory : directories) {
            Scenario.chown(Files.createDirectory(directory), Scenario.CONSUL_UID, Scenario.CONSUL_GID);
        }
        scenario.owned(Scenario.CONSUL_UID, Scenario.CONSUL_GID);
        if (!asRoot) {
            scenario.as(Scenario.CONSUL_UID, Scenario.CONSUL_GID);
        }

        scenario.runs("agent -server").exits(0);

        directories.forEach(directory -> assertEquals(CONSUL + " 700", ownerAndMode(directory)));
    }

    @ParameterizedTest
    @CsvSource({"CONSUL_DATA_DIR, /below", "CONSUL_CONFIG_DIR, /below", "CONSUL_DATA_DIR, ''"})
    @DisplayName("rule 8: a directory that can't be is one error with path, variable and way out, exit code 1")
    void refusesAFileInTheWay(String variable, String below) throws IOException {
        String path = Files.createFile(scenario.work().resolve("file")) + below;

        scenario.with(variable, path).refuses(1, "agent").assertOneError(path, variable);
        // An explicit agent names its own directories.
        assertEquals(
                0, scenario.runs("consul agent -data-dir=" + scenario.data()).exitCode());
    }

    @Test
    @NeedsRoot
    @DisplayName("rule 8: the error names the path, its owner, its mode and the uid that needs it")
    void tellsWhoNeedsTheDirectory() {
        Path below = scenario.work().resolve("below/data");
        Scenario.chown(scenario.data(), 4711, 4712);
        Scenario.chown(scenario.config(), 1234, 0);
        scenario.as(1234, 0);

        scenario.refuses(1, "agent")
                .assertOneError(scenario.data().toString(), "4711:4712", "0755", "1234", "CONSUL_DATA_DIR");
        scenario.refuses(1, "agent", "-data-dir=" + below)
                .assertOneError(below.toString(), "0:0", "0755", "1234", "-data-dir");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-data-dir=%s", "-data-dir %s", "-hcl=data_dir=\"%s\"", "-data-dir=%s -dev"})
    @NeedsRoot
    @DisplayName("rule 8: with -data-dir elsewhere, nobody needs the directory of CONSUL_DATA_DIR")
    void looksAtTheDataDirectoryThatIsUsed(String flag) throws IOException {
        Path elsewhere = Files.createDirectory(scenario.home().resolve("elsewhere"));
        Scenario.chown(elsewhere, 1234, 0);
        List<String> before = scenario.tree();
        closeApi();

        Outcome outcome =
                scenario.as(1234, 0).runs("agent " + flag.formatted(elsewhere)).exits(0);

        assertEquals(before, scenario.tree());
        assertEquals(List.of(), outcome.lines("WARN"));
    }

    @Test
    @NeedsRoot
    @DisplayName("a container that isn't root any more goes on with the data directory that it had as root")
    void goesOnWithoutRoot() {
        closeApi();
        scenario.runs("agent").exits(0);

        assertEquals(
                List.of(),
                scenario.as(Scenario.CONSUL_UID, Scenario.CONSUL_GID)
                        .runs("agent")
                        .exits(0)
                        .lines("WARN"));
    }

    @ParameterizedTest
    @NeedsRoot
    @ValueSource(ints = {0, 1234})
    @DisplayName("data of another user, which Consul can't read, is named with the way out")
    void tellsOfAnotherUsersData(int uid) throws IOException {
        Path file = Files.createFile(scenario.data().resolve("node-id"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        if (uid != 0) {
            scenario.owned(uid, 0).as(uid, 0);
        }

        scenario.runs("agent").assertTells("[WARN]", file.toString(), "can't be read", "chown -R");
    }

    @Test
    @NeedsRoot
    @DisplayName("rule 8: the directory that -data-dir names is created for Consul, and not chowned if it exists")
    void createsTheDirectoryOfTheArguments() throws IOException {
        Path missing = scenario.home().resolve("missing/data");
        Path existing = Files.createDirectory(scenario.home().resolve("existing"));

        assertEquals(0, scenario.run("agent", "-data-dir=" + missing).exitCode());
        assertEquals(0, scenario.run("agent", "-data-dir", existing.toString()).exitCode());

        assertEquals(CONSUL + " 755", ownerAndMode(missing));
        assertEquals("0:0 755", ownerAndMode(existing));
    }

    @ParameterizedTest
    @CsvSource({
        "0, agent -dev, agent -dev",
        "1234, agent -dev, agent -dev",
        "1234, agent -help, agent -data-dir=/consul/data -config-dir=/consul/config -help",
        "0, agent -data-dir=%1$s -client=::1, agent -data-dir=/consul/data -data-dir=%1$s -client=::1",
    })
    @NeedsRoot
    @DisplayName("rule 8: on a read-only root without the two directories an agent starts that needs neither")
    void startsOnAReadOnlyRoot(int uid, String command, String expected) {
        scenario.inOwnRoot().onReadOnlyRoot();
        if (uid != 0) {
            scenario.as(uid, 0);
        }

        Outcome outcome = scenario.runs(command.formatted(scenario.data()));

        assertEquals(List.of(expected.formatted(scenario.data()).split(" ")), outcome.argv());
        if (!command.contains("help")) {
            outcome.assertTells("-config-dir", "/consul/config");
        }
    }

    @Test
    @NeedsRoot
    @DisplayName("rule 10: a read-only configuration directory is an error only where something must be written there")
    void bearsAReadOnlyConfigurationDirectory() {
        scenario.prepared(
                "mount --bind " + scenario.config() + " " + scenario.config(),
                "mount -o remount,bind,ro " + scenario.config());

        Outcome started = scenario.run("agent", "-dev");
        assertEquals("-config-dir=" + scenario.config(), started.argv().get(2));
        assertFalse(started.stderr().contains("can't change owner"), started::toString);

        scenario.with("CONSUL_LOCAL_CONFIG", "{}")
                .refuses(1, "agent", "-dev")
                .assertOneError(scenario.config().toString(), "read-only", "CONSUL_LOCAL_CONFIG");

        Outcome other = scenario.run("sh", "-c", "echo done");
        assertEquals("done\n", other.stdout(), other::toString);
        assertEquals(1, other.stderrLines().size(), "rule 1: one warning for such a command");
        other.assertTells(
                "[WARN]", "CONSUL_LOCAL_CONFIG", scenario.localConfig().toString());
    }

    @Test
    @NeedsRoot
    @DisplayName("rules 8 and 9: a read-only file system and a directory in the place of local.json are named")
    void tellsWhyNothingCanBeWritten() throws IOException {
        Files.createDirectory(scenario.localConfig());
        scenario.with("CONSUL_LOCAL_CONFIG", "{}")
                .refuses(1, "agent")
                .assertOneError(scenario.localConfig().toString(), "is a directory", "remove it");

        scenario.without("CONSUL_LOCAL_CONFIG")
                .owned(1234, 0)
                .as(1234, 0)
                .prepared(
                        "mount -t tmpfs -o uid=1234 tmpfs " + scenario.data(), "mount -o remount,ro " + scenario.data())
                .refuses(1, "agent")
                .assertOneError(scenario.data().toString(), "read-only file system", "CONSUL_DATA_DIR");
    }

    @Test
    @NeedsRoot
    @DisplayName("a container without /proc, in which no JVM starts, is told to mount it")
    void tellsToMountProc() {
        scenario.prepared("mount -t tmpfs tmpfs /proc").refuses(1, "agent").assertOneError("mount /proc");
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent -help", "agent -server -h", "agent -dev", "consul agent -help", "consul agent -dev"})
    @DisplayName("help and -dev touch nothing of an agent that runs beside them")
    void touchesNothingForHelpAndDev(String command) throws IOException {
        Files.writeString(scenario.config().resolve("launcher-secrets.json"), "{}");
        Files.writeString(scenario.data().resolve(".launcher-ready"), "\n");
        Files.writeString(
                Files.createDirectories(scenario.data().resolve("launcher")).resolve("journal"),
                "consul-launcher recovery 0123456789ab WRITE\n");
        if (NeedsRoot.Condition.isRoot()) {
            scenario.owned(Scenario.CONSUL_UID, Scenario.CONSUL_GID);
        }
        List<String> before = scenario.tree();

        Outcome outcome = scenario.runs(command);

        assertEquals(1, outcome.calls("consul").size(), outcome::toString);
        assertEquals(before, scenario.tree(), outcome::toString);
    }

    @Test
    @DisplayName("a data directory that a launcher holds is refused before anything is changed, until it is killed")
    void refusesADirectoryThatAnotherLauncherHolds() throws IOException {
        scenario.with("CONSUL_DATA_DIR_WAIT", "0");
        scenario.with("CONSUL_ENCRYPT", "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=");
        try (SignalledAgent first = new SignalledAgent(scenario, "agent")) {
            scenario.awaitHealthFile();
            scenario.without("CONSUL_ENCRYPT").programs().does("consul", "exit 0\n");
            for (String command : List.of(
                    "supervise agent",
                    "exec agent -server -bootstrap-expect=3",
                    "exec consul agent -data-dir=" + scenario.data())) {
                String[] words = command.split(" ", 2);
                List<String> before = scenario.tree();

                Outcome second = scenario.with("CONSUL_LAUNCHER_MODE", words[0])
                        .runs(words[1])
                        .exits(1);

                assertEquals(1, second.calls("consul").size(), "only the first one's");
                assertEquals(before, scenario.tree(), second::toString);
                second.assertTells(
                        "[ERROR]",
                        "the data directory " + scenario.data() + " is in use by another launcher (process "
                                + first.launcher().pid() + " on host ",
                        ": stop that process, or give this agent another data directory (CONSUL_DATA_DIR)");
            }

            // An agent with a directory of its own leaves the first one's readiness alone. That launcher takes it away
            // with each poll, so it isn't a file here.
            Path ready = Files.createDirectories(scenario.data().resolve(".launcher-ready/in the way"));
            Outcome other = scenario.without("CONSUL_LAUNCHER_MODE")
                    .run("agent", "-data-dir=" + scenario.home().resolve("own"))
                    .exits(0);
            assertTrue(Files.exists(ready));
            assertFalse(other.stderr().contains(".launcher-ready"), other::toString);

            first.launcher().signal("KILL");
            first.consul().end(0);
            first.launcher().await();
        }

        Outcome next = scenario.run("agent").exits(0);

        assertFalse(next.stderr().contains("in use"), next::toString);
    }

    @Tag("outside-the-image")
    @Test
    @DisplayName("an agent that runs without a launcher holds its data directory too")
    void refusesADirectoryThatARunningAgentHas() throws IOException {
        scenario.with("CONSUL_DATA_DIR_WAIT", "0");
        Files.writeString(scenario.data().resolve("node-id"), "0");
        Files.writeString(scenario.work().resolve("agent"), "echo runs; sleep 60 & wait\n");
        // In the place of Consul: a process with its name and arguments.
        Command agent =
                Command.of("bash", "-c", "exec -a consul sh \"$@\"", "bash", "agent", "-data-dir=../data", "-server");
        try (Running running = agent.in(scenario.work()).with("BASH_ENV", "").start()) {
            Eventually.until("it to run", () -> !running.stdoutSoFar().isEmpty());
            Outcome outcome = scenario.run("agent").exits(1);

            assertEquals(List.of(), outcome.calls("consul"));
            outcome.assertTells("is in use by an agent that runs here (process " + running.pid() + ")");
        }
    }

    @Test
    @NeedsRoot
    @DisplayName("where a directory can't be locked the start goes on, with a warning")
    void goesOnWithoutALock() throws IOException {
        Path elsewhere = scenario.home().resolve("elsewhere");
        Files.createSymbolicLink(scenario.data().resolve(".launcher-lock"), elsewhere);

        Outcome outcome = scenario.run("agent").exits(0);

        outcome.assertTells("[WARN]", "the data directory " + scenario.data() + " can't be locked (");
        assertFalse(Files.exists(elsewhere));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            agent -server -bootstrap-expect=3 | {}                                   | 1
            consul agent -server -data-dir=%s | {}                                   | 1
            agent -server -bootstrap-expect=3 | {"server_rejoin_age_max": "900000h"} | 0
            agent                             | {}                                   | 0
            """)
    @DisplayName("a server that Consul won't let rejoin is named before the start, with the way out")
    void namesAServerThatWasOffForTooLong(String command, String localConfig, int warnings) throws IOException {
        Files.writeString(scenario.data().resolve("server_metadata.json"), "{\"last_seen_unix\":1700000000}");

        Outcome outcome = scenario.with("CONSUL_LOCAL_CONFIG", localConfig).runs(command.formatted(scenario.data()));

        long told = outcome.lines("WARN").stream()
                .filter(line -> line.contains("refuses to rejoin: delete that file"))
                .filter(line -> line.contains("empty " + scenario.data()))
                .count();
        assertEquals(warnings, told, outcome::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent -data-dir=%s", "agent -hcl=data_dir=\"%s\"", "consul agent -data-dir %s"})
    @DisplayName("a quorum recovery that was cut off is settled where Consul will have its data")
    void settlesARecoveryWhereConsulHasItsData(String command) throws IOException {
        Path mounted = scenario.home().resolve("mounted");
        Files.writeString(
                Files.createDirectories(mounted.resolve("launcher")).resolve("journal"),
                "consul-launcher recovery 0123456789ab START\n");

        Outcome outcome = scenario.runs(command.formatted(mounted)).exits(0);

        outcome.assertTells("a quorum recovery was interrupted after Consul had read peers.json");
    }

    @ParameterizedTest
    @NeedsRoot
    @ValueSource(strings = {"agent", "consul agent -config-dir=/consul/config"})
    @DisplayName("rule 20: a configuration file that only root can read is a warning, since Consul will refuse it")
    void warnsOfAFileThatOnlyRootCanRead(String command) throws IOException {
        scenario.inOwnRoot();
        Path directory = Files.createDirectories(scenario.home().resolve("consul/config"));
        for (String mode : List.of("rw-------", "rw-r-----", "rw-r--r--")) {
            Path file = Files.writeString(directory.resolve(mode + ".json"), "{}");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
        }

        Outcome outcome = scenario.runs(command);

        outcome.assertTells("Consul reads /consul/config/rw-------.json, /consul/config/rw-r-----.json");
        assertEquals(
                List.of("rw-------.json", "rw-r-----.json"),
                outcome.stderrLines().stream()
                        .filter(line -> line.contains("can't be read by uid 100, so Consul won't start"))
                        .map(line -> line.replaceFirst(".*/consul/config/(\\S+) .*", "$1"))
                        .toList());
    }

    /// The tests run in this machine's network, where an open API is worth a warning.
    private void closeApi() {
        scenario.with("CONSUL_CLIENT", "127.0.0.1");
    }
}
