package consul.launcher.cli.recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.cli.CommandLine;
import consul.launcher.common.json.Json;
import consul.launcher.host.container.DataDirectoryLock;
import consul.launcher.operator.evidence.BlockedReason;
import consul.launcher.operator.recovery.ApplyProgress;
import consul.launcher.operator.recovery.ApplyProgress.Stage;
import consul.launcher.start.context.LaunchException;
import consul.launcher.testkit.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class RecoveryCommandTest {

    private static final String HASH = "0123456789ab";
    private static final String SILENT =
            "recovery blocked: an instance that could hold raft state did not answer: i-0000000d";
    private static final String WAITING = "waiting up to";

    @TempDir
    private Path data;

    /// Five seconds go by whenever the clock is asked.
    private final AtomicLong seconds = new AtomicLong();

    @AutoClose
    private DataDirectoryLock launcher;

    private final CommandLine line = new CommandLine();
    private final RecordedLog out = line.out;
    private final RecordedLog err = line.err;

    @BeforeEach
    void fill() throws IOException {
        line.variables.put("CONSUL_DATA_DIR", data.toString());
        line.clock = () -> Instant.EPOCH.plusSeconds(seconds.addAndGet(5));
        Files.createDirectories(data.resolve("launcher"));
        Files.createDirectories(data.resolve("raft"));
        launcher = assertInstanceOf(DataDirectoryLock.Taken.class, DataDirectoryLock.take(data, Instant.EPOCH))
                .lock();
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "plan"})
    void showsWhatAStoppedServerLeft(String words) throws IOException {
        plan();
        launcher.close();

        assertEquals(0, run("", words));

        out.assertHas("no launcher runs with the data directory " + data);
        out.assertHas("By hand: consul-launcher recovery apply " + HASH);
    }

    @ParameterizedTest
    @ValueSource(strings = {"audit.log", "owner", "journal", "ledger", "report", "snapshots", "faults", "bootstrap"})
    void printsNoHugeLineOfADamagedFile(String name) throws IOException {
        Files.writeString(data.resolve("launcher/" + name), "x".repeat(1_000_000));

        line.run(data, "", "recovery", "status");

        int printed = out.toString().length() + err.toString().length();
        assertTrue(printed < 2000, printed + " characters");
    }

    @Test
    void claimsNothingAboutThePresentOfAStoppedServer() throws IOException {
        launcher.close();
        Files.writeString(data.resolve("launcher/complete"), Instant.EPOCH + "\n");
        assertEquals(0, run("", "status"));
        out.assertHas("last recorded contact with a leader: 1970-01-01T00:00:00Z");

        Files.writeString(
                data.resolve("launcher/report"),
                "1970-01-01T00:00:00Z\nleaderless 1970-01-01T00:00:00Z 1970-01-01T00:01:00Z\n");
        assertEquals(0, run("", "status"));
        out.assertHas("there was no leader since 1970-01-01T00:00:00Z\n");
        assertFalse(out.has("there is a leader") || out.has("the launcher decides"), out::toString);
    }

    @Test
    void appliesNothingWhereNoLauncherRuns() throws IOException {
        plan();
        launcher.close();

        assertEquals(1, run("", "apply --yes"));

        err.assertHas("no launcher runs with the data directory " + data + ": start its agent");
        assertEquals("", out.toString());
        assertFalse(Files.exists(order()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nonsense", "status more", "plan --yes", "apply a b"})
    void explainsItself(String words) {
        assertEquals(LaunchException.USAGE, run("", words));

        err.assertHas("usage: consul-launcher recovery status, plan, or apply [--yes] [--accept-loss TIME] [HASH]");
    }

    @Test
    void saysThatThereIsNoPlan() throws IOException {
        assertEquals(1, run("", "plan"));
        out.assertHas("no report: there is a leader");
        Files.writeString(data.resolve("launcher/complete"), Instant.EPOCH + "\n");
        assertEquals(0, run("", "status"));
        out.assertHas("no report: there is a leader\n");
        assertEquals(1, run("", "apply --yes"));
        assertFalse(Files.exists(order()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            raft | holds no raft state: its agent is a client, which has no quorum to recover, or a server that\
             never started
            launcher | no launcher watches the quorum of
            """)
    void showsTheDirectoryOfAClientOrOfExecMode(String missing, String said) throws IOException {
        Files.delete(data.resolve(missing));

        assertEquals(0, run("", "status"));
        out.assertHas("data directory  " + data);
        out.assertHas(said);
        out.clear();
        assertEquals(1, run("", "plan"));
        out.assertHas(said);
        assertEquals(1, run("", "apply"));
        err.assertHas(said);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "plan", "apply"})
    void failsWithoutADataDirectory(String command) {
        line.variables.put("CONSUL_DATA_DIR", data.resolve("missing").toString());

        assertEquals(1, run("", command));

        err.assertHas("there is no data directory");
    }

    @Test
    void showsThePlan() throws IOException {
        plan();
        assertEquals(0, run("", "plan"));
        out.assertHas("By hand: consul-launcher recovery apply " + HASH);
    }

    @Test
    void appliesNoOtherPlanThanTheOneThatWasRead() throws IOException {
        plan();
        assertEquals(1, run("", "apply ba9876543210 --yes"));

        err.assertHas("the plan is now " + HASH + ", not ba9876543210");
        assertFalse(Files.exists(order()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "yes\n", "0123456789aB\n"})
    void changesNothingUnlessThePlanIsNamed(String typed) throws IOException {
        plan();
        assertEquals(1, run(typed, "apply"));

        err.assertHas("nothing was changed");
        assertFalse(Files.exists(order()));
    }

    @Test
    void ordersThePlanAndWaits() throws IOException {
        plan();
        // The launcher has begun, and Consul has taken it in.
        Files.writeString(data.resolve("launcher/journal"), "consul-launcher recovery " + HASH + " START\n");

        assertEquals(0, run(HASH + "\n", "apply"));

        assertEquals(HASH + "\n", Files.readString(order()));
        out.assertHas("plan " + HASH + " is applied here");
    }

    @Test
    void waitsForTheNamedPlanWhileAnInstanceIsSilent() throws IOException {
        reportSilence();
        meanwhile(() -> {
            if (out.has(WAITING)) {
                plan();
                answerOrder(Stage.VERIFIED);
            }
        });

        assertEquals(0, run("", "apply --yes " + HASH), err::toString);
        out.assertHas(SILENT);
        assertEquals(1, out.count(WAITING));
    }

    @Test
    void ordersThePlanAgainIfAnInstanceWasSilentAtTheOperatorsCheck() throws IOException {
        plan();
        meanwhile(() -> {
            if (out.has(WAITING)) {
                plan();
                answerOrder(Stage.VERIFIED);
            } else if (Files.exists(order())) {
                reportSilence();
                answerOrder(Stage.FAILED);
            }
        });

        assertEquals(0, run(HASH + "\n", "apply"), err::toString);
        out.assertHas("is applied and verified");
    }

    @Test
    void appliesNoOtherPlanThanTheOneThatItWaitedFor() throws IOException {
        reportSilence();
        meanwhile(() -> {
            if (out.has(WAITING)) {
                plan();
            }
        });

        assertEquals(1, run("", "apply --yes ba9876543210"));
        err.assertHas("the plan is now " + HASH);
        assertFalse(Files.exists(order()));
    }

    @Test
    void givesUpIfTheInstanceStaysSilent() throws IOException {
        reportSilence();
        line.clock = () -> Instant.EPOCH.plusSeconds(seconds.addAndGet(60));

        assertEquals(1, run("", "apply --yes " + HASH));
        out.assertHas(WAITING);
        err.assertHas("there is no plan to apply");
        assertFalse(Files.exists(order()));
    }

    @Test
    void waitsNeitherForAnUnnamedPlanNorForWhatNeedsAPerson() throws IOException {
        reportSilence();
        assertEquals(1, run("", "apply --yes"));

        report("recovery blocked: there is a raft/peers.json that the launcher did not write");
        assertEquals(1, run("", "apply --yes " + HASH));
        assertFalse(out.has(WAITING), out::toString);
    }

    /// Plays the operator whenever the command asks the clock.
    private void meanwhile(Executable operator) {
        InstantSource clock = line.clock;
        line.clock = () -> {
            assertDoesNotThrow(operator);
            return clock.instant();
        };
    }

    private void answerOrder(Stage result) throws IOException {
        if (Files.deleteIfExists(order())) {
            new ApplyProgress(HASH, result, "").write(new LauncherFiles(data));
        }
    }

    private void plan() throws IOException {
        report("plan\nBy hand: consul-launcher recovery apply " + HASH + " on i-0000000a");
    }

    private void report(String decision) throws IOException {
        Files.writeString(data.resolve("launcher/report"), "2026-11-22T12:00:00Z\n" + decision + "\n");
    }

    private void reportSilence() throws IOException {
        ObjectNode report = Json.newObject().put("at", "2026-11-22T12:00:00Z");
        report.put("obstacle", BlockedReason.NO_ANSWER.name()).put("text", SILENT);
        Files.writeString(data.resolve("launcher/report"), report.toString());
    }

    private Path order() {
        return data.resolve("launcher/order");
    }

    private int run(String typed, String words) {
        return line.run(data, typed, "recovery", words.isEmpty() ? new String[0] : words.split(" "));
    }
}
