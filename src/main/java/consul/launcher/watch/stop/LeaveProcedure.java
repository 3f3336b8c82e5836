package consul.launcher.watch.stop;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.servers.VoterProgress;
import consul.launcher.agent.servers.Voters;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.common.time.Sleeper;
import consul.launcher.host.process.SupervisorListener.Way;
import consul.launcher.watch.context.Threads;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.stop.LeavePolicy.LeaveDecision;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Makes a server leave the cluster. The server transfers its leadership, is removed from the raft configuration, and
/// only then leaves the gossip pool and exits.
public final class LeaveProcedure {

    /// Timeout of the request to leave. Usually the stop timeout ends the wait first.
    private static final Duration LEAVE_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /// The time between two removals. The leader may add the server again as a non-voter. Autopilot promotes every
    /// 10 s, so the server is usually removed again before it becomes a voter.
    private static final Duration REMOVAL_INTERVAL = Duration.ofMillis(500);

    private final LeaveMode mode;
    private final Duration stopTimeout;
    private final VoterProgress progress;
    private final Sleeper sleeper;
    private final Threads threads;
    private final Log log;
    private final Log decisions;
    private final Log failures;
    private final Log removals;

    private volatile boolean stopRequested;
    private volatile boolean leaving;
    private volatile @Nullable RaftRemoval lastRemoval;

    /// @param stopTimeout after which the supervisor kills an agent that was told to leave
    public LeaveProcedure(
            LeaveMode mode, Duration stopTimeout, VoterProgress progress, Sleeper sleeper, Threads threads, Log log) {
        this.mode = mode;
        this.stopTimeout = stopTimeout;
        this.progress = progress;
        this.sleeper = sleeper;
        this.threads = threads;
        this.log = log;
        this.decisions = log.withoutRepetitions();
        this.failures = log.withoutRepetitions();
        this.removals = log.withoutRepetitions();
    }

    public boolean appliesTo(DutyProfile agent) {
        return agent.isServer() && mode != LeaveMode.NEVER;
    }

    /// Whether the agent has been told to leave.
    public boolean isLeaving() {
        return leaving;
    }

    /// Autopilot's servers, for a server that waits for its turn to leave. A stop has no time to watch the voters, and
    /// goes by these observations. Empty during a leave and without a leader, since Consul would hold the request,
    /// and then log an error.
    ApiAnswer<List<AutopilotServer>> observeServers(ConsulClient agent) {
        ApiAnswer<List<AutopilotServer>> none = new ApiAnswer.Ok<>(List.of());
        return leaving ? none : agent.leader().then(leader -> leader.isEmpty() ? none : progress.observe(agent));
    }

    /// The container is being stopped, so there will be no later attempt.
    public void stopRequested() {
        stopRequested = true;
    }

    /// The leave of a server whose instance is being terminated, if [LeavePolicy] allows it. Blocks until the agent has
    /// left, or it is clear that it won't leave.
    ///
    /// @param ended whether the agent's process has ended
    /// @param decided as in [consul.launcher.host.process.SupervisorListener#decide]
    public void run(ConsulClient agent, BooleanSupplier ended, Consumer<Way> decided) throws InterruptedException {
        if (!leave(agent, ended, decided)) {
            giveUp(decided);
        }
    }

    /// Like [#run], for a server whose Consul would leave on its stop signal, by gossip alone. Servers that do so
    /// together can pass the leadership among themselves, and all stay voters. A server that can't be removed gets
    /// the signal after all.
    public void runInsteadOfSignal(ConsulClient agent, BooleanSupplier ended, Consumer<Way> decided)
            throws InterruptedException {
        Optional<RaftRemoval> removal = awaitRemoval(agent);
        if (removal.isEmpty() || !leaveGossip(agent, removal.get(), ended, decided)) {
            giveUp(decided);
        }
    }

    private void giveUp(Consumer<Way> decided) {
        leaving = false;
        decided.accept(Way.SIGNAL);
    }

    /// Whether the server is out of the raft configuration, after its Consul has exited. If not, logs what to do.
    public boolean hasLeft() {
        RaftRemoval removal = lastRemoval;
        if (removal == null) {
            return false;
        }
        boolean confirmed = removal.isConfirmed();
        if (!confirmed) {
            failures.warn(removal.advice());
        }
        return confirmed;
    }

    private boolean leave(ConsulClient agent, BooleanSupplier ended, Consumer<Way> decided)
            throws InterruptedException {
        ApiAnswer<AgentSelf> answer = agent.self();
        if (!(answer instanceof ApiAnswer.Ok(AgentSelf self))) {
            decisions.info("not leaving the cluster: the servers' health is unknown: " + answer.describe());
            return false;
        }
        LeaveDecision decision = decide(agent, self);
        if (!decision.leaves()) {
            decisions.info("not leaving the cluster: " + decision.reason());
            return false;
        }
        decisions.info("leaving the cluster: " + decision.reason());
        RaftRemoval removal = new RaftRemoval(agent, self, removals);
        transferAndRemove(agent, removal);
        boolean canWait = mode != LeaveMode.ALWAYS && !stopRequested;
        if (canWait && removal.isWorthRepeating()) {
            // The cluster may still need this server's vote. The next poll decides again.
            return false;
        }
        return leaveGossip(agent, removal, ended, decided);
    }

    /// Empty if the server is still in the raft configuration. Each try includes the transfer, since another stopping
    /// server may have made this one the leader.
    private Optional<RaftRemoval> awaitRemoval(ConsulClient agent) throws InterruptedException {
        long end = System.nanoTime() + stepLimit().toNanos();
        ApiAnswer<AgentSelf> answer = agent.self();
        if (!(answer instanceof ApiAnswer.Ok(AgentSelf self))) {
            log.info("this server leaves by gossip alone: " + answer.describe());
            return Optional.empty();
        }
        RaftRemoval removal = new RaftRemoval(agent, self, removals);
        transferAndRemove(agent, removal);
        while (removal.isWorthRepeating() && !removal.isOnlyVoter() && System.nanoTime() - end < 0) {
            sleeper.sleep(REMOVAL_INTERVAL);
            transferAndRemove(agent, removal);
        }
        return Optional.of(removal).filter(RaftRemoval::isRemoved);
    }

    private void transferAndRemove(ConsulClient agent, RaftRemoval removal) throws InterruptedException {
        new LeadershipTransfer(agent, log).run(threads, stepLimit());
        lastRemoval = removal;
        removal.removeIfListed();
    }

    /// The time for a step before the leave. Consul needs most of the stop timeout for the leave itself.
    private Duration stepLimit() {
        return stopTimeout.dividedBy(5);
    }

    /// Uses the API, never a signal. A removal breaks raft's connections, and a Consul that leaves on a signal
    /// takes the SIGPIPE for a second signal, and exits at once.
    private boolean leaveGossip(ConsulClient agent, RaftRemoval removal, BooleanSupplier ended, Consumer<Way> decided)
            throws InterruptedException {
        CountDownLatch answered = new CountDownLatch(1);
        threads.start("removal", "leaving the raft configuration", log, () -> keepRemoved(removal, answered));
        try {
            leaving = true;
            decided.accept(Way.LEAVE);
            return tellToLeave(agent, ended);
        } finally {
            answered.countDown();
        }
    }

    /// Gathers the facts for the policy. Needs the ACL rule `operator = "read"`.
    private LeaveDecision decide(ConsulClient agent, AgentSelf self) {
        if (mode == LeaveMode.ALWAYS) {
            return LeaveDecision.leave("CONSUL_LEAVE=always");
        }
        ApiAnswer<String> leader = agent.leader();
        if (!(leader instanceof ApiAnswer.Ok(String address))) {
            return LeavePolicy.unknown(leader.describe());
        }
        if (address.isEmpty()) {
            return LeaveDecision.stay("there is no leader to take this server out of the raft configuration");
        }
        Predicate<Voters> allowLeave =
                voters -> LeavePolicy.decide(voters, self.nodeId()).leaves();
        // A stopping server needs its time for the leave.
        ApiAnswer<Voters> judged = progress.judge(agent, () -> !stopRequested, allowLeave);
        ApiAnswer<Voters> current = judged.then(voters -> withoutRemoved(voters, agent));
        if (!(current instanceof ApiAnswer.Ok(Voters voters))) {
            return LeavePolicy.unknown(current.describe());
        }
        // A stopping server's vote ends either way, and it gets no later attempt.
        Voters counted = stopRequested ? voters.withBenefitOfDoubt() : voters;
        return LeavePolicy.decide(counted, self.nodeId());
    }

    /// For up to 2 s autopilot still lists a server that has been removed.
    private static ApiAnswer<Voters> withoutRemoved(Voters voters, ConsulClient agent) {
        return agent.raftIds().map(ids -> voters.only(voter -> ids.contains(voter.id())));
    }

    private void keepRemoved(RaftRemoval removal, CountDownLatch until) throws InterruptedException {
        while (!until.await(REMOVAL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
            removal.removeIfListed();
        }
    }

    /// Repeats a request that didn't reach the agent, for up to half of the stop timeout. After that, the next poll may
    /// decide to leave again.
    private boolean tellToLeave(ConsulClient agent, BooleanSupplier ended) throws InterruptedException {
        long end = System.nanoTime() + stopTimeout.toNanos() / 2;
        ApiAnswer<String> answer = agent.leave(LEAVE_TIMEOUT);
        while (isNotReceived(answer) && !ended.getAsBoolean() && System.nanoTime() - end < 0) {
            sleeper.sleep(RETRY_INTERVAL);
            answer = agent.leave(LEAVE_TIMEOUT);
        }
        // An agent that has left may exit before it answers. An agent that hangs is killed after the stop timeout.
        if (!(answer instanceof Failed) || answer.isLate()) {
            return true;
        }
        if (!ended.getAsBoolean()) {
            failures.error("the agent can't be told to leave: " + answer.describe());
        }
        return false;
    }

    /// Whether the request never reached the agent: the connection failed, or the agent's connection limit is reached.
    private static boolean isNotReceived(ApiAnswer<String> answer) {
        if (answer instanceof ApiAnswer.Refused<String> refused) {
            return refused.status() == 429 || refused.status() == 503;
        }
        return answer instanceof ApiAnswer.Unreachable<String> unreachable && !unreachable.sent();
    }
}
