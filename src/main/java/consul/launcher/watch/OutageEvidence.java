package consul.launcher.watch;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.common.log.Log;
import consul.launcher.watch.dispatch.ServerSearch;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.HealthCheck;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;

/// Distinguishes a survivor of an outage from a new task that the network cuts off. Neither reaches the other voters.
/// The server is a survivor if an earlier task with the same data directory saw the loss of the quorum, or if EC2
/// doesn't report the voters' instances as running.
final class OutageEvidence {

    /// Each search starts an operator.
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(30);

    private final MarkFile mark;
    private final Supplier<ServerSearch> search;
    private final InstantSource clock;
    private final Log log;

    private boolean isMarked;
    private List<String> running = List.of();
    private Instant nextSearch = Instant.MIN;

    OutageEvidence(LauncherFiles files, Supplier<ServerSearch> search, InstantSource clock, Log log) {
        this.mark = MarkFile.quorumLost(files);
        this.search = search;
        this.clock = clock;
        this.log = log.withoutRepetitions();
        this.isMarked = mark.exists();
    }

    /// See [consul.launcher.watch.health.ConditionProbe].
    List<String> runningHosts() {
        if (isMarked) {
            return List.of();
        }
        if (!clock.instant().isBefore(nextSearch)) {
            askEc2();
        }
        return running;
    }

    private void askEc2() {
        ServerSearch result = search.get();
        nextSearch = clock.instant().plus(SEARCH_INTERVAL);
        result.problems().forEach(log::warn);
        running = switch (result) {
            case ServerSearch.Found found -> found.allAddresses();
            case ServerSearch.Unanswered _ -> running;
        };
    }

    /// Records in the data directory, for the next task, whether the quorum is lost. A task whose health check has
    /// never passed doesn't record a loss: otherwise the next task of a failing deployment would pass its health
    /// check.
    void record(HealthCheck health) {
        AgentCondition condition = health.condition().state();
        boolean hasLeader = condition == AgentCondition.WORKING || condition == AgentCondition.VOTE_UNKNOWN;
        try {
            if (!isMarked && health.admitted() && condition == AgentCondition.SURVIVING) {
                mark.write();
                isMarked = true;
            } else if (isMarked && hasLeader) {
                mark.delete();
                isMarked = false;
            }
        } catch (IOException e) {
            log.warn("can't record for the next task whether the quorum is lost: " + e.getMessage());
        }
    }
}
