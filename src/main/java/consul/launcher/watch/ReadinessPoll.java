package consul.launcher.watch;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.log.Log;
import consul.launcher.common.time.Backoff;
import consul.launcher.watch.context.WatchedAgent;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.health.Readiness;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Completes each poll's [AgentObservation], logs when the agent's [Readiness] changes, and updates the [ReadyFile].
final class ReadinessPoll {

    /// Limits how late the launcher notices that the same leader is reachable again.
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

    private final WatchedAgent agent;
    private final Optional<ReadyFile> file;
    private final BooleanSupplier isEnding;
    private final Log changes;
    private final Log failures;

    private final Backoff backoff = Backoff.afterFailures(LONGEST_PAUSE);
    private volatile AgentObservation latest = AgentObservation.NONE;
    private ApiAnswer<String> lastRead = AgentObservation.NONE.leader();
    private boolean stopped;

    ReadinessPoll(WatchedAgent agent, Optional<ReadyFile> file, BooleanSupplier isEnding, Log log) {
        this.agent = agent;
        this.isEnding = isEnding;
        this.file = file;
        this.changes = log.withoutRepetitions();
        this.failures = log.withoutRepetitions();
    }

    /// Makes the requests that decide whether the agent is ready.
    ///
    /// @param begun an observation that so far has only the agent's answer about its leader
    /// @param raftLogFault why this server must not answer requests from its raft log
    AgentObservation complete(AgentObservation begun, Optional<AgentCondition> raftLogFault) {
        boolean wasReady = isReady();
        if (wasReady || !begun.knownLeader().equals(latest.knownLeader())) {
            backoff.reset();
        }
        if (!begun.hasLeader()) {
            return begun;
        }
        return completeWithLeader(begun.withFault(raftLogFault), wasReady);
    }

    /// Makes this observation the one that `ready` and the health check go by.
    void publish(AgentObservation seen) {
        boolean wasReady = isReady();
        latest = seen;
        logChange(wasReady);
        writeFile();
    }

    private AgentObservation completeWithLeader(AgentObservation seen, boolean wasReady) {
        if (!wasReady && isAnotherAgent()) {
            return seen.withAnotherAgent(true);
        }
        if (Readiness.obstacle(seen).isPresent()) {
            return seen;
        }
        AgentObservation withRead = seen.withLeaderRead(readFromLeader());
        if (!Readiness.isReady(withRead)) {
            return withRead;
        }
        if (!wasReady && hasChangedLeader(seen)) {
            return seen;
        }
        return withRead;
    }

    /// Logs nothing for an agent that hasn't found its first leader yet.
    private void logChange(boolean wasReady) {
        Optional<String> problem = Readiness.problem(latest);
        if (problem.isEmpty()) {
            changes.info("ready: the agent knows a leader");
        } else if (isEnding.getAsBoolean()) {
            changes.info("not ready: the agent is stopping");
        } else if (latest.hasLeader()) {
            changes.info("not ready: " + problem.get());
        } else if (wasReady && latest.hasAnswered()) {
            changes.info("not ready: the agent knows no leader any more");
        } else if (wasReady) {
            changes.info("not ready: the agent can't be asked for its leader: " + problem.get());
        }
    }

    /// Thread-safe.
    AgentObservation latest() {
        return latest;
    }

    boolean isReady() {
        return Readiness.isReady(latest);
    }

    /// Deletes the ready file, and keeps later polls from writing it again. Thread-safe.
    synchronized void stop() {
        stopped = true;
        writeFile();
    }

    /// The read may have been answered by a newly elected leader. This server's raft log hasn't been compared with that
    /// leader's log yet.
    private boolean hasChangedLeader(AgentObservation seen) {
        return agent.profile().comparesLogs() && !agent.client().leader().equals(seen.leader());
    }

    /// Consul logs each failed read as an error, so an unreachable leader is tried less and less often. A skipped poll
    /// returns the previous answer, and so does each poll of an agent that is stopping.
    private ApiAnswer<String> readFromLeader() {
        if (isEnding.getAsBoolean() || backoff.isPaused(agent.clock().instant())) {
            return lastRead;
        }
        lastRead = agent.client().readFromLeader(Readiness.LEADER_READ_TIMEOUT);
        if (Readiness.reachesLeader(lastRead)) {
            backoff.reset();
        } else {
            backoff.failed(agent.clock().instant());
        }
        return lastRead;
    }

    /// With host networking, another agent can answer at this address until Consul notices that its ports are taken.
    private boolean isAnotherAgent() {
        return agent.profile().role() != AgentRole.DEV && agent.client().nodeId() instanceof ApiAnswer.Foreign;
    }

    private synchronized void writeFile() {
        try {
            if (file.isPresent()) {
                file.get().set(isReady() && !stopped);
            }
        } catch (IOException e) {
            failures.warn("can't update the ready file, so health checks will ask the agent: " + e);
        }
    }
}
