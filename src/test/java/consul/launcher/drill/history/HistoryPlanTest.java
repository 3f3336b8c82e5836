package consul.launcher.drill.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.drill.history.HistoryPlan.ClientFault;
import consul.launcher.drill.history.HistoryPlan.Event;
import consul.launcher.drill.history.HistoryPlan.ServerFault;
import consul.launcher.drill.history.HistoryPlan.Step;
import consul.launcher.drill.history.HistoryPlan.TotalLoss;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The events that the scenario `history` draws from a seed.
final class HistoryPlanTest {

    @Test
    void aSeedRepeatsItsEvents() {
        assertEquals(HistoryPlan.of(7), HistoryPlan.of(7));
    }

    @Test
    void tenSeedsInARowRestoreTwiceInEachMode() {
        List<String> modes = plans(10).stream()
                .filter(plan -> eventsOf(plan).contains(TotalLoss.RESTORE))
                .map(HistoryPlan::restoreMode)
                .sorted()
                .toList();

        assertEquals(List.of("advise", "advise", "auto", "auto"), modes);
    }

    @Test
    void tenSeedsInARowRetireAServerWithoutAWriterAtLeastTwice() {
        long count = plans(10).stream()
                .filter(plan -> !plan.hasWriter() && eventsOf(plan).contains(ServerFault.RETIRE))
                .count();

        assertTrue(count >= 2, count + " such histories");
    }

    @Test
    void fiveSeedsInARowStallTheLeaderAtLeastTwice() {
        long count = plans(5).stream()
                .filter(plan -> eventsOf(plan).contains(ServerFault.STALLED_LEADER))
                .count();

        assertTrue(count >= 2, count + " such histories");
    }

    @Test
    void everyHistoryStrikesAClient() {
        for (HistoryPlan plan : plans(1000)) {
            assertTrue(eventsOf(plan).stream().anyMatch(ClientFault.class::isInstance), plan::toString);
        }
    }

    @Test
    void singleFaultsNeverTerminateAllOfTheFirstServers() {
        Set<Event> fatal = Set.of(ServerFault.TERMINATE, ServerFault.RETIRE, ServerFault.HANG);
        for (HistoryPlan plan : plans(1000)) {
            long places = plan.steps().stream()
                    .filter(step -> fatal.contains(step.event()))
                    .map(Step::place)
                    .distinct()
                    .count();

            assertTrue(places < HistoryPlan.SERVERS, plan::toString);
        }
    }

    private static List<HistoryPlan> plans(int count) {
        return LongStream.rangeClosed(1, count).mapToObj(HistoryPlan::of).toList();
    }

    private static List<Event> eventsOf(HistoryPlan plan) {
        return plan.steps().stream().map(Step::event).toList();
    }
}
