package consul.launcher.cli;

import static consul.launcher.testkit.HostileNames.assertHarmless;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.agent.api.Member;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.HostileNames;
import consul.launcher.testkit.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import okio.Buffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Gives [HostileNames] to the commands that print names, and pastes each printed command into a real `sh`.
final class HostileNamesProcessIT {

    @TempDir
    private Path home;

    @AutoClose
    private final FakeAgent agent = FakeAgent.at("a", "127.0.0.1", 0);

    private final CommandLine line = new CommandLine();

    @BeforeEach
    void startServer() throws IOException {
        agent.state = "Leader";
        agent.leader = agent.raftAddress();
        agent.configuration = List.of(agent.asVoter());
        agent.members = List.of(agent.as(Member.Status.ALIVE));
        write("proc/self/status", "Uid:\t1234\t1234\t1234\t1234\nCapEff:\t0\n");
        write("proc/7/cmdline", "consul\0agent\0-server\0-node=a\0-bootstrap-expect=1\0");
        write("data/raft/peers.info", "");
        Path consul = write("bin/consul", "#!/bin/sh\nprintf '%s\\0' \"$@\"\n");
        Path launcher = write("bin/consul-launcher", "#!/bin/sh\nprintf '%s\\0' \"$CONSUL_SNAPSHOT_URL\"\n");
        assertTrue(consul.toFile().setExecutable(true) && launcher.toFile().setExecutable(true));
        line.variables.put("CONSUL_DATA_DIR", home + "/data");
        line.variables.put(
                "CONSUL_CONFIG_DIR",
                Files.createDirectory(home.resolve("config")).toString());
        line.variables.put("CONSUL_HTTP_ADDR", agent.url());
        line.variables.put("CONSUL_METADATA", "none");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 40})
    void doctorsCommandEndsTheMaintenanceOfExactlyThatService(int width) throws IOException {
        useTerminal(width);
        for (String id : HostileNames.all().toList()) {
            beginMaintenance(id);

            assertEquals(List.of("maint", "-disable", "-service=" + id), paste(run("doctor"), "consul maint"));
        }
    }

    @Test
    void doctorCutsALongIdExceptInItsCommand() throws IOException {
        String id = "long".repeat(5_000);
        beginMaintenance(id);

        String said = run("doctor");

        assertEquals("-service=" + id, paste(said, "consul maint").getLast());
        assertEquals(said.indexOf(id), said.lastIndexOf(id));
    }

    @Test
    void doctorsCommandNamesNoOtherServiceForAnIdThatNoArgumentCanHold() throws IOException {
        beginMaintenance("we\0b");

        assertFalse(paste(run("doctor"), "consul maint").contains("-service=web"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 40})
    void doctorsCommandPrunesExactlyTheFormerName(int width) throws IOException {
        useTerminal(width);
        for (String name : HostileNames.all().toList()) {
            agent.members = List.of(agent.as(Member.Status.ALIVE), server(name, agent.id, Member.Status.LEFT));

            assertEquals(List.of("force-leave", "-prune", "--", name), paste(run("doctor"), "consul force-leave"));
        }
    }

    @Test
    void theCommandForASnapshotFileNamesExactlyThatFile() throws IOException {
        // The JVM's encoding of paths may be ASCII.
        for (String name :
                HostileNames.all().filter(it -> it.matches("\\p{ASCII}+")).toList()) {
            Path file = write("files/" + name, "");

            String said = run("snapshot", "restore", file.toString());

            assertEquals(List.of("snapshot", "restore", file.toString()), paste(said, "consul snapshot restore"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a'b", "a;touch pasted;b", "a`touch pasted`b", "a@b"})
    void theCommandThatUndoesARestoreNamesExactlyItsStore(String name) throws IOException {
        Path store = Files.createDirectory(home.resolve(name));
        Path file = SnapshotFile.write(home.resolve("stored"), 10, SnapshotFile.state());
        new FileSnapshotStore(store)
                .put(SnapshotName.of(SnapshotArchive.read(file), Instant.now(), "dc1", "1.8.7"), file);
        var body = new Buffer().write(Files.readAllBytes(file));
        agent.next.put("/v1/snapshot", new MockResponse.Builder().body(body).build());
        line.variables.put("CONSUL_SNAPSHOT_URL", "file://" + store);
        line.variables.put("TMPDIR", Files.createDirectory(home.resolve("tmp")).toString());
        line.variables.put("CONSUL_HTTP_ADDR", agent.url().replace("://", "://user:hunter2@"));

        line.run(home, "dc1\n", "snapshot", "restore");

        assertFalse((line.out.toString() + line.err).contains("hunter2"), "and no password");
        assertEquals(List.of("file://" + store), paste(line.out.toString() + line.err, "env "));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 40})
    void planShowsTheCommandThatItWouldRun(int width) throws IOException {
        useTerminal(width);
        line.variables.put("PATH", home + "/bin");
        for (String word : HostileNames.all().filter(it -> !it.contains("://")).toList()) {
            assertEquals(List.of("kv", "get", word), paste(run("plan", "consul", "kv", "get", word), "consul kv"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "status --json", "doctor", "recovery status"})
    void noNameOrZoneOfAServerControlsTheScreen(String command) {
        for (String name : HostileNames.all().toList()) {
            agent.meta.put("availability-zone", name);
            agent.members = List.of(agent.as(Member.Status.ALIVE), server(name, "id-b", Member.Status.FAILED));

            run(command.split(" ", -1));
        }
    }

    @Test
    void jsonKeepsANameAsItIs() throws JsonException {
        String name = "ü\n\033\u009b\u202e";
        agent.meta.put("availability-zone", name);

        run("status", "--json");

        assertEquals(name, Json.parse(line.out.toString()).at("/servers/0/zone").asText());
    }

    private void beginMaintenance(String id) {
        ObjectNode checks = Json.newObject();
        checks.putObject("check")
                .put("CheckID", "_service_maintenance:" + id)
                .put("ServiceID", id)
                .put("Notes", "")
                .put("Output", "");
        agent.keys.put("/v1/agent/checks", checks.toString());
    }

    private static Member server(String name, String id, Member.Status status) {
        return new Member(name, "127.0.0.1", 8301, status, Map.of("role", "consul", "id", id, "port", "1"));
    }

    /// @param width 0 for a pipe
    private void useTerminal(int width) throws IOException {
        if (width > 0) {
            line.useTerminal(home, width);
        }
    }

    /// What the command says on both streams, which must be harmless.
    private String run(String... words) {
        line.out.clear();
        line.err.clear();
        line.run(home, "", words[0], Stream.of(words).skip(1).toArray(String[]::new));
        String said = line.out.toString() + line.err;
        assertHarmless(said);
        return said;
    }

    /// Pastes the rest of the line from the command's beginning on, and returns the arguments that `consul` gets.
    private List<String> paste(String said, String beginning) throws IOException {
        assertTrue(said.contains(beginning), said);
        String command =
                said.substring(said.indexOf(beginning)).lines().findFirst().orElseThrow();
        String output = Command.of("sh", write("paste.sh", command + "\n"))
                .before(home.resolve("bin"))
                .in(home)
                .run()
                .exits(0)
                .stdout();
        assertFalse(Files.exists(home.resolve("pasted")), command);
        return List.of(output.split("\0"));
    }

    private Path write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }
}
