package consul.launcher.cli;

import static consul.launcher.testkit.EarlierRelease.RECORDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.DefaultTokens;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.agent.data.NodeIdMark;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.testkit.EarlierRelease;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each release has recorded state, and today's commands and readers open it. Files whose readers are package-private
/// are opened by the tests beside those readers: they all take [EarlierRelease#RECORDED].
final class RecordedStateTest {

    /// The files that a test opens, and `pause`, which is only a lock.
    private static final Pattern TESTED = Pattern.compile("""
            store/(cluster|held|restored-index|restore(-[0-9a-f-]+)?|.+\\.snap)
            | [a-z-]+/(node-id|raft/peers\\.json)
            | [a-z-]+/launcher/(audit\\.log|caught-up|default-tokens|founder|journal|ledger|ledger\\.complete|owner
                    |node-id-made|pause|peers\\.json|progress|quorum-lost|raft-empty-since|report|snapshots)
            """, Pattern.COMMENTS);

    @TempDir
    private Path directory;

    private final CommandLine line = new CommandLine();

    @ParameterizedTest
    @MethodSource(RECORDED)
    void hasNoFileThatNoTestOpens(String release) {
        Path state = EarlierRelease.path(release);

        List<String> untested = Unchecked.tree(state).stream()
                .filter(Files::isRegularFile)
                .map(file -> state.relativize(file).toString())
                .filter(TESTED.asMatchPredicate().negate())
                .toList();

        assertEquals(List.of(), untested, "write a test that opens these, and add them to TESTED");
    }

    @ParameterizedTest
    @MethodSource(RECORDED)
    void knowsANewServer(String release) throws IOException {
        LauncherFiles files = open(release + "/new-server");

        assertTrue(MarkFile.deferredBootstrap(files).exists());
        assertEquals(
                Optional.of(Instant.parse(text("launcher/raft-empty-since"))), new NewServerMark(directory).read());
    }

    @ParameterizedTest
    @MethodSource(RECORDED)
    void readsWhenTheRaftLogWasComplete(String release) throws IOException {
        CaughtUpMark mark = CaughtUpMark.read(open(release + "/leader")).orElseThrow();

        assertEquals(text("launcher/caught-up"), mark.at() + " " + mark.index());
    }

    /// Releases before 0.8.0 have no such mark.
    @ParameterizedTest
    @MethodSource(RECORDED)
    void readsWhenTheNodeIdWasMade(String release) throws IOException {
        LauncherFiles files = open(release + "/leader");
        String id = text("node-id");

        Optional<Instant> madeAt = NodeIdMark.madeAt(files, id);

        assertEquals(files.read("launcher/node-id-made"), madeAt.map(time -> id + " " + time));
    }

    /// 0.3.0 has no such mark.
    @ParameterizedTest
    @MethodSource(RECORDED)
    void knowsThatTheQuorumWasLost(String release) {
        MarkFile mark = MarkFile.quorumLost(open(release + "/start"));

        assertEquals(Files.exists(directory.resolve("launcher/quorum-lost")), mark.exists());
    }

    @ParameterizedTest
    @MethodSource(RECORDED)
    void recognizesTheFormerDefaultToken(String release) throws IOException {
        open(release + "/leader");
        Files.createDirectory(directory.resolve("services"));
        Files.writeString(directory.resolve("services/0a"), "{\"Token\":\"recorded\"}");

        assertEquals(1, new DefaultTokens(new DataFiles(directory)).replaceFormerBy("rotated"));
    }

    @ParameterizedTest
    @MethodSource(RECORDED)
    void showsARecoveryThatWasInterrupted(String release) throws IOException, JsonException {
        open(release + "/start");
        JsonNode report = Json.parse(text("launcher/report"));

        String status = run("recovery", "status");

        for (String expected : List.of(
                "written by      i-0dd00000000000011\n",
                "peers.json      OURS\n",
                "journal         consul-launcher recovery " + Json.text(report, "plan") + " START\n",
                "dead for good   i-0dd00000000000012, terminated at ",
                "dead for good   i-0dd00000000000013, terminated at ",
                "there was no leader since " + withoutFractions(Json.text(report, "leaderlessSince")),
                withoutFractions(Json.text(report, "text")))) {
            assertTrue(status.contains(expected), () -> expected + " is missing in:\n" + status);
        }
    }

    @ParameterizedTest
    @MethodSource(RECORDED)
    void rollsBackAPlanThatConsulHasNotRead(String release) throws IOException {
        LauncherFiles files = open(release + "/start");
        RecordedLog log = new RecordedLog();

        files.journal().cleanUpInterruptedRecovery(log.log());

        log.assertHas("interrupted before Consul had read peers.json");
        assertFalse(Files.exists(directory.resolve("raft/peers.json")));
        assertFalse(Files.exists(directory.resolve("launcher/journal")));
    }

    /// Beside the survivor, a plan can have a replacement that the survivor added while it still led.
    @ParameterizedTest
    @MethodSource(RECORDED)
    void keepsAPlanThatConsulHasReadForItsVerification(String release) throws IOException, JsonException {
        LauncherFiles files = open(release + "/start");
        Set<String> planned = Set.copyOf(Json.parse(text("raft/peers.json")).findValuesAsText("id"));
        Files.delete(directory.resolve("raft/peers.json"));

        files.journal().cleanUpInterruptedRecovery(new RecordedLog().log());

        assertTrue(files.journal().applied().isPresent());
        assertTrue(planned.contains(text("node-id")));
        assertEquals(planned, files.journal().plannedIds());
    }

    @ParameterizedTest
    @MethodSource(RECORDED)
    void continuesTheAuditLogOfAFinishedRecovery(String release) throws IOException {
        LauncherFiles files = open(release + "/recovered");
        String audit = Files.readString(directory.resolve("launcher/audit.log"));

        files.appendAudit("more\n");

        assertTrue(audit.contains("i-0dd00000000000011 applying plan "), audit);
        assertEquals(audit + "more", text("launcher/audit.log"));
        assertTrue(run("recovery", "status").contains("no plan is being applied"), line.out::toString);
    }

    @ParameterizedTest
    @MethodSource(RECORDED)
    void listsAndVerifiesEverySnapshot(String release) throws JsonException {
        EarlierRelease.copy(release + "/store", directory);
        line.variables.put("CONSUL_SNAPSHOT_URL", "file://" + directory);
        List<String> names = Unchecked.list(directory).reversed().stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.endsWith(".snap"))
                .toList();

        JsonNode listed = Json.parse(run("snapshot", "list", "--json"));

        assertEquals(names, listed.findValuesAsText("name"));
        assertTrue(names.size() >= 2, "a scheduled snapshot, and one by the command");
        for (String name : names) {
            JsonNode details = Json.parse(run("snapshot", "inspect", "--json", name));
            String expected = "%s_dc1_%d_%s_%s.snap"
                    .formatted(
                            Json.text(details, "time").replaceAll("[-:]", ""),
                            details.path("index").asLong(),
                            Json.text(details, "consulVersion"),
                            Json.text(details, "sha256").substring(0, 16));
            assertEquals(expected, name);
            assertFalse(details.path("entries").isEmpty(), details::toString);
        }
    }

    /// Copies a recorded data directory. Of Consul's own files it has only `node-id` and `peers.json`.
    private LauncherFiles open(String state) {
        EarlierRelease.copy(state, directory);
        Unchecked.io(() -> Files.createDirectories(directory.resolve("raft")));
        line.variables.put("CONSUL_DATA_DIR", directory.toString());
        return new LauncherFiles(directory);
    }

    private String text(String name) throws IOException {
        return Files.readString(directory.resolve(name)).strip();
    }

    private String run(String command, String... words) {
        line.out.clear();
        assertEquals(0, line.run(directory, "", command, words), line.err::toString);
        return line.out.toString();
    }

    private static String withoutFractions(String text) {
        return text.replaceAll("\\.\\d+Z", "Z");
    }
}
