package consul.launcher.watch;

import consul.launcher.command.AgentRole;
import consul.launcher.config.LeaveMode;
import consul.launcher.config.Log;
import consul.launcher.config.ResourceLimits;
import consul.launcher.config.Sleeper;
import consul.launcher.consul.AgentStatus;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.Member;
import consul.launcher.consul.Readiness;
import consul.launcher.metadata.TerminationNotices;
import consul.launcher.process.AgentControl;
import consul.launcher.process.SupervisorListener;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Polls a supervised agent on one thread: its readiness, termination notices for its instance, its quorum. Decides
/// whether a stop makes the agent leave. A failure is one log line, and the next poll is the retry.
public final class AgentWatch implements SupervisorListener {

    /// AWS recommends every 5 seconds for Spot notices, which come two minutes ahead.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /// Shorter until the agent is ready, since dependents wait for that.
    private static final Duration STARTUP_POLL_INTERVAL = Duration.ofSeconds(1);

    /// Of a server whose quorum is watched: the 5 s without contact after which its log may be incomplete, less the
    /// second between two heartbeats of the leader.
    private static final Duration SERVER_POLL_INTERVAL = Duration.ofSeconds(4);

    /// Half a minute between two requests to an EC2 that doesn't answer still notices a Spot notice in time.
    private static final int MAX_SKIPPED_NOTICE_POLLS = 6;

    /// Limits the delay until the readiness of a client is noticed if its token may not list members.
    private static final int MAX_SKIPPED_LEADER_POLLS = 10;

    /// Polls without a leader that a starting agent has to join its cluster, before the quorum counts as lost.
    private static final int POLLS_TO_JOIN = 5;

    /// Polls without an answer before the log says that the agent's API can't be used.
    private static final int POLLS_TO_ANSWER = 10;

    /// The most that handing leadership over delays a stop. It takes about 0.1 s, but where the other servers stop at
    /// the same moment, Consul may wait 5 s for a successor.
    private static final Duration LONGEST_TRANSFER = Duration.ofSeconds(2);

    private static final ApiAnswer<String> NO_LEADER = new ApiAnswer.Ok<>("");

    /// What the watch needs. Opened when the agent runs, so that none of it delays the start.
    public interface Dependencies {

        ConsulClient agent();

        Optional<TerminationNotices> notices();

        /// The features that use the agent's API, whose ACL rules are checked.
        default Set<Feature> features() {
            return Set.of();
        }

        default Optional<LifecycleHooks> hooks(ConsulClient agent) {
            return Optional.empty();
        }

        /// Recovers a server's quorum, and finds lost servers for a client too; empty if neither is configured.
        default Optional<Quorum> quorum(ConsulClient agent, AgentControl control) {
            return Optional.empty();
        }

        default Optional<FirstJoin> firstJoin(ConsulClient agent) {
            return Optional.empty();
        }

        default Optional<SnapshotSchedule> snapshots(ConsulClient agent) {
            return Optional.empty();
        }
    }

    /// Restores the agent's contact with its cluster. Opened late, and its classes are loaded then.
    public interface Quorum {
        /// Called every 4 or 5 seconds, every second while there is no leader, and never before the last call has
        /// returned. May block, and meanwhile neither readiness nor a termination notice is noticed: for
        /// milliseconds while all is well, about a minute while EC2 and other agents are asked or a recovery is
        /// applied. What it throws is logged.
        void poll(AgentStatus status);
    }

    /// Starts a daemon thread. Fails where a container's limit of threads is reached.
    interface Threads {
        void start(String name, Runnable work);
    }

    private static final Threads START =
            (name, work) -> Thread.ofPlatform().daemon().name(name).start(work);

    private final AgentRole role;
    private final LeaveMode leaveMode;
    private final LeaveProcedure leaveProcedure;
    private final Duration transferLimit;
    private final Dependencies dependencies;
    private final ReadyFile readyFile;
    private final Sleeper sleeper;
    private final Threads threads;
    private final Log log;
    private final Log failures;
    private final Log announcements;
    private final Log readiness;

    private final PollBackoff noticeBackoff = new PollBackoff(1, MAX_SKIPPED_NOTICE_POLLS);
    private final PollBackoff leaderBackoff = new PollBackoff(1, MAX_SKIPPED_LEADER_POLLS);

    private volatile @Nullable ConsulClient agent;
    private volatile @Nullable LifecycleHooks hooks;
    private boolean inService;
    private volatile boolean terminating;
    private volatile boolean leaving;
    private volatile boolean stopped;
    private volatile Optional<SnapshotSchedule> snapshots = Optional.empty();
    private @Nullable Quorum quorum;
    private boolean watchesLog;
    private volatile boolean ready;
    private Duration waitedForLeader = Duration.ZERO;
    private int pollsWithoutLeader;
    private int pollsWithoutAnswer;

    /// @param stopTimeout after which the supervisor kills an agent that was told to leave
    public AgentWatch(
            AgentRole role,
            LeaveMode leaveMode,
            Dependencies dependencies,
            ReadyFile readyFile,
            Duration stopTimeout,
            Log log) {
        this(role, leaveMode, dependencies, readyFile, stopTimeout, Thread::sleep, START, log);
    }

    AgentWatch(
            AgentRole role,
            LeaveMode leaveMode,
            Dependencies dependencies,
            ReadyFile readyFile,
            Duration stopTimeout,
            Sleeper sleeper,
            Threads threads,
            Log log) {
        this.role = role;
        this.leaveMode = leaveMode;
        this.leaveProcedure = new LeaveProcedure(leaveMode, stopTimeout, sleeper, threads, log);
        this.transferLimit = Collections.min(List.of(LONGEST_TRANSFER, stopTimeout.dividedBy(5)));
        this.dependencies = dependencies;
        this.readyFile = readyFile;
        this.sleeper = sleeper;
        this.threads = threads;
        this.log = log;
        this.failures = log.withoutRepetitions();
        this.announcements = log.withoutRepetitions();
        this.readiness = log.withoutRepetitions();
    }

    @Override
    public void started(Runnable whenInstanceEnds, AgentControl control) {
        // The file may be left of a launcher that was killed.
        writeReadyFile(false);
        try {
            threads.start("watch", () -> watch(whenInstanceEnds, control));
        } catch (RuntimeException | Error e) {
            log.error(ResourceLimits.explain(e, "the agent isn't watched because of a bug"));
        }
    }

    @Override
    public void stopRequested() {
        leaveProcedure.stopRequested();
    }

    @Override
    public void decide(Consumer<Way> decided) {
        ConsulClient client = agent;
        if (role != AgentRole.SERVER || !terminating || client == null || leaveMode == LeaveMode.NEVER) {
            // Consul was started with the settings for what CONSUL_LEAVE says, and follows them on a signal.
            decided.accept(Way.SIGNAL);
            return;
        }
        try {
            threads.start("leave", () -> leave(client, decided));
        } catch (RuntimeException | Error e) {
            stopBySignal(e, decided);
        }
    }

    private void leave(ConsulClient client, Consumer<Way> decided) {
        try {
            leaveProcedure.run(client, () -> stopped, way -> {
                leaving = way == Way.LEAVE;
                decided.accept(way);
            });
        } catch (RuntimeException | Error e) {
            stopBySignal(e, decided);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            decided.accept(Way.SIGNAL);
        }
    }

    /// Consul must be stopped after any error, even without the memory for a log line.
    private void stopBySignal(Throwable e, Consumer<Way> decided) {
        decided.accept(Way.SIGNAL);
        log.error(ResourceLimits.explain(e, "a bug in deciding whether to leave"));
    }

    @Override
    public void beforeStopSignal() {
        ConsulClient client = agent;
        if (role != AgentRole.SERVER || client == null) {
            return;
        }
        try {
            new LeadershipTransfer(client, log).run(threads, transferLimit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void stopped() {
        stopped = true;
        snapshots.ifPresent(SnapshotSchedule::stop);
        writeReadyFile(false);
        LifecycleHooks opened = hooks;
        if (leaving && opened != null) {
            opened.completeTermination(leaveProcedure::hasLeft, threads, sleeper);
        }
    }

    private void watch(Runnable whenInstanceEnds, AgentControl control) {
        try {
            ConsulClient client = dependencies.agent();
            agent = client;
            AgentAccessCheck accessCheck = new AgentAccessCheck(dependencies.features(), client, log);
            DeadVoterCheck deadVoters = new DeadVoterCheck(client, log);
            Optional<TerminationNotices> notices = dependencies.notices();
            hooks = dependencies.hooks(client).orElse(null);
            snapshots = dependencies.snapshots(client);
            dependencies.firstJoin(client).ifPresent(this::startFirstJoin);
            while (!stopped) {
                try {
                    AgentStatus status = pollReadiness(client);
                    if (notices.isPresent() && !terminating) {
                        terminating = isTerminating(notices.get());
                    }
                    if (terminating && !stopped && (hooks == null || hooks.mayLeave())) {
                        // With each poll: a leave that would cost the quorum now may be possible later.
                        whenInstanceEnds.run();
                    }
                    if (hooks != null && !stopped && (terminating || inService)) {
                        hooks.poll(terminating, status.hasLeader());
                    }
                    if (role == AgentRole.SERVER && !leaving) {
                        deadVoters.poll(status);
                    }
                    // Last, since it may take a while.
                    if (role != AgentRole.DEV && !terminating && !stopped && accessCheck.isOwnAgent(status)) {
                        pollQuorum(client, control, status);
                    }
                } catch (RuntimeException | Error e) {
                    // An OutOfMemoryError too: the next poll may need less.
                    failures.warn(ResourceLimits.explain(e, "a bug in watching the agent"));
                }
                sleeper.sleep(pause());
            }
        } catch (RuntimeException | Error e) {
            log.error(ResourceLimits.explain(e, "the agent isn't watched because of a bug"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// On a thread of its own, since EC2 or a server may take long to answer.
    private void startFirstJoin(FirstJoin join) {
        try {
            threads.start("join", () -> join.run(sleeper, () -> ready || terminating || stopped));
        } catch (RuntimeException | Error e) {
            log.warn(ResourceLimits.explain(e, "a bug in joining the servers"));
        }
    }

    private Duration pause() {
        if (!ready) {
            return STARTUP_POLL_INTERVAL;
        }
        if (!watchesLog) {
            return POLL_INTERVAL;
        }
        // A slow answer of the leader must not look like a gap in the contact with it.
        boolean wasSlow = waitedForLeader.compareTo(STARTUP_POLL_INTERVAL) >= 0;
        return wasSlow ? STARTUP_POLL_INTERVAL : SERVER_POLL_INTERVAL;
    }

    // ---- readiness

    private AgentStatus pollReadiness(ConsulClient client) {
        AgentStatus status =
                role == AgentRole.CLIENT && !ready ? statusOfStartingClient(client) : client.status(watchesLog);
        if (status.leader() instanceof ApiAnswer.Ok) {
            pollsWithoutAnswer = 0;
        } else if (++pollsWithoutAnswer == POLLS_TO_ANSWER) {
            log.warn(
                    "the agent can't be asked, so this launcher neither knows whether it is ready nor can let it leave: "
                            + status.leader().describe()
                            + ": if its API is elsewhere, set CONSUL_HTTP_ADDR, to https://… for HTTPS, and CONSUL_CACERT");
        }
        boolean isReady = false;
        if (status.hasLeader() && (ready || isOwnAgent(client))) {
            boolean restoreSettled = snapshots.map(it -> it.poll(status)).orElse(true);
            isReady = restoreSettled && reachesLeader(client, status);
        }
        if (isReady) {
            readiness.info("ready: the agent knows a leader");
        } else if (ready && !status.hasLeader()) {
            readiness.info("not ready: the agent knows no leader any more");
        }
        if (ready != isReady) {
            ready = isReady;
            leaderBackoff.reset();
        }
        writeReadyFile(ready);
        return status;
    }

    /// Counts for readiness only. The status keeps its leader, since no quorum is recovered while anybody names one.
    private boolean reachesLeader(ConsulClient client, AgentStatus status) {
        long asked = System.nanoTime();
        Optional<String> problem =
                Readiness.problemReaching(client, status.knownLeader().orElseThrow());
        waitedForLeader = Duration.ofNanos(System.nanoTime() - asked);
        problem.ifPresent(why -> readiness.info("not ready: " + why));
        return problem.isEmpty();
    }

    /// Another agent on the host's network answers until Consul has noticed that its ports are taken.
    private boolean isOwnAgent(ConsulClient client) {
        return role == AgentRole.DEV || !(client.nodeId() instanceof ApiAnswer.Foreign);
    }

    /// The status of a client that isn't ready. Consul logs an error whenever a client without a server is asked for
    /// its leader, so it is only asked once its members include a live server, and less and less often where ACLs
    /// hide them.
    private AgentStatus statusOfStartingClient(ConsulClient client) {
        if (leaderBackoff.skipsPoll()) {
            return AgentStatus.of(NO_LEADER);
        }
        ApiAnswer<List<Member>> members = client.members();
        if (members instanceof ApiAnswer.Denied) {
            leaderBackoff.failed();
        }
        return AgentStatus.of(
                members instanceof ApiAnswer.Denied || members instanceof ApiAnswer.Refused
                        ? client.leader()
                        : members.then(
                                seen -> seen.stream().anyMatch(Member::isLiveServer) ? client.leader() : NO_LEADER));
    }

    private synchronized void writeReadyFile(boolean isReady) {
        try {
            readyFile.set(isReady && !stopped);
        } catch (IOException e) {
            failures.warn("can't keep the readiness for health checks, which then ask the agent: " + e);
        }
    }

    // ---- termination notices

    private boolean isTerminating(TerminationNotices notices) {
        if (noticeBackoff.skipsPoll()) {
            return false;
        }
        return switch (notices.check()) {
            case TerminationNotices.NoNotice none -> {
                inService = none.inService();
                noticeBackoff.reset();
                yield false;
            }
            case TerminationNotices.Notice notice -> {
                // A notice stays for minutes, and after one of hibernation others may follow.
                announcements.warn("EC2 announces: " + notice.description());
                yield notice.isFinal();
            }
            case TerminationNotices.Failed failed -> {
                noticeBackoff.failed();
                failures.warn("can't ask EC2 whether this instance goes away: " + String.join("; ", failed.attempts()));
                yield false;
            }
        };
    }

    // ---- quorum

    private void pollQuorum(ConsulClient client, AgentControl control, AgentStatus status) {
        if (quorum == null && (status.hasLeader() || ++pollsWithoutLeader > POLLS_TO_JOIN)) {
            Optional<Quorum> opened = dependencies.quorum(client, control);
            watchesLog = opened.isPresent() && role == AgentRole.SERVER;
            quorum = opened.orElse(_ -> {});
        }
        if (quorum != null) {
            quorum.poll(status);
        }
    }
}
