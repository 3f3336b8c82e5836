package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.ledger.LedgerFile;
import consul.launcher.operator.ledger.RecoveryLedger;
import consul.launcher.testkit.RecordedFormat;
import consul.launcher.testkit.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a recovery of each format has left in the data directory opens whole.
final class RecoveryStateFormatsTest {

    private static final Instant LATER = Instant.parse("2027-01-01T00:00:00Z");

    @TempDir
    private Path data;

    private final RecordedLog said = new RecordedLog();

    private LauncherFiles open(String state) {
        RecordedFormat.copy(state, data);
        return new LauncherFiles(data);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1/start", "2/start", "3/start"})
    void readsEveryFactOfTheLedgerAndWritesItTheSameWay(String state) throws IOException {
        RecoveryLedger ledger = LedgerFile.read(open(state)).asOf(LATER);

        assertEquals(
                Set.of("i-0dd00000000000012", "i-0dd00000000000013"),
                ledger.proofs().keySet());
        assertEquals(
                5,
                ledger.names().keySet().stream().filter(ledger::knowsInstance).count());
        assertEquals(Files.readString(data.resolve("launcher/ledger")), ledger.text());
    }

    @ParameterizedTest
    @MethodSource(RecordedFormat.SINCE_4)
    void loadsARecordedLedgerWhole(int format) throws IOException {
        LauncherFiles files = open(format + "/start");
        String written = Files.readString(files.path(LauncherFiles.LEDGER));
        LedgerFile file = new LedgerFile(files, said.log());

        file.load(Instant.parse("2100-01-01T00:00:00Z"));

        assertEquals(written, file.get().text());
        assertTrue(file.get().completeAt().isPresent());
        assertEquals(
                5,
                file.get().names().keySet().stream()
                        .filter(file.get()::knowsInstance)
                        .count());
    }

    @ParameterizedTest
    @MethodSource(RecordedFormat.SINCE_4)
    void readsARecordedReportAndProgressWhole(int format) throws IOException {
        LauncherFiles files = open(format + "/start");
        String written = Files.readString(files.path(LauncherFiles.REPORT));
        OutageReport report = OutageReport.read(files).orElseThrow();

        report.write(files);

        assertEquals(written, Files.readString(files.path(LauncherFiles.REPORT)));
        assertEquals(
                Optional.of(new ApplyProgress(report.plan().orElseThrow(), ApplyProgress.Stage.VERIFIED, "")),
                ApplyProgress.read(open(format + "/recovered")));
    }

    static List<Integer> withABlockedRecovery() {
        return RecordedFormat.since(9);
    }

    @ParameterizedTest
    @MethodSource("withABlockedRecovery")
    void readsWhyARecoveryIsBlockedAndWhichDeathsAreUnproven(int format) throws IOException {
        LauncherFiles files = open(format + "/blocked");

        assertTrue(OutageReport.read(files).orElseThrow().awaitsAnswer());
        assertEquals(
                Set.of("i-0dd00000000000012", "i-0dd00000000000013"),
                LedgerFile.read(files).seen().keySet());
    }

    @Test
    void readsTheLastContactWithALeader() throws IOException {
        assertEquals(
                Optional.of(Instant.parse("2026-12-25T01:26:49.381157134Z")),
                open("2/start").lastContact());
    }

    @ParameterizedTest
    @CsvSource({"1/start, 91a1f1b87cee", "2/start, 4a8a92dffc03", "3/start, ce7c677efe66"})
    void readsOwnerAndPlanAndContinuesTheAuditLog(String state, String hash) throws IOException {
        LauncherFiles files = open(state);

        String audit = Files.readString(data.resolve(LauncherFiles.AUDIT));

        files.appendAudit("more\n");

        assertEquals(Optional.of("i-0dd00000000000011"), files.state().owner());
        assertEquals(Optional.of(hash), OutageReport.read(files).orElseThrow().plan());
        assertEquals(audit + "more\n", Files.readString(data.resolve(LauncherFiles.AUDIT)));
    }

    @ParameterizedTest
    @CsvSource({"1/copy, COPY", "1/write, WRITE", "1/start, START", "2/start, START", "3/start, START"})
    void showsAndTakesBackARecoveryThatWasCutOff(String state, String step) throws IOException {
        LauncherFiles files = open(state);
        String status = new RecoveryStatusText(files, () -> LATER).directory(Enum::name);

        files.journal().cleanUpInterruptedRecovery(said.log());

        said.assertHas("Consul starts as before");
        assertTrue(status.contains(" " + step + "\n"), status);
        for (String name : List.of(
                "raft/peers.json", "raft/peers.json.launcher", "launcher/journal", "raft-before-91a1f1b87cee.part")) {
            assertFalse(Files.exists(data.resolve(name)), name);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1/copy", "1/write", "1/start", "2/start", "3/start"})
    void startsWithAPeersJsonThatAPersonWroteAfterwards(String state) throws IOException {
        LauncherFiles files = open(state);
        Files.writeString(data.resolve("raft/peers.json"), "[]");

        files.journal().cleanUpInterruptedRecovery(said.log());

        assertEquals("[]", Files.readString(data.resolve("raft/peers.json")));
    }

    @ParameterizedTest
    @CsvSource({
        "1/start, 9c43676a-5465-6995-057b-5563dfd82636",
        "2/start, 6cf2abff-8b8c-b2d6-9c9a-16d78bdfb636",
        "3/start, e31086f5-b8c5-a0b2-a7b0-6e01894fc5b7"
    })
    void keepsAPlanThatConsulTookInForItsVerification(String state, String voter) throws IOException {
        LauncherFiles files = open(state);
        Files.delete(data.resolve("raft/peers.json"));

        files.journal().cleanUpInterruptedRecovery(said.log());

        said.assertHas("the result is verified once Consul runs");
        assertEquals(Set.of(voter), files.journal().plannedIds());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1/start", "2/start"})
    void showsEveryLineOfTheReport(String state) throws IOException {
        LauncherFiles files = open(state);
        String written = Files.readString(files.path(LauncherFiles.REPORT));
        String expected = "as of "
                + written.replace("leaderless", "there was no leader since").replaceAll("\\.\\d+Z", "Z");

        assertEquals(
                expected.strip(),
                new RecoveryStatusText(files, () -> LATER)
                        .last(OutageReport.read(files))
                        .strip());
    }

    @Test
    void readsEveryMemberOfAReportInJson() throws IOException {
        LauncherFiles files = open("3/start");
        String written = Files.readString(files.path(LauncherFiles.REPORT));

        OutageReport.read(files).orElseThrow().write(files);

        assertEquals(written, Files.readString(files.path(LauncherFiles.REPORT)));
    }

    /// It rested on heartbeats, so it may be later than the last entry of the log.
    @ParameterizedTest
    @ValueSource(strings = {"2/start", "3/start"})
    void boundsNoLossByTheMarkOfCompleteness(String state) throws IOException {
        LauncherFiles files = open(state);
        LedgerFile ledger = new LedgerFile(files, said.log());

        ledger.load(LATER);

        assertEquals(Optional.empty(), ledger.get().completeAt());
        assertEquals(Optional.empty(), CaughtUpMark.read(files));
    }

    /// The hash names the backup and the mark of a fatal plan, and servers of two releases must agree on it.
    @Test
    void makesTheSameHashAndPeersJsonOfTheSamePlan() throws IOException {
        LauncherFiles files = open("2/start");
        RecoveryLedger ledger = LedgerFile.read(files);
        RaftServer own = new RaftServer("6cf2abff-8b8c-b2d6-9c9a-16d78bdfb636", "127.0.101.11:8300", true);
        RaftStats raft = Scene.raft(
                2,
                279,
                own,
                new RaftServer("2ef90cb6-bd15-aa70-3530-4885138e09fb", "", true),
                new RaftServer("20bf709e-deb7-a30f-a90f-b7e3e9190900", "", true));
        AgentReport self = Scene.report("i-0dd00000000000011", own.id(), own.address(), raft);
        RecoveryFacts facts = Scene.of("a").own(_ -> self).ledger(_ -> ledger).facts();

        RecoveryPlan plan = RecoveryPlan.of(facts, facts.serversWithData(), Set.of());

        assertEquals("4a8a92dffc03", plan.hash());
        assertEquals(Files.readString(files.path("raft/peers.json")), plan.peersJson());
    }
}
