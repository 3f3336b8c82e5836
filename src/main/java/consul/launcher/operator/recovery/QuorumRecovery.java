package consul.launcher.operator.recovery;

import consul.launcher.config.Durations;
import consul.launcher.config.Log;
import consul.launcher.config.RecoveryMode;
import consul.launcher.config.RecoverySettings;
import consul.launcher.config.ResourceLimits;
import consul.launcher.consul.AgentStatus;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.RaftServer;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import consul.launcher.process.AgentControl;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Watches whether the cluster of this server has a leader, and recovers a lost quorum as the [QuorumPolicy]
/// decides, in the steps of docs/recovery.md. Whatever fails on the way is taken back, and Consul is started as before.
public class QuorumRecovery {

    /// How often EC2 and the other servers are asked until the confirmation time is over: when EC2 first says
    /// terminated bounds the loss, and a leader that another server saw begins the confirmation time anew.
    private static final Duration CLUSTER_POLL_INTERVAL = Duration.ofSeconds(5);

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(60);

    /// Consul is stopped no longer than that for the second check: blank servers take a server that they can't reach
    /// for 63 s for one without peers, and could found a cluster of their own.
    private static final Duration MAX_STOP_TIME = Duration.ofSeconds(20);

    /// Consul needs 6.5 s to elect itself with its default `raft_multiplier`; a slow disk and a large snapshot
    /// more.
    private static final Duration MAX_ELECTION_TIME = Duration.ofMinutes(2);

    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(20);
    private static final Duration REFUSED_INTERVAL = Duration.ofMinutes(2);

    /// A plan that Consul took in.
    ///
    /// @param lastIndex of the old log, which must be applied again
    private record Verification(RecoveryPlan plan, long lastIndex, Instant end) {}

    private interface FileAction {
        void run() throws IOException;
    }

    private final RecoverySettings settings;
    private final String instanceId;
    private final RecoveryFiles files;
    private final AgentControl control;
    private final InstantSource clock;
    private final Log log;
    private final SnapshotCollector collector;
    private final Agents agents;
    private final CoverageLog coverage;
    private final FatalPlans fatalPlans;

    private RaftCheckpoint checkpoint;

    private boolean opened;

    private boolean running = true;

    /// Whether the state since the last outage is known.
    private boolean hasServerState;

    private Optional<Instant> leaderlessSince = Optional.empty();
    private Instant nextRefresh = Instant.MIN;

    /// When EC2 may be asked again, and how often it was asked for a failed server since there is a leader.
    private Instant nextClusterPoll = Instant.MIN;

    private int clusterPolls;

    /// When to decide again, how often it led nowhere, and how often Consul was stopped for nothing.
    private Instant nextDecision = Instant.MIN;

    private int attempts;
    private int stops;
    private Optional<Verification> verification = Optional.empty();

    /// The [Decision#key] that was reported last; empty text after a leader was seen.
    private String reported = "";

    private boolean hasReport;

    private final Set<String> warnings = new HashSet<>();

    public QuorumRecovery(
            RecoverySettings settings,
            String instanceId,
            RecoveryFiles files,
            Agents agents,
            Ec2InstanceLookup ec2,
            AgentControl control,
            InstantSource clock,
            Log log) {
        this.settings = settings;
        this.instanceId = instanceId;
        this.files = files;
        this.control = control;
        this.clock = clock;
        this.log = log;
        this.collector = new SnapshotCollector(settings, instanceId, files, agents, ec2, clock, this::warnOnce);
        this.agents = agents;
        this.coverage = new CoverageLog(log);
        this.fatalPlans = new FatalPlans(files, log);
        this.checkpoint = new RaftCheckpoint(agents);
    }

    /// The regular poll, every 4 seconds, every second while there is no leader. Blocks while facts are gathered,
    /// for about half a minute at worst, and while a plan is applied, for the time of a copy of the raft directory.
    /// However it ends, Consul runs afterwards. If it can't be started, that is logged and tried again with every
    /// poll.
    public void poll(AgentStatus status) {
        try {
            if (!opened) {
                open();
            }
            collector.polled(status.hasLeader());
            if (verification.isPresent()) {
                verify(verification.get());
                return;
            }
            if (status.hasLeader()) {
                watch(status.knownLeader().get(), status.sinceContact());
            } else {
                waitForLeader();
            }
            attempt("an operator's order can't be read", this::takeOrder);
        } catch (IOException e) {
            warnOnce("the quorum can't be watched, which is tried with every poll: " + e.getMessage());
        } finally {
            startAgain();
        }
    }

    /// Reads what an earlier launcher kept, but for an order and a report. A disk that is full or read-only for a
    /// moment doesn't end the watch for months.
    private void open() throws IOException {
        collector.open(files.loadLedger(clock.instant(), log));
        files.delete(RecoveryFiles.ORDER);
        files.delete(RecoveryFiles.REPORT);
        Optional<String> owner = files.read(RecoveryFiles.OWNER);
        if (owner.isPresent() && !instanceId.isEmpty() && !owner.get().equals(instanceId)) {
            log.warn("the data directory " + files.data() + " was written by " + owner.get() + ", this is " + instanceId
                    + ": automatic quorum recovery is off for this server");
        }
        opened = true;
    }

    // ---- with a leader

    private void watch(String leader, Optional<Duration> contact) throws IOException {
        if (!reported.isEmpty()) {
            log.info("there is a leader again");
        }
        if (leaderlessSince.isPresent() || !reported.isEmpty()) {
            forgetOutage();
        }
        if (hasReport) {
            files.delete(RecoveryFiles.REPORT);
            hasReport = false;
        }
        if (!clock.instant().isBefore(nextRefresh)) {
            nextRefresh = clock.instant().plus(REFRESH_INTERVAL);
            if (collector.refresh(!hasServerState)) {
                adoptData();
                verifyInterrupted();
                hasServerState = true;
            } else if (collector.isRefused()) {
                nextRefresh = clock.instant().plus(REFUSED_INTERVAL);
            }
            coverage.update(collector.gaps());
        }
        collector.watchLog(leader, contact);
        if (!collector.hasUnproven()) {
            clusterPolls = 0;
            nextClusterPoll = Instant.MIN;
        } else if (!clock.instant().isBefore(nextClusterPoll)) {
            // A death that is proven before the quorum is lost costs no time afterwards, and bounds the loss.
            nextClusterPoll = clock.instant().plus(Durations.backoff(FIRST_PAUSE, MAX_PAUSE, clusterPolls++));
            collector.pollCluster();
        }
    }

    private void forgetOutage() {
        leaderlessSince = Optional.empty();
        nextClusterPoll = Instant.MIN;
        nextDecision = Instant.MIN;
        clusterPolls = 0;
        attempts = 0;
        stops = 0;
        reported = "";
        hasServerState = false;
        nextRefresh = Instant.MIN;
        checkpoint = new RaftCheckpoint(agents);
        warnings.clear();
    }

    /// Marks the data as this instance's once there is a leader, unless it belongs to an instance already.
    private void adoptData() throws IOException {
        if (!instanceId.isEmpty() && files.read(RecoveryFiles.OWNER).isEmpty()) {
            files.write(RecoveryFiles.OWNER, instanceId + "\n");
        }
    }

    private void verifyInterrupted() throws IOException {
        Optional<String> applied = files.applied();
        if (applied.isPresent() && collector.self().isPresent()) {
            String missing = missing(files.plannedIds(), collector.self().get());
            closePlan("plan " + applied.get() + " was cut off after Consul took it in; "
                    + (missing.isEmpty() ? "verified" : "not as planned: " + missing));
        }
    }

    // ---- without one

    private void waitForLeader() throws IOException {
        Instant now = clock.instant();
        if (leaderlessSince.isEmpty()) {
            leaderlessSince = Optional.of(now);
            nextClusterPoll = now;
        }
        boolean outlastsElection = !now.isBefore(leaderlessSince.get().plus(RecoverySettings.LEAST_CONFIRMATION));
        if (outlastsElection && collector.hasHadLeader()) {
            checkpoint.take();
        }
        Instant confirmed = leaderlessSince.get().plus(settings.confirmation());
        if (!now.isBefore(confirmed)) {
            if (!now.isBefore(nextDecision)) {
                decide("");
            }
            return;
        }
        if (!hasReport) {
            report(Optional.of(confirmed), "");
        }
        if (!now.isBefore(nextClusterPoll)) {
            nextClusterPoll = now.plus(CLUSTER_POLL_INTERVAL);
            collector.pollCluster();
        }
    }

    private void takeOrder() throws IOException {
        Optional<String> order = files.read(RecoveryFiles.ORDER);
        if (order.isPresent()) {
            files.delete(RecoveryFiles.ORDER);
            log.info("an operator orders plan " + order.get());
            decide(order.get());
        }
    }

    /// Gathers everything, reports what it allows, and applies the plan if the mode or an operator says so.
    ///
    /// @param ordered the hash of the plan that an operator wants applied; empty text if none
    private void decide(String ordered) {
        Decision decision;
        try {
            decision = decide(collector.collect(running));
            if (decision instanceof Decision.Recover(RecoveryPlan plan)) {
                decision = fatalPlans.objection(plan.hash()).orElse(decision);
            }
        } catch (IOException | RuntimeException | Error e) {
            decision = failed(BlockedReason.NOT_GATHERED, "", e);
        }
        boolean onlyTimeIsMissing =
                decision instanceof Decision.Blocked blocked && blocked.reason() == BlockedReason.PROOF_INCOMPLETE;
        attempts = onlyTimeIsMissing ? 0 : attempts + 1;
        nextDecision = clock.instant().plus(Durations.backoff(FIRST_PAUSE, MAX_PAUSE, Math.max(0, attempts - 1)));
        say(onlyTimeIsMissing || decision instanceof Decision.NotNeeded ? log::info : log::warn, decision);
        if (decision instanceof Decision.Recover(RecoveryPlan plan)) {
            if (mayApply(plan, ordered)) {
                apply(plan, ordered);
            } else if (!plan.isVoterHere()) {
                // The voter restarts meanwhile, and doesn't answer.
                nextDecision = clock.instant().plus(MAX_PAUSE);
            }
        } else if (settings.mode() == RecoveryMode.AUTO
                && decision instanceof Decision.Blocked blocked
                && blocked.reason() == BlockedReason.NO_SURVIVOR
                && collector.hasDeadMember()) {
            forgetDeadServers();
        }
    }

    /// Restarts Consul on a server without data, after every server with data was lost. Until then it takes the dead
    /// ones that gossip remembers for founders of the new cluster, which with too many of them never has a leader.
    private void forgetDeadServers() {
        log.warn("restarting Consul, which would found a new cluster together with the dead servers that it remembers");
        attempt("Consul can't be stopped", () -> {
            control.stop();
            running = false;
        });
        stoppedForNothing();
    }

    /// Overridden by the simulator, to show what happens without a guard.
    Decision decide(RecoveryFacts snapshot) {
        return QuorumPolicy.decide(snapshot);
    }

    private boolean mayApply(RecoveryPlan plan, String ordered) {
        return plan.hash().equals(ordered) || (settings.mode() == RecoveryMode.AUTO && plan.isAutomatic());
    }

    /// Applies a plan, if everything is the same with Consul stopped.
    private void apply(RecoveryPlan plan, String ordered) {
        BlockedReason step = BlockedReason.STOP_FAILED;
        try {
            checkpoint.retryIfDenied();
            // Copying can take minutes: the agent is asked all the while, since a gap begins the confirmation anew.
            files.prepareBackup(plan.hash(), () -> {
                collector.hasLeader();
                return clock.instant();
            });
            if (collector.hasLeader()) {
                return;
            }
            log.warn("stopping Consul for a quorum recovery");
            Instant stopped = clock.instant();
            control.stop();
            running = false;

            step = BlockedReason.NOT_GATHERED;
            Decision again = decide(collector.collect(false));
            if (!clock.instant().isBefore(stopped.plus(MAX_STOP_TIME))) {
                throw new IOException(
                        "the second check took longer than " + MAX_STOP_TIME.toSeconds() + " s with Consul stopped");
            }
            if (!(again instanceof Decision.Recover(RecoveryPlan same)
                    && same.hash().equals(plan.hash())
                    && mayApply(same, ordered))) {
                say(log::warn, again);
                stoppedForNothing();
                return;
            }

            step = BlockedReason.APPLY_FAILED;
            record("applying plan " + plan.hash() + "\n" + plan.text());
            files.apply(plan.hash(), plan.peersJson(), clock);
            log.warn("the raft state from before is in " + plan.backupDirectory() + "; starting Consul with plan "
                    + plan.hash());
            control.start(exitCode -> fatalPlans.takeBackAfterExit(plan.hash(), exitCode));
            running = true;
            long lastIndex =
                    collector.self().map(self -> self.raft().lastIndex()).orElse(0L);
            verification = Optional.of(
                    new Verification(plan, lastIndex, clock.instant().plus(MAX_ELECTION_TIME)));
        } catch (IOException | RuntimeException | Error e) {
            // A bug, too, is a failure like any other: Consul must run again.
            say(
                    step == BlockedReason.NOT_GATHERED ? log::warn : log::error,
                    failed(step, step == BlockedReason.APPLY_FAILED ? plan.peersFile() : "", e));
            stoppedForNothing();
        } finally {
            startAgain();
            attempt(
                    "what was copied for a quorum recovery that was given up can't be deleted",
                    () -> files.discardBackup(plan.hash()));
        }
    }

    /// Waits ever longer, so that a cause that shows only while Consul is stopped doesn't stop it every minute.
    private void stoppedForNothing() {
        nextDecision = clock.instant().plus(MAX_PAUSE.multipliedBy(1L << Math.min(stops, 5)));
        stops++;
    }

    /// Starts Consul as it was before, if it is stopped. Where a peers.json of ours can't be taken back it isn't
    /// started, since it would take in a plan that may no longer hold.
    private void startAgain() {
        if (running) {
            return;
        }
        attempt("Consul can't be started again, which is tried with every poll", () -> {
            try {
                files.takeBack();
            } catch (IOException e) {
                if (files.peersFile() == RecoveryFiles.PeersFile.OURS) {
                    throw e;
                }
                warnOnce(
                        "what is left of a quorum recovery that was given up can't be cleared away: " + e.getMessage());
            }
            control.start();
            running = true;
        });
    }

    private void verify(Verification applied) throws IOException {
        RecoveryPlan plan = applied.plan();
        Optional<Decision> fatal = fatalPlans.objection(plan.hash());
        if (fatal.isPresent()) {
            verification = Optional.empty();
            attempt(
                    "the audit log can't be written",
                    () -> record("plan " + plan.hash() + " failed: Consul died of it"));
            say(log::error, fatal.get());
            stoppedForNothing();
            return;
        }
        String missing = missing(applied);
        if (missing.isEmpty()) {
            closePlan("plan " + plan.hash() + " is verified: there is a leader, every entry up to "
                    + applied.lastIndex() + " is applied, the servers are as planned");
            log.warn("recovered by plan " + plan.hash() + "; loss: "
                    + plan.loss().text());
            verification = Optional.empty();
            forgetOutage();
        } else if (!clock.instant().isBefore(applied.end())) {
            verification = Optional.empty();
            attempt(
                    "the audit log can't be written",
                    () -> record("plan " + plan.hash() + " is not verified: " + missing));
            say(
                    log::error,
                    new Decision.Blocked(BlockedReason.VERIFY_FAILED, List.of(plan.backupDirectory()), missing));
            stoppedForNothing();
        }
    }

    /// What isn't as planned; empty if all is.
    private String missing(Verification applied) {
        if (!collector.hasLeader()) {
            return "there is no leader";
        }
        ApiAnswer<AgentReport> answer = collector.askSelf();
        if (!(answer instanceof ApiAnswer.Ok<AgentReport>(AgentReport self))) {
            return answer.describe();
        }
        long index = self.raft().appliedIndex();
        return index < applied.lastIndex()
                ? "entry " + index + " is applied, the log had " + applied.lastIndex()
                : missing(applied.plan().raftIds(), self);
    }

    private static String missing(Set<String> planned, AgentReport self) {
        Set<String> missing = new TreeSet<>(planned);
        self.raft().configuration().stream().map(RaftServer::id).forEach(missing::remove);
        return missing.isEmpty() ? "" : "the configuration lacks " + String.join(", ", missing);
    }

    /// That it can't be written down is no reason to doubt the plan.
    private void closePlan(String text) {
        attempt("the audit log can't be written", () -> {
            record(text);
            files.forgetPlan();
        });
    }

    // ---- what is said

    private static Decision failed(BlockedReason reason, String subject, Throwable e) {
        String why = e instanceof IOException ? String.valueOf(e.getMessage()) : ResourceLimits.explain(e, "a bug");
        return new Decision.Blocked(reason, List.of(subject), why);
    }

    /// Logs a decision and keeps it for `recovery plan`, if it differs from the last one.
    private void say(Consumer<String> level, Decision decision) {
        if (decision.key().equals(reported)) {
            return;
        }
        reported = decision.key();
        String text = decision instanceof Decision.Recover(RecoveryPlan plan)
                ? plan.text() + checkpoint.warning()
                : decision.line() + "\n";
        report(Optional.empty(), text);
        text.lines().filter(line -> !line.isEmpty()).forEach(level);
    }

    private void report(Optional<Instant> until, String text) {
        hasReport = true;
        attempt(
                "consul-launcher recovery won't show what is known",
                () -> files.write(
                        RecoveryFiles.REPORT, OperatorOrders.reportOf(clock.instant(), leaderlessSince, until, text)));
    }

    private void record(String text) throws IOException {
        log.warn(text.lines().findFirst().orElse(""));
        files.appendAudit(clock.instant() + " " + instanceId + " " + text + "\n");
    }

    private void attempt(String problem, FileAction action) {
        try {
            action.run();
        } catch (IOException e) {
            warnOnce(problem + ": " + e.getMessage());
        }
    }

    private void warnOnce(String what) {
        if (warnings.add(what)) {
            log.warn(what);
        }
    }
}
