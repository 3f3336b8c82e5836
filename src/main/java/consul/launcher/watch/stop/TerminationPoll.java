package consul.launcher.watch.stop;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.time.Backoff;
import consul.launcher.common.time.Timed;
import consul.launcher.host.metadata.TerminationNotices;
import consul.launcher.watch.context.WatchedAgent;
import consul.launcher.watch.duty.AgentState;
import java.time.Duration;
import java.util.List;

/// Asks the metadata service whether the instance is being terminated. If so, makes a server leave the cluster.
public final class TerminationPoll {

    /// A metadata service that doesn't answer is asked every half minute. That is often enough to see a Spot
    /// interruption notice in time.
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private final WatchedAgent agent;
    private final Runnable whenInstanceEnds;
    private final LeaveProcedure leave;
    private final Log announcements;
    private final Log failures;
    private final Backoff backoff = Backoff.afterFailures(LONGEST_PAUSE);

    private volatile Timed<AgentState.Instance> instance;

    public TerminationPoll(WatchedAgent agent, Runnable whenInstanceEnds, LeaveProcedure leave, Log log) {
        this.agent = agent;
        this.whenInstanceEnds = whenInstanceEnds;
        this.leave = leave;
        this.announcements = log.withoutRepetitions();
        this.failures = log.withoutRepetitions();
        this.instance = new Timed<>(AgentState.Instance.RUNNING, agent.clock().instant());
    }

    public Timed<AgentState.Instance> instance() {
        return instance;
    }

    public boolean isTerminating() {
        return instance.state() == AgentState.Instance.TERMINATING;
    }

    public void poll() {
        if (!backoff.isPaused(agent.clock().instant())) {
            ask();
        }
        // A client keeps running until it is stopped.
        if (isTerminating() && agent.profile().isServer() && isTimeToLeave()) {
            // Repeated at each poll, because a leave that would lose the quorum now may be possible later.
            whenInstanceEnds.run();
        }
    }

    /// Thread-safe.
    public synchronized void ask() {
        if (agent.stopping().notices().isEmpty() || isTerminating()) {
            return;
        }
        switch (agent.stopping().notices().get().check()) {
            case TerminationNotices.NoNotice none -> {
                backoff.reset();
                enter(none.inService() ? AgentState.Instance.IN_SERVICE : AgentState.Instance.RUNNING);
            }
            case TerminationNotices.Notice notice -> {
                announcements.info("EC2 announces: " + notice.description());
                if (notice.isFinal()) {
                    enter(AgentState.Instance.TERMINATING);
                }
            }
            case TerminationNotices.Failed failed -> {
                backoff.failed(agent.clock().instant());
                failures.warn("can't ask EC2 whether this instance is being terminated: "
                        + String.join("; ", failed.attempts()));
            }
        }
    }

    private void enter(AgentState.Instance state) {
        instance = instance().update(state, agent.clock().instant());
    }

    /// A server waits for its turn to leave only if a termination hook keeps the instance running meanwhile.
    private boolean isTimeToLeave() {
        if (!agent.profile().has(Duty.TERMINATION_HOOK)) {
            return true;
        }
        Duration waited = Duration.between(instance.since(), agent.clock().instant());
        boolean mayHaveNonVoter = switch (leave.observeServers(agent.client())) {
            case Ok(List<AutopilotServer> servers) -> !servers.stream().allMatch(AutopilotServer::voter);
            case ApiAnswer.Failed<?> failure -> failure.isTemporary();
        };
        boolean mayLead = switch (agent.client().self()) {
            case Ok(AgentSelf self) -> self.isLeader();
            case ApiAnswer.Failed<?> failure -> failure.isTemporary();
        };
        return !LeavePolicy.waitsForItsTurn(mayLead, mayHaveNonVoter, waited);
    }
}
