package consul.launcher.watch;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiLiveness;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.NodeIdMark;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.time.Sleeper;
import consul.launcher.common.time.Timed;
import consul.launcher.watch.client.ClientRestarts;
import consul.launcher.watch.context.Threads;
import consul.launcher.watch.context.WatchedAgent;
import consul.launcher.watch.disk.DiskWatch;
import consul.launcher.watch.dispatch.DeferredBootstrap;
import consul.launcher.watch.dispatch.Operators;
import consul.launcher.watch.duty.AgentState;
import consul.launcher.watch.duty.AgentStateTracker;
import consul.launcher.watch.duty.ApiFeature;
import consul.launcher.watch.duty.WakeRule;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.health.PendingRestore;
import consul.launcher.watch.health.Readiness;
import consul.launcher.watch.stop.LastSnapshot;
import consul.launcher.watch.stop.LeaveProcedure;
import consul.launcher.watch.stop.TerminationPoll;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Polls a supervised agent regularly. Each step of a poll is a class with its own state. A step that fails logs one
/// line, and is tried again at the next poll.
final class PollLoop {

    /// AWS recommends 5 s for Spot notices, which come two minutes ahead.
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /// The interval for a server with quorum recovery. After 5 s without contact to the leader, its raft log may be
    /// incomplete. Heartbeats come every second, so a poll begins every 4 s.
    private static final Duration SERVER_INTERVAL = Duration.ofSeconds(4);

    /// The interval until the agent is ready, because applications wait for that.
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(1);

    /// Consul opens its API within a second.
    private static final Duration OPENING_INTERVAL = Duration.ofMillis(100);

    private static final int OPENING_ATTEMPTS = 20;

    private final WatchedAgent agent;
    private final Runnable whenInstanceEnds;
    private final LeaveProcedure leave;
    private final BooleanSupplier isEnding;
    private final LastSnapshot lastSnapshot;
    private final Log failures;

    private final LeaderPoll leaderPoll;
    private final ReadinessPoll readiness;
    private final HealthLoop healthLoop;
    private final TerminationPoll termination;
    private final DeadVoterPoll deadVoters;
    private final AgentAccessPoll access;
    private final SnapshotServicePoll snapshotService;
    private final TokenPoll tokens;
    private final ClientRestarts restarts;
    private final AgentStateTracker tracker;
    private final NodeIdMark nodeId;
    private final DeferredBootstrap bootstrap;

    private volatile boolean stopped;
    private boolean hasTakenLastSnapshot;

    /// @param isEnding whether the agent was told to stop or to leave, so that it will lose its leader and its API
    PollLoop(
            WatchedAgent agent,
            Optional<ReadyFile> readyFile,
            NodeIdMark nodeId,
            Runnable whenInstanceEnds,
            LeaveProcedure leave,
            BooleanSupplier isEnding,
            LastSnapshot lastSnapshot,
            Log log) {
        ConsulClient client = agent.client();
        this.agent = agent;
        this.whenInstanceEnds = whenInstanceEnds;
        this.leave = leave;
        this.isEnding = isEnding;
        this.lastSnapshot = lastSnapshot;
        this.failures = log.withoutRepetitions();
        this.leaderPoll = new LeaderPoll(agent.profile(), client, this::mayCloseApi, agent.clock(), log);
        this.readiness = new ReadinessPoll(agent, readyFile, isEnding, log);
        this.restarts = new ClientRestarts(agent.controls().pause(), agent.clock(), log);
        this.healthLoop = new HealthLoop(agent, restarts, isEnding, log);
        this.termination = new TerminationPoll(agent, this::endWithInstance, leave, log);
        this.deadVoters = new DeadVoterPoll(client, healthLoop::explainsMissingLeader, log);
        this.access = new AgentAccessPoll(
                agent.reporting().features(), client, agent.reporting().observations(), log);
        this.tokens = new TokenPoll(client, agent.reporting().observations(), log);
        this.snapshotService = new SnapshotServicePoll(client, agent.clock());
        // Each poll has asked for the leader already.
        Agents agents = new ConsulAgents(client, client::at, /* asksForLeader= */ false);
        this.tracker = new AgentStateTracker(agent.profile(), agents, agent.files(), agent.clock(), log);
        this.nodeId = nodeId;
        Optional<String> owner =
                agent.profile().instanceId().filter(_ -> agent.serverStart().isNewNode());
        this.bootstrap = new DeferredBootstrap(
                agent.serverStart().defersBootstrap(),
                agent.serverStart().mayRestore(),
                owner,
                agents,
                agent.controls().pause(),
                agent.files(),
                log);
    }

    /// Polls until [#stop] is called.
    void run(Sleeper sleeper, Threads threads) throws InterruptedException {
        // Without that thread, health checks ask the agent themselves.
        attempt(() -> healthLoop.start(threads, readiness));
        agent.reporting()
                .statusLine()
                .ifPresent(line -> attempt(() -> threads.start("status", "the status line", failures, line::run)));
        agent.controls().diskWatch().ifPresent(watch -> attempt(() -> start(watch, threads)));
        if (agent.serverStart().defersBootstrap()) {
            awaitOpenApi(sleeper);
        }
        while (!stopped) {
            Instant began = agent.clock().instant();
            poll();
            sleeper.sleep(pauseAfterPoll(began));
        }
    }

    private boolean mayCloseApi() {
        return isEnding.getAsBoolean()
                || PendingRestore.read(agent.files(), Instant.now())
                        .filter(PendingRestore::isUnderWay)
                        .isPresent();
    }

    private void start(DiskWatch watch, Threads threads) {
        threads.start("disk", "watching the disk", failures, () -> watch.run(this::isReady));
    }

    /// Shortens the bootstrap of a new cluster. The bootstrap waits for the servers' operators, and an operator starts
    /// only after its agent has answered a poll.
    private void awaitOpenApi(Sleeper sleeper) throws InterruptedException {
        for (int i = 0; i < OPENING_ATTEMPTS && agent.client().liveness(SHORT_INTERVAL) == ApiLiveness.CLOSED; i++) {
            sleeper.sleep(OPENING_INTERVAL);
        }
    }

    private void poll() {
        attempt(agent.controls().pause()::retryFailedStart);
        attempt(nodeId::poll);
        attempt(this::pollAgent);
        attempt(termination::poll);
        attempt(this::actOnAgentState);
    }

    /// Keeps a failing step from blocking the others. Also catches an OutOfMemoryError, because the next poll may need
    /// less memory.
    private void attempt(Runnable step) {
        failures.guard("watching the agent", step);
    }

    private void actOnAgentState() {
        AgentState agentState = agentState();
        if (agent.reporting().features().contains(ApiFeature.SNAPSHOTS)) {
            attempt(() -> updateSnapshotService(agentState.leader()));
        }
        Operators operators = agent.controls().operators();
        boolean defersBootstrap =
                bootstrap.poll(agentState, operators.hasReplied(Duty.QUORUM) || operators.hasReplied(Duty.BOOTSTRAP));
        boolean awaitsOperator = operators.awaitsFirstTry(Duty.TOKENS);
        Optional<Instant> tokenMissingSince =
                tokens.poll(agentState, tracker.raftLogFault().isPresent(), awaitsOperator);
        dispatch(agentState.withDeferredBootstrap(defersBootstrap).withTokenMissingSince(tokenMissingSince));
    }

    private void updateSnapshotService(Timed<AgentState.Leader> leader) {
        boolean leads = leader.state() == AgentState.Leader.SELF;
        if (!leads && leader.state() != AgentState.Leader.KNOWN) {
            return;
        }
        if (!agent.profile().has(Duty.SNAPSHOT)) {
            snapshotService.pollWithoutDuty(leader.since());
            return;
        }
        if (!leads) {
            snapshotService.follow();
            forgetOwnRounds();
            return;
        }
        snapshotService.lead(leader.since());
    }

    /// What this server found as the leader no longer counts.
    private void forgetOwnRounds() {
        agent.reporting().observations().accept(Prerequisite.SNAPSHOT_ROUND.holds(""));
        try {
            agent.files().delete(LauncherFiles.SNAPSHOT_REPORT);
        } catch (IOException e) {
            failures.warn("can't delete the outdated outcome of this server's last snapshot: " + e.getMessage());
        }
    }

    private AgentState agentState() {
        if (!leaderPoll.hasEverAnswered()) {
            // The agent may be fine and have its API at another address. An operator would then run forever without
            // being able to do anything.
            return AgentState.withoutAgent(agent.clock().instant(), termination.instance());
        }
        return tracker.agentState(termination.instance());
    }

    private void pollAgent() {
        if (agent.controls().pause().isPaused()) {
            return;
        }
        AgentObservation seen = readiness.isReady() ? leaderPoll.observeReadyAgent() : leaderPoll.observeUnreadyAgent();
        track(seen);
        AgentObservation complete = readiness.complete(seen, tracker.raftLogFault());
        readiness.publish(complete);
        if (agent.profile().role() == AgentRole.CLIENT && !isEnding.getAsBoolean()) {
            pollClient(complete);
        }
    }

    private void pollClient(AgentObservation seen) {
        if (Readiness.isReady(seen)) {
            restarts.sawReady();
        }
        agent.startPoll().poll(seen.leader() instanceof ApiAnswer.Unreachable, restarts);
    }

    private void track(AgentObservation seen) {
        if (leave.isLeaving()) {
            tracker.markUnwatched();
            return;
        }
        if (agent.profile().isServer()) {
            deadVoters.poll(seen);
        }
        agent.reporting()
                .formation()
                .ifPresent(formation -> attempt(
                        () -> formation.poll(seen.hasLeader(), agent.clock().instant())));
        access.poll(seen, readiness.isReady(), agent.clock().instant());
        if (access.isOwnAgent()) {
            tracker.update(seen);
        } else {
            tracker.markUnwatched();
        }
    }

    /// Synchronized with [#stop], so that a late poll doesn't overrule the [TerminationHookWait].
    private synchronized void dispatch(AgentState agentState) {
        if (!stopped) {
            agent.controls().operators().update(new WakeRule(agent.profile(), agentState).needs(), agentState);
        }
    }

    /// Takes the last snapshot first, because the server may then leave, and the instance may be terminated without a
    /// stop signal.
    private void endWithInstance() {
        if (!hasTakenLastSnapshot && lastSnapshot.isConfigured() && lastSnapshot.isOnlyVoter()) {
            hasTakenLastSnapshot = true;
            takeLastSnapshot(agent.clock().instant());
        }
        whenInstanceEnds.run();
    }

    /// Takes another last snapshot when the container is stopped, because applications have kept writing since the
    /// termination notice.
    void saveBeforeStop() {
        Instant began = agent.clock().instant();
        if (lastSnapshot.isConfigured() && askWhetherTerminating() && lastSnapshot.isOnlyVoter()) {
            takeLastSnapshot(began);
        }
    }

    /// Synchronized with [#dispatch], which would cancel the request for the snapshot.
    private synchronized void takeLastSnapshot(Instant since) {
        lastSnapshot.take(termination.instance(), since);
    }

    private Duration pauseAfterPoll(Instant began) {
        if (!readiness.isReady()) {
            return SHORT_INTERVAL;
        }
        if (!agent.profile().comparesLogs()) {
            return INTERVAL;
        }
        // The poll's own time counts, so that a slow poll isn't mistaken for lost contact with the leader.
        Duration rest = Duration.between(agent.clock().instant(), began.plus(SERVER_INTERVAL));
        return Collections.max(List.of(rest, SHORT_INTERVAL));
    }

    synchronized void stop() {
        stopped = true;
        readiness.stop();
        healthLoop.stop();
    }

    boolean isReady() {
        return readiness.isReady();
    }

    WatchedAgent agent() {
        return agent;
    }

    Timed<AgentState.Instance> instance() {
        return termination.instance();
    }

    /// Like [#isTerminating], but asks the metadata service now: the stop signal can arrive before a poll has seen the
    /// termination notice.
    boolean askWhetherTerminating() {
        termination.ask();
        return isTerminating();
    }

    boolean isTerminating() {
        return termination.isTerminating();
    }
}
