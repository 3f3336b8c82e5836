package consul.launcher.drill.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.drill.load.Answers;
import consul.launcher.drill.load.Caller.Route;
import consul.launcher.drill.load.KnownService;
import consul.launcher.drill.load.KnownService.Verdict;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How the scenario `ecs-versus-script` counts answers, and judges its results.
final class ScriptComparisonTest {

    private static final KnownService SERVICE = new KnownService("web", List.of("a", "b"));

    @ParameterizedTest
    @CsvSource({"a b, WHOLE", "b a, WHOLE", "a, SHORT", "a a, SHORT", "a c, FOREIGN", "a b c, FOREIGN"})
    void comparesTheWholeSetOfInstances(String answer, Verdict verdict) {
        assertEquals(verdict, SERVICE.judge(List.of(answer.split(" "))));
    }

    @Test
    void tellsAnEmptyAnswerFromAShortOne() {
        assertEquals(Verdict.EMPTY, SERVICE.judge(List.of()));
    }

    @Test
    void leavesTheResolverOutOfTheClientsCount() {
        var answers = new Answers();
        for (Route route : Route.values()) {
            answers.add(route, Verdict.FAILED);
        }

        assertEquals(2, answers.countAtClients(Verdict.FAILED));
    }

    @Test
    void countsShortAndEmptyAnswersOfOneRouteAsIncomplete() {
        var answers = new Answers();
        for (Verdict verdict : Verdict.values()) {
            answers.add(Route.RESOLVER, verdict);
            answers.add(Route.DNS, verdict);
        }

        assertEquals(2, answers.countIncomplete(Route.RESOLVER));
    }

    @Test
    void showsTheMedianAndTheRangeOfAllRuns() {
        var results = new Results();
        for (double seconds : List.of(4.7, 0.3, 0.5)) {
            results.add(Contender.LAUNCHER, Figure.SERVERS_WRITE_GAP, seconds);
            results.add(Contender.TUNED_SCRIPT, Figure.SERVERS_WRITE_GAP, 9);
            results.add(Contender.LAUNCHER, Figure.SERVERS_FEWEST_VOTERS, 3);
        }

        assertEquals("0.5 (0.3–4.7)", results.cell(Contender.LAUNCHER, Figure.SERVERS_WRITE_GAP));
        assertEquals("3", results.cell(Contender.LAUNCHER, Figure.SERVERS_FEWEST_VOTERS));
    }

    /// The values are those of the script with defaults, tuned and leaving, and then the launcher's. A client gets
    /// six lookups a second by each route.
    @ParameterizedTest
    @CsvSource({
        "SERVERS_WRITE_GAP, 9 4 0.3 0.3, true",
        "SERVERS_WRITE_GAP, 9 4 0.3 0.4, false",
        "SERVERS_WRITE_GAP, 9 4 2 1.1, false",
        "SERVERS_FAILED_LOOKUPS, 200 0 5 1, false",
        "SERVERS_DURATION, 100 70 150 90, true",
        "SERVERS_DURATION, 200 200 150 91, false",
        "SERVERS_FEWEST_VOTERS, 2 3 2 2, false",
        "CLIENTS_FAILED_DNS, 300 184 300 196, true",
        "CLIENTS_FAILED_DNS, 300 184 300 197, false",
        "CLIENTS_FAILED_AT_RESOLVER, 5 5 5 1, false"
    })
    void judgesTheLauncherByTheScriptAtItsBest(Figure changed, String values, boolean isReached) {
        Goals goals = goalsWith(changed, values);

        Stream<Goals.Goal> all = Stream.of(goals.ofCorrectness(), goals.ofAbsence(), goals.ofHandover())
                .flatMap(List::stream);
        assertEquals(isReached, all.allMatch(goal -> goal.value() <= goal.most()));
    }

    @ParameterizedTest
    @CsvSource({
        "LOST_WRITES, 0 0 0 1, 1",
        "QUIET_WRONG_ANSWERS, 0 0 0 1, 1",
        "SERVERS_INCOMPLETE, 0 0 0 1, 1",
        "SERVERS_FAILED_AT_RESOLVER, 0 0 0 1, 1",
        "CLIENTS_FAILED_AT_RESOLVER, 0 0 0 1, 1",
        "FOREIGN_ANSWERS, 0 0 0 1, 1",
        "SERVERS_INCOMPLETE, 9 9 9 0, 0",
        "SERVERS_WRITE_GAP, 9 4 0.3 5, 0",
        "SERVERS_DURATION, 100 70 150 200, 0",
        "CLIENTS_WITHOUT_API, 15 15 15 20, 0",
        "CLIENTS_FAILED_DNS, 184 184 184 240, 0"
    })
    void countsLostWritesAndWrongAnswersAsFaultsButNoTime(Figure changed, String values, int faults) {
        assertEquals(faults, goalsWith(changed, values).faults().size());
    }

    private static Goals goalsWith(Figure changed, String values) {
        var results = new Results();
        List<Contender> contenders = List.of(Contender.values());
        for (Contender contender : contenders) {
            double value = Double.parseDouble(values.split(" ", -1)[contenders.indexOf(contender)]);
            for (Figure figure : Figure.values()) {
                double ideal = figure == Figure.SERVERS_FEWEST_VOTERS ? 3 : 0;
                results.add(contender, figure, figure == changed ? value : ideal);
            }
        }
        return new Goals(results);
    }
}
