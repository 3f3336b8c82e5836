package consul.launcher.drill.load;

import consul.launcher.drill.load.Caller.Route;
import consul.launcher.drill.load.KnownService.Verdict;
import java.util.Arrays;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/// The counts of what one cluster has answered in one phase of `ScriptComparison`. Any thread may add to them.
public final class Answers {

    private record Answer(Route route, Verdict verdict) {}

    private final Queue<Answer> all = new ConcurrentLinkedQueue<>();

    public void add(Route route, Verdict verdict) {
        all.add(new Answer(route, verdict));
    }

    /// Counts the answers of the clients' own ports, which leaves the resolver out.
    public long countAtClients(Verdict verdict) {
        return count(Route.DNS, verdict) + count(Route.HTTP, verdict);
    }

    public long countByAnyRoute(Verdict... verdicts) {
        return all.stream()
                .map(Answer::verdict)
                .filter(Arrays.asList(verdicts)::contains)
                .count();
    }

    /// Counts the short and the empty answers.
    public long countIncomplete(Route route) {
        return count(route, Verdict.SHORT) + count(route, Verdict.EMPTY);
    }

    public long count(Route route, Verdict verdict) {
        return Collections.frequency(all, new Answer(route, verdict));
    }

    private long total(Route route) {
        return all.stream().filter(answer -> answer.route() == route).count();
    }

    @Override
    public String toString() {
        return Arrays.stream(Route.values())
                .filter(route -> total(route) > 0)
                .map(this::describe)
                .collect(Collectors.joining(", "));
    }

    private String describe(Route route) {
        return "%d failed, %d foreign, %d short and %d empty of %d by %s"
                .formatted(
                        count(route, Verdict.FAILED),
                        count(route, Verdict.FOREIGN),
                        count(route, Verdict.SHORT),
                        count(route, Verdict.EMPTY),
                        total(route),
                        route);
    }
}
