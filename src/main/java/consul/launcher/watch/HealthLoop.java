package consul.launcher.watch;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.time.Timed;
import consul.launcher.watch.catalog.CatalogPoll;
import consul.launcher.watch.client.ClientRestarts;
import consul.launcher.watch.context.Threads;
import consul.launcher.watch.context.WatchedAgent;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.ConditionProbe;
import consul.launcher.watch.health.HealthCheck;
import consul.launcher.watch.health.HealthFile;
import consul.launcher.watch.health.PendingRestore;
import consul.launcher.watch.protection.Protections;
import consul.launcher.watch.raftlog.RaftLogStallPoll;
import consul.launcher.watch.raftlog.RaftLogStallProbe;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// Keeps the [HealthFile] of a supervised agent up to date, and restarts a client that hangs. Runs on its own thread,
/// because it waits a long time for agents that don't answer, and the [PollLoop] must continue meanwhile. The
/// [CatalogPoll] and the [RaftLogStallPoll] run here for the same reason: their requests can wait for a leader.
final class HealthLoop {

    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /// The interval until the health check first passes, because a deployment waits for that.
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(2);

    private static final Duration CERTIFICATE_INTERVAL = Duration.ofSeconds(30);

    private static final String LOST = "lost client";

    private final WatchedAgent agent;
    private final ClientRestarts restarts;
    private final BooleanSupplier isEnding;
    private final QuorumLossTracker quorumLoss;
    private final ConditionProbe probe;
    private final RaftLogStallPoll stall;
    private final Log log;
    private final Log failures;

    private volatile HealthCheck health;
    private volatile boolean stopped;
    private boolean passed;
    private CompletableFuture<Void> look = CompletableFuture.completedFuture(null);
    private Instant lookedAtCertificates = Instant.now();

    HealthLoop(WatchedAgent agent, ClientRestarts restarts, BooleanSupplier isEnding, Log log) {
        this.agent = agent;
        this.restarts = restarts;
        this.isEnding = isEnding;
        this.quorumLoss = new QuorumLossTracker(agent.files(), agent.controls().serverSearch(), agent.clock(), log);
        boolean searchesByTag = agent.profile().has(Duty.REJOIN);
        this.probe = new ConditionProbe(
                agent.profile().role(),
                agent.client(),
                () -> PendingRestore.read(agent.files(), Instant.now()),
                agent.reporting().certificates(),
                searchesByTag ? quorumLoss::runningHosts : List::of);
        var stallProbe = new RaftLogStallProbe(agent.client(), agent.files().data());
        this.stall = new RaftLogStallPoll(
                stallProbe, this::hasDiskStalledSince, agent.clock().instant(), log);
        this.log = log;
        this.failures = log.withoutRepetitions();
        this.health = HealthCheck.starting(agent.clock().instant());
    }

    /// Starts a thread that checks the agent until [#stop] is called.
    void start(Threads threads, ReadinessPoll readiness) {
        Optional<HealthFile> healthFile = agent.reporting().healthFile();
        Optional<CatalogPoll> catalog = agent.reporting().catalog();
        if (healthFile.isPresent() || catalog.isPresent()) {
            threads.start("health", "the health loop", log, () -> run(healthFile, catalog, readiness));
        }
    }

    private void run(Optional<HealthFile> healthFile, Optional<CatalogPoll> catalog, ReadinessPoll readiness)
            throws InterruptedException {
        // Write the file now, because the first check can take many seconds. Without the file, the command `health`
        // asks the agent directly, and has less information than this loop.
        healthFile.ifPresent(file -> publish(file, agent.clock().instant()));
        while (!stopped) {
            healthFile.ifPresent(file -> failures.guard("checking the agent's health", () -> check(file, readiness)));
            catalog.ifPresent(poll -> compareCatalog(poll, readiness));
            if (agent.profile().isServer()) {
                lookForStall(readiness);
            }
            Thread.sleep(health.admitted() || healthFile.isEmpty() ? INTERVAL : SHORT_INTERVAL);
        }
    }

    private void compareCatalog(CatalogPoll catalog, ReadinessPoll readiness) {
        boolean syncs = readiness.isReady() && !isEnding.getAsBoolean();
        failures.guard(
                "comparing the catalog with the agent",
                () -> catalog.poll(syncs, agent.clock().instant()));
    }

    private void lookForStall(ReadinessPoll readiness) {
        boolean hasLeader = readiness.latest().hasLeader() && !isEnding.getAsBoolean();
        failures.guard(
                "comparing the raft log with the leader's",
                () -> stall.poll(hasLeader, agent.clock().instant()));
    }

    private boolean hasDiskStalledSince(Instant time) {
        return agent.controls()
                .diskWatch()
                .filter(disk -> disk.hasStalledSince(time))
                .isPresent();
    }

    private void check(HealthFile file, ReadinessPoll readiness) {
        AgentCondition condition = probe.find(readiness.latest(), health);
        Instant now = agent.clock().instant();
        health = health.after(condition, now);
        quorumLoss.record(health);
        if (condition == AgentCondition.CUT_OFF || health.isLockedOutBeforeFirstPass(now)) {
            failures.warn(health.problem());
        } else if (condition == AgentCondition.EXPIRED) {
            failures.warn(condition.text());
        }
        warnIfLost(now);
        lookAtCertificates();
        if (health.hangs(now) && agent.profile().role() == AgentRole.CLIENT) {
            restartClient(now);
        }
        logChange(health.passes(now));
        publish(file, now);
    }

    private void publish(HealthFile file, Instant now) {
        try {
            file.publish(health, now);
        } catch (IOException e) {
            failures.warn("can't update the health file, so health checks will ask the agent: " + e);
        }
    }

    /// On a thread of its own, since the certificates' disk may stall.
    private void lookAtCertificates() {
        Instant before = lookedAtCertificates;
        Instant now = Instant.now();
        if (look.isDone() && Duration.between(before, now).abs().compareTo(CERTIFICATE_INTERVAL) >= 0) {
            lookedAtCertificates = now;
            look = CompletableFuture.runAsync(
                    () -> warnOfExpiry(before, now), Thread.ofPlatform().daemon()::start);
        }
    }

    /// Warns when a renewal becomes overdue, and when the expiry passes. The start has logged what held then.
    private void warnOfExpiry(Instant before, Instant now) {
        agent.reporting()
                .certificates()
                .overdue(now)
                .filter(end -> !end.problem(now).equals(end.problem(before)))
                .flatMap(end -> end.problem(now))
                .ifPresent(problem -> log.warn(problem.line()));
    }

    /// A restart would find the servers, but in an outage a client with TLS would then wait for its certificate.
    private void warnIfLost(Instant now) {
        Timed<AgentCondition> condition = health.condition();
        if (condition.state() == AgentCondition.WORKING) {
            log.faults().clear(LOST);
        } else if (condition.state() == AgentCondition.NO_SERVER
                && condition.hasLasted(HealthCheck.CONFIRMATION, now)
                && !agent.profile().rejoins()) {
            log.warnOnce(LOST, LOST, Protections.LOST_CLIENT.line());
        }
    }

    /// The launcher restarts the client because the instance's applications have no other agent, and ECS would take
    /// minutes to replace the task.
    private void restartClient(Instant now) {
        String fault = "the agent doesn't answer any more";
        if (restarts.allows(ClientRestarts.Remedy.SAME_COMMAND, fault)) {
            log.warn(fault + ": killing Consul, and starting it again");
            health = health.after(AgentCondition.CLIENT_CLOSED, now);
            restarts.restart();
        }
    }

    private void logChange(boolean passes) {
        if (passes && !passed) {
            log.info("healthy: " + health.condition().state().text());
        } else if (passed && !passes) {
            log.warn(health.problem());
        }
        passed = passes;
    }

    /// Whether this server lacks a leader for another reason than dead voters.
    boolean explainsMissingLeader() {
        AgentCondition condition = health.condition().state();
        return condition.isLockedOut()
                || condition == AgentCondition.CUT_OFF
                || condition == AgentCondition.AWAITS_RESTORE;
    }

    void stop() {
        stopped = true;
    }
}
