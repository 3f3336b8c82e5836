package consul.launcher.cli;

import static consul.launcher.testkit.RecordedFormat.SINCE_4;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.DefaultTokens;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.agent.data.NodeIdMark;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.operator.restore.RestoreNote;
import consul.launcher.testkit.RecordedFormat;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's commands and readers open each recorded format. Files whose readers are package-private are opened by the
/// tests beside those readers: they all take [RecordedFormat#SINCE_4].
final class RecordedFormatsTest {

    /// The files that a test opens, and `pause`, which is only a lock.
    private static final Pattern TESTED = Pattern.compile("""
            store/(cluster|held|restored-index|restores|restore(-[0-9a-f-]+)?|.+\\.snap)
            | [a-z-]+/(node-id|raft/peers\\.json)
            | [a-z-]+/launcher/(audit\\.log|bootstrap|caught-up|default-tokens|founder|journal|ledger|ledger\\.complete
                    |node-id-made|owner|pause|peers\\.json|progress|quorum-lost|raft-empty-since|report|restore|snapshots)
            """, Pattern.COMMENTS);

    @TempDir
    private Path directory;

    private final CommandLine line = new CommandLine();

    @ParameterizedTest
    @MethodSource(SINCE_4)
    void hasNoFileThatNoTestOpens(int format) {
        Path state = RecordedFormat.path(format);

        List<String> untested = Unchecked.tree(state).stream()
                .filter(Files::isRegularFile)
                .map(file -> state.relativize(file).toString())
                .filter(TESTED.asMatchPredicate().negate())
                .toList();

        assertEquals(List.of(), untested, "write a test that opens these, and add them to TESTED");
    }

    @ParameterizedTest
    @MethodSource(SINCE_4)
    void knowsANewServer(int format) throws IOException {
        LauncherFiles files = open(format + "/new-server");

        assertTrue(MarkFile.deferredBootstrap(files).exists());
        assertEquals(
                Optional.of(Instant.parse(text("launcher/raft-empty-since"))), new NewServerMark(directory).read());
    }

    /// Formats before 9 have no such report.
    @ParameterizedTest
    @MethodSource(SINCE_4)
    void readsWhatTheBootstrapWaitsFor(int format) throws IOException {
        LauncherFiles files = open(format + "/new-server");

        Optional<String> report = new BootstrapReport(files)
                .read(Instant.EPOCH)
                .map(wait -> wait.line().text());

        assertEquals(
                format < 9
                        ? Optional.empty()
                        : text("launcher/bootstrap").lines().findFirst(),
                report);
    }

    @Test
    void goesOnWithTheRestoreThatAServerOfFormat10HasBegun() throws IOException {
        var journal = new RestoreJournal(open("10/restoring"));

        journal.cleanUpInterruptedRestore(Optional.of("file:///snapshots"), new RecordedLog().log());

        RestoreNote note = RestoreNote.of(journal).orElseThrow();
        assertEquals(text("node-id"), note.server().raftId());
        assertEquals(new RestoreNote.Waiting(), note.stage());
    }

    @ParameterizedTest
    @MethodSource(SINCE_4)
    void readsWhenTheRaftLogWasComplete(int format) throws IOException {
        CaughtUpMark mark = CaughtUpMark.read(open(format + "/leader")).orElseThrow();

        assertEquals(text("launcher/caught-up"), mark.at() + " " + mark.index());
    }

    /// Formats before 7 have no such mark.
    @ParameterizedTest
    @MethodSource(SINCE_4)
    void readsWhenTheNodeIdWasMade(int format) throws IOException {
        LauncherFiles files = open(format + "/leader");
        String id = text("node-id");

        Optional<Instant> madeAt = NodeIdMark.madeAt(files, id);

        assertEquals(files.read("launcher/node-id-made"), madeAt.map(time -> id + " " + time));
    }

    /// Format 4 has no such mark.
    @ParameterizedTest
    @MethodSource(SINCE_4)
    void knowsThatTheQuorumWasLost(int format) {
        MarkFile mark = MarkFile.quorumLost(open(format + "/start"));

        assertEquals(Files.exists(directory.resolve("launcher/quorum-lost")), mark.exists());
    }

    @ParameterizedTest
    @MethodSource(SINCE_4)
    void recognizesTheFormerDefaultToken(int format) throws IOException {
        open(format + "/leader");
        Files.createDirectory(directory.resolve("services"));
        Files.writeString(directory.resolve("services/0a"), "{\"Token\":\"recorded\"}");

        assertEquals(1, new DefaultTokens(new DataFiles(directory)).replaceFormerBy("rotated"));
    }

    @ParameterizedTest
    @MethodSource(SINCE_4)
    void showsARecoveryThatWasInterrupted(int format) throws IOException, JsonException {
        open(format + "/start");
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
    @MethodSource(SINCE_4)
    void rollsBackAPlanThatConsulHasNotRead(int format) throws IOException {
        LauncherFiles files = open(format + "/start");
        RecordedLog log = new RecordedLog();

        files.journal().cleanUpInterruptedRecovery(log.log());

        log.assertHas("interrupted before Consul had read peers.json");
        assertFalse(Files.exists(directory.resolve("raft/peers.json")));
        assertFalse(Files.exists(directory.resolve("launcher/journal")));
    }

    /// Beside the survivor, a plan can have a replacement that the survivor added while it still led.
    @ParameterizedTest
    @MethodSource(SINCE_4)
    void keepsAPlanThatConsulHasReadForItsVerification(int format) throws IOException, JsonException {
        LauncherFiles files = open(format + "/start");
        Set<String> planned = Set.copyOf(Json.parse(text("raft/peers.json")).findValuesAsText("id"));
        Files.delete(directory.resolve("raft/peers.json"));

        files.journal().cleanUpInterruptedRecovery(new RecordedLog().log());

        assertTrue(files.journal().applied().isPresent());
        assertTrue(planned.contains(text("node-id")));
        assertEquals(planned, files.journal().plannedIds());
    }

    @ParameterizedTest
    @MethodSource(SINCE_4)
    void continuesTheAuditLogOfAFinishedRecovery(int format) throws IOException {
        LauncherFiles files = open(format + "/recovered");
        String audit = Files.readString(directory.resolve("launcher/audit.log"));

        files.appendAudit("more\n");

        assertTrue(audit.contains("i-0dd00000000000011 applying plan "), audit);
        assertEquals(audit + "more", text("launcher/audit.log"));
        assertTrue(run("recovery", "status").contains("no plan is being applied"), line.out::toString);
    }

    @ParameterizedTest
    @MethodSource(SINCE_4)
    void listsAndVerifiesEverySnapshot(int format) throws JsonException {
        RecordedFormat.copy(format + "/store", directory);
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

    @Test
    void verifiesTheStateThatARestoreOfFormat8HasReplacedButDoesNotListIt() throws IOException, JsonException {
        RecordedFormat.copy("8/store", directory);
        line.variables.put("CONSUL_SNAPSHOT_URL", "file://" + directory);
        String name = "20270105T030855Z_dc1_25_1.8.7_b1118ed9ba781ac0.snap";
        Files.move(directory.resolve(name), directory.resolve("replaced-" + name));

        JsonNode details = Json.parse(run("snapshot", "inspect", "--json", "replaced-" + name));

        assertEquals(25, details.path("index").asLong());
        assertFalse(run("snapshot", "list").contains(name), line.out::toString);
    }

    /// Copies a recorded data directory. Of Consul's own files it has only `node-id` and `peers.json`.
    private LauncherFiles open(String state) {
        RecordedFormat.copy(state, directory);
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
