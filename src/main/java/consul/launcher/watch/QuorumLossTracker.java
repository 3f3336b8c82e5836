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

/// Tells the health check why a new task reaches too few voters: the quorum is lost, or the network cuts this task off.
/// A survivor of a lost quorum must pass the check, so that ECS keeps it. A task that is cut off must fail, so that the
/// deployment stops.
///
/// The quorum counts as lost if an earlier task has recorded that in the data directory, or if EC2 doesn't list the
/// other voters' instances as running.
final class QuorumLossTracker {

    /// Each search starts an operator.
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(30);

    private final MarkFile mark;
    private final Supplier<ServerSearch> search;
    private final InstantSource clock;
    private final Log log;

    private boolean isLossRecorded;
    private List<String> running = List.of();
    private Instant nextSearch = Instant.MIN;

    QuorumLossTracker(LauncherFiles files, Supplier<ServerSearch> search, InstantSource clock, Log log) {
        this.mark = MarkFile.quorumLost(files);
        this.search = search;
        this.clock = clock;
        this.log = log.withoutRepetitions();
        this.isLossRecorded = mark.exists();
    }

    /// The addresses of the tagged instances that run, whose silence shows a cut of the network. There are none after a
    /// recorded loss of the quorum, since an instance may run and hang.
    List<String> runningHosts() {
        if (isLossRecorded) {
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
            if (!isLossRecorded && health.admitted() && condition == AgentCondition.SURVIVING) {
                mark.write();
                isLossRecorded = true;
            } else if (isLossRecorded && hasLeader) {
                mark.delete();
                isLossRecorded = false;
            }
        } catch (IOException e) {
            log.warn("can't record for the next task whether the quorum is lost: " + e.getMessage());
        }
    }
}
