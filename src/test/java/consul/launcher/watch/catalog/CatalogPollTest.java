package consul.launcher.watch.catalog;

import static consul.launcher.testkit.LocalAgent.CATALOG_WARNING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.testkit.FakeCatalog;
import consul.launcher.testkit.RecordedLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class CatalogPollTest {

    private static final String OVER = "the catalog matches this agent again";

    private final FakeCatalog catalog = new FakeCatalog();
    private final RecordedLog log = new RecordedLog();
    private final List<Observation> observations = new ArrayList<>();
    private final CatalogPoll poll = new CatalogPoll(catalog::observe, observations::add, Instant.EPOCH, log.log());

    private int second;
    private boolean isReady = true;

    static List<Arguments> faults() {
        return List.of(
                fault("keeps failing its check", it -> it.setPassing(false)),
                fault("has no check serfHealth", it -> it.hasSerfHealth = false),
                fault("is missing there", it -> it.hasNode = false),
                fault("another node id there (old)", it -> it.nodeId = "old"),
                fault("doesn't have (a, b, c and 1 more)", it -> it.registered = Set.of("a", "b", "c", "d")),
                fault("lacks services there that the agent has (a)", it -> it.local = Set.of("a")));
    }

    private static Arguments fault(String text, Consumer<FakeCatalog> cause) {
        return Arguments.of(text, cause);
    }

    /// Each round begins at another point between two observations.
    @ParameterizedTest
    @MethodSource("faults")
    void warnsOnceWithinThreeMinutesAndSaysWhenItIsOver(String text, Consumer<FakeCatalog> cause) {
        for (int round = 1; round <= 210; round++) {
            log.clear();
            cause.accept(catalog);
            pass(180);
            log.assertHas(text);
            pass(100);
            assertFalse(observations.getLast().holds());

            catalog.repair();
            pass(141);
            assertEquals(List.of(1, 1), List.of(log.count(CATALOG_WARNING), log.count(OVER)), log::toString);
            assertTrue(observations.getLast().holds());
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 10", "20, 5", "21, 21", "2, 30", "60, 24"})
    void warnsOnceOfACheckThatFailsAndPassesInTurn(int failing, int passing) {
        while (second < 1000) {
            catalog.setPassing(second % (failing + passing) >= failing);
            pass(1);
            assertTrue(second < 180 || log.has("open or map"));
        }

        assertEquals(1, log.toString().lines().count(), log::toString);
    }

    @Test
    void ignoresACheckThatFailsForAMinute() {
        for (int round = 0; round < 210; round++) {
            catalog.setPassing(false);
            pass(60);
            catalog.setPassing(true);
            pass(151);
        }

        assertEquals("", log.toString());
    }

    @ParameterizedTest
    @CsvSource({"3, 120", "128, 120", "129, 180", "256, 180", "257, 240", "5000, 480"})
    void waitsAsLongAsConsulsSyncCanTake(int members, int seconds) {
        catalog.members = members;
        for (int round = 0; round < 42; round++) {
            catalog.local = Set.of("service-" + round);
            pass(seconds);
            catalog.repair();
            pass(1);
        }
        assertEquals("", log.toString());

        catalog.local = Set.of("lasting");
        pass(seconds + 90);
        log.assertHas("(lasting)");
    }

    @Test
    void waitsAnewAfterTheAgentWasNotReady() {
        catalog.local = Set.of("a");
        pass(120);
        isReady = false;
        int before = catalog.observed;
        pass(600);
        assertEquals(before, catalog.observed);
        isReady = true;
        pass(120);

        assertEquals("", log.toString());
    }

    @Test
    void neitherWarnsNorEndsAWarningWhileNothingIsKnown() {
        catalog.local = Set.of("a");
        catalog.isDenied = true;
        pass(600);
        assertEquals("", log.toString());

        for (boolean isDenied : List.of(false, true, false)) {
            catalog.isDenied = isDenied;
            pass(180);
        }
        assertEquals(List.of(1, 0), List.of(log.count(CATALOG_WARNING), log.count(OVER)));
    }

    @Test
    void acceptsTheServersOwnServiceAndAnEntryWithoutId() {
        catalog.registered = Set.of("consul");
        catalog.nodeId = "";
        pass(600);

        assertEquals("", log.toString());
    }

    @Test
    void observesAtMostTwiceInAMinute() {
        IntStream.range(0, 60).forEach(minute -> {
            isReady = minute % 10 > 3;
            int before = catalog.observed;
            pass(60);
            assertTrue(catalog.observed - before <= 2);
        });
    }

    private void pass(int seconds) {
        for (int end = second + seconds; second < end; second++) {
            if (second % 5 == 0) {
                poll.poll(isReady, Instant.ofEpochSecond(second));
            }
        }
    }
}
