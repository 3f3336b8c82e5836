package consul.launcher.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.cli.CommandLine;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.RunningSetup;
import consul.launcher.testkit.FakeCatalog;
import consul.launcher.watch.protection.Observations;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CatalogExamTest {

    @TempDir
    private Path directory;

    private final CommandLine command = new CommandLine();
    private final FakeCatalog catalog = new FakeCatalog();

    private Observations ofLauncher = Observations.NONE;
    private Instant now = Instant.EPOCH;
    private LongConsumer atSecond = _ -> {};

    @Test
    void looksOnlyOnceAtASoundAgent() {
        assertDoctor("exec", 0, "ok       has the node web");
        assertEquals(1, catalog.observed);
    }

    @Test
    void takesAFaultFromTheLauncherWithoutWaiting() {
        catalog.local = Set.of("a");
        ofLauncher = ofLauncher.with(Prerequisite.CATALOG_ENTRY.fails("as seen"));

        assertDoctor("supervise", 1, "problem  as seen");
        assertEquals(1, catalog.observed);
    }

    @Test
    void seesARepairBeforeTheLauncherDoes() {
        ofLauncher = ofLauncher.with(Prerequisite.CATALOG_ENTRY.fails("as seen"));

        assertDoctor("supervise", 0, "ok       has the node web");
    }

    @Test
    void keepsTheLaunchersFaultWhileAFlappingCheckPasses() {
        catalog.setPassing(false);
        catalog.setPassing(true);
        ofLauncher = ofLauncher.with(Prerequisite.CATALOG_ENTRY.fails("as seen"));

        assertDoctor("supervise", 1, "problem  as seen");
    }

    @Test
    void callsALastingDifferenceAProblem() {
        catalog.local = Set.of("a");

        assertDoctor("exec", 1, "lacks services there that the agent has (a)");
    }

    @Test
    void waitsForConsulsSync() {
        catalog.local = Set.of("a");
        atSecond = second -> catalog.registered = second < 120 ? Set.of() : Set.of("a");

        assertDoctor("exec", 0, "ok       has the node web");
    }

    @Test
    void findsAFlappingCheckThatPassesAtFirst() {
        catalog.setPassing(false);
        catalog.setPassing(true);
        atSecond = second -> catalog.setPassing(second % 30 < 20);

        assertDoctor("exec", 1, "give it more CPU or memory; otherwise open or map");
    }

    @Test
    void endsWithAWarningIfOneDifferenceFollowsAnother() {
        catalog.local = Set.of("a");
        atSecond = second -> catalog.local = Set.of("a" + second);

        assertDoctor("exec", 0, "Consul may still repair that");
    }

    @Test
    void callsNothingAProblemThatItCanNoLongerSee() {
        catalog.local = Set.of("a");
        atSecond = _ -> catalog.isDenied = true;

        assertDoctor("exec", 0, "not known: permission denied");
    }

    private void assertDoctor(String mode, int exitCode, String text) {
        command.variables.put("CONSUL_LAUNCHER_MODE", mode);
        LauncherContext context = command.context(directory, directory, "");
        var setup = new RunningSetup(
                RunningSetup.assumed(context.settings(), AgentRole.CLIENT).agent(), ofLauncher);
        var report = new DoctorReport(context);

        new CatalogExam(setup, () -> now, this::pass, report).run(catalog::observe);

        command.out.assertHas(text);
        assertEquals(exitCode, report.exitCode(), command.out::toString);
    }

    private void pass(Duration time) {
        now = now.plus(time);
        atSecond.accept(now.getEpochSecond());
    }
}
