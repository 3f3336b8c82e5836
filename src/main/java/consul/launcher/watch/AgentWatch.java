package consul.launcher.watch;

import consul.launcher.agent.api.ApiLiveness;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.data.NodeIdMark;
import consul.launcher.agent.data.SnapshotParts;
import consul.launcher.agent.servers.VoterProgress;
import consul.launcher.common.files.FileErrors;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.common.time.Sleeper;
import consul.launcher.host.process.AgentControl;
import consul.launcher.host.process.SupervisorListener;
import consul.launcher.watch.context.Threads;
import consul.launcher.watch.context.WatchedAgent;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.stop.ClientDrain;
import consul.launcher.watch.stop.LastSnapshot;
import consul.launcher.watch.stop.LeadershipTransfer;
import consul.launcher.watch.stop.LeaveProcedure;
import consul.launcher.watch.stop.SnapshotBeforeStop;
import consul.launcher.watch.stop.TerminationHookWait;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Connects the supervisor to the launcher's work beside a running Consul: runs the [PollLoop] on a thread, and decides
/// whether the agent leaves the cluster when it is stopped. If anything here fails, Consul keeps running and can still
/// be stopped.
public final class AgentWatch implements SupervisorListener {

    /// The longest time for each step of a server's stop: the leadership transfer, the raft snapshot, and Consul's
    /// shutdown. Together they stay below the 10 s that Docker gives a container. A transfer takes about 0.1 s, but
    /// Consul may wait 5 s for a successor if the other servers stop at the same moment.
    private static final Duration LONGEST_STEP = Duration.ofSeconds(2);

    /// By default the container is killed 5 s after Consul's stop timeout.
    private static final Duration LONGEST_HOOK_WAIT = Duration.ofSeconds(4);

    private final Function<AgentControl, WatchedAgent> opener;
    private final LeaveMode leaveMode;
    private final Duration stopTimeout;
    private final LeaveProcedure leave;
    private final Optional<ReadyFile> readyFile;
    private final NodeIdMark nodeId;
    private final Duration stepLimit;
    private final Sleeper sleeper;
    private final Threads threads;
    private final Log log;

    /// By the system's clock, as the names of raft's snapshots are.
    private final Instant beforeConsul = Instant.now();

    /// Null until the `opener` has returned.
    private volatile @Nullable PollLoop loop;
    private volatile boolean stopped;
    /// Empty until there is one.
    private volatile String stopSignal = "";

    /// @param opener is called on the watch's thread once Consul runs, since it may wait for the metadata service
    /// @param stopTimeout after which the supervisor kills an agent that was told to leave
    public AgentWatch(
            Function<AgentControl, WatchedAgent> opener,
            LeaveMode leaveMode,
            Optional<ReadyFile> readyFile,
            NodeIdMark nodeId,
            Duration stopTimeout,
            Sleeper sleeper,
            Threads threads,
            Log log) {
        this.opener = opener;
        this.leaveMode = leaveMode;
        this.stopTimeout = stopTimeout;
        this.leave = new LeaveProcedure(leaveMode, stopTimeout, new VoterProgress(), sleeper, threads, log);
        this.readyFile = readyFile;
        this.nodeId = nodeId;
        this.stepLimit = Collections.min(List.of(LONGEST_STEP, stopTimeout.dividedBy(5)));
        this.sleeper = sleeper;
        this.threads = threads;
        this.log = log;
    }

    @Override
    public void started(Runnable whenInstanceEnds, AgentControl control) {
        String activity = "the watch of the agent, which has ended";
        log.guard(activity, () -> threads.start("watch", activity, log, () -> watch(whenInstanceEnds, control)));
    }

    private void watch(Runnable whenInstanceEnds, AgentControl control) throws InterruptedException {
        WatchedAgent agent = opener.apply(control);
        var lastSnapshot = new LastSnapshot(agent, stopTimeout.dividedBy(2), sleeper, log);
        PollLoop opened =
                new PollLoop(agent, readyFile, nodeId, whenInstanceEnds, leave, this::isEnding, lastSnapshot, log);
        loop = opened;
        if (!stopped) {
            opened.run(sleeper, threads);
        }
    }

    private boolean isEnding() {
        return !stopSignal.isEmpty() || leave.isLeaving();
    }

    @Override
    public void stopRequested(String signal) {
        stopSignal = signal;
        leave.stopRequested();
    }

    @Override
    public void decide(Consumer<Way> decided) {
        PollLoop current = loop;
        if (current != null && isDrained(current.agent().profile())) {
            var drain = new ClientDrain(current.agent(), stopTimeout, sleeper, log);
            decideOnThread(() -> decided.accept(drain.run(current::askWhetherTerminating)), decided);
        } else if (current != null
                && current.isTerminating()
                && leave.appliesTo(current.agent().profile())) {
            decideOnThread(() -> leave.run(current.agent().client(), () -> stopped, decided), decided);
        } else if (current != null && isServerThatLeavesOnSignal(current.agent())) {
            decideOnThread(() -> leave.runInsteadOfSignal(current.agent().client(), () -> stopped, decided), decided);
        } else {
            // Consul was started with the leave settings that match CONSUL_LEAVE, and follows them when it gets the
            // signal.
            decided.accept(Way.SIGNAL);
        }
    }

    private boolean isServerThatLeavesOnSignal(WatchedAgent agent) {
        return agent.profile().isServer() && agent.stopping().leaveSignals().contains(stopSignal);
    }

    private boolean isDrained(DutyProfile agent) {
        return agent.role() == AgentRole.CLIENT && leaveMode == LeaveMode.WITH_INSTANCE;
    }

    private void decideOnThread(Threads.Work procedure, Consumer<Way> decided) {
        try {
            threads.start("leave", () -> follow(procedure, decided));
        } catch (RuntimeException | Error e) {
            stopBySignal(e, decided);
        }
    }

    private void follow(Threads.Work procedure, Consumer<Way> decided) {
        try {
            procedure.run();
        } catch (RuntimeException | Error e) {
            stopBySignal(e, decided);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            decided.accept(Way.SIGNAL);
        }
    }

    /// Reports the decision before it logs, because logging may fail for lack of memory.
    private void stopBySignal(Throwable e, Consumer<Way> decided) {
        decided.accept(Way.SIGNAL);
        log.bug("deciding whether to leave", e);
    }

    @Override
    public Optional<Duration> beforeStopSignal() {
        PollLoop current = loop;
        if (current == null) {
            return Optional.empty();
        }
        if (!current.agent().profile().isServer()) {
            stopOperator(current.agent());
            return Optional.empty();
        }
        // Asked first, since a poll during the transfer may find no leader.
        boolean hasCurrentState = current.isReady();
        current.saveBeforeStop();
        stopOperator(current.agent());
        try {
            new LeadershipTransfer(current.agent().client(), log).run(threads, stepLimit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        WatchedAgent server = current.agent();
        if (server.client().liveness(stepLimit) != ApiLiveness.ALIVE) {
            // Consul hangs, or is still starting.
            return Optional.empty();
        }
        Optional<Duration> grace = graceOf(server);
        var snapshot = new SnapshotBeforeStop(server.client(), snapshotParts(server), grace.isPresent(), log);
        boolean mustKill = hasCurrentState && snapshot.run(threads, stepLimit);
        return mustKill ? Optional.of(Duration.ZERO) : grace;
    }

    private SnapshotParts snapshotParts(WatchedAgent server) {
        return new SnapshotParts(server.files().files(), beforeConsul);
    }

    /// Stops the operator, which would report the agent's planned stop as a fault. That of a leaving agent goes on,
    /// since it may have to complete the termination hook.
    private void stopOperator(WatchedAgent agent) {
        if (!leave.isLeaving()) {
            agent.controls().operators().stop();
        }
    }

    /// The time that a server gets after its signal. One that doesn't leave has nothing left that it must write, but
    /// raft's shutdown waits up to 10 s for each request to a silent server. The steps before the signal cause such
    /// requests: servers that are stopped at the same moment end meanwhile, and their containers' addresses vanish.
    private Optional<Duration> graceOf(WatchedAgent server) {
        return server.stopping().leaveSignals().mayContain(stopSignal) ? Optional.empty() : Optional.of(stepLimit);
    }

    @Override
    public boolean restartsAfter(int exitCode) {
        PollLoop current = loop;
        return current != null && current.agent().controls().pause().consulDied(exitCode);
    }

    @Override
    public void stopped() {
        stopped = true;
        // Consul may have ended before the first poll.
        nodeId.poll();
        PollLoop current = loop;
        if (current == null) {
            return;
        }
        current.stop();
        WatchedAgent agent = current.agent();
        if (agent.profile().isServer() && isEnding()) {
            deleteSnapshotParts(agent);
        }
        if (leave.isLeaving() && current.isTerminating() && agent.profile().has(Duty.TERMINATION_HOOK)) {
            new TerminationHookWait(agent, current.instance(), leave::hasLeft, sleeper, log)
                    .run(threads, LONGEST_HOOK_WAIT);
        } else {
            agent.controls().operators().close();
        }
    }

    /// Deletes what is left of the snapshots that the stop has interrupted.
    private void deleteSnapshotParts(WatchedAgent server) {
        SnapshotParts parts = snapshotParts(server);
        try {
            parts.deleteUnfinished();
            parts.deleteArchives(server.stopping().temporaryDirectory());
        } catch (IOException e) {
            log.info("can't look for the parts of an interrupted raft snapshot: " + FileErrors.describe(e));
        }
    }
}
