package consul.launcher.watch.dispatch;

import consul.launcher.agent.config.AgentArguments;
import consul.launcher.agent.data.FatalRecoveryPlans;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.ConsulControl;
import consul.launcher.host.process.AgentControl;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/// Stops and starts Consul, for the operator and for the polls. Consul is started with a recovery plan (a `peers.json`)
/// only if the operator asks for exactly that. Before any other start, the plan's files are removed. Thread-safe.
public final class ConsulPause implements ConsulControl {

    private enum Phase {
        RUNNING,
        STOPPED,
        /// Consul should run with its old state, but the recovery plan's files couldn't be removed yet.
        START_FAILED
    }

    private final AgentControl consul;
    private final LauncherFiles files;
    private final FatalRecoveryPlans fatalPlans;
    private final InstantSource clock;
    private final Log log;

    private volatile Phase phase = Phase.RUNNING;
    /// The hash of the recovery plan that Consul was last started with.
    private volatile Optional<String> plan = Optional.empty();

    /// When Consul was started in order to bootstrap; empty if it runs with its usual command.
    private volatile Optional<Instant> bootstrapsSince = Optional.empty();

    public ConsulPause(AgentControl consul, LauncherFiles files, InstantSource clock, Log log) {
        this.consul = consul;
        this.files = files;
        this.fatalPlans = new FatalRecoveryPlans(files, log);
        this.clock = clock;
        this.log = log.withoutRepetitions();
    }

    @Override
    public synchronized void stop() throws IOException {
        consul.pause();
        phase = Phase.STOPPED;
        plan = Optional.empty();
        bootstrapsSince = Optional.empty();
    }

    @Override
    public synchronized void startAsBefore() throws IOException {
        if (phase == Phase.RUNNING) {
            return;
        }
        phase = Phase.START_FAILED;
        takeBack();
        consul.resume();
        phase = Phase.RUNNING;
    }

    @Override
    public synchronized void startWithPlan(String hash) throws IOException {
        // The operator checks this too, but it doesn't know of a crash that couldn't be recorded because the disk was
        // full.
        Optional<String> incident = fatalPlans.incident(hash);
        if (incident.isPresent()) {
            throw new IOException(incident.get());
        }
        plan = Optional.of(hash);
        consul.resume();
        phase = Phase.RUNNING;
    }

    @Override
    public synchronized void restartToBootstrap() throws IOException {
        stop();
        bootstrapsSince = Optional.of(clock.instant());
        consul.resumeWithout(AgentArguments.DEFERRALS);
        phase = Phase.RUNNING;
    }

    /// Kills a client's Consul and starts it again. Warns if that fails.
    public synchronized void restartClient() {
        try {
            stop();
            consul.resume();
            phase = Phase.RUNNING;
        } catch (IOException e) {
            log.warn("can't restart Consul: " + e.getMessage());
        }
    }

    /// Restarts a Consul that has tried to bootstrap for too long. After the restart it can only join a cluster.
    synchronized void endOverdueBootstrap() throws IOException {
        if (bootstrapsSince.isEmpty()
                || clock.instant().isBefore(bootstrapsSince.get().plus(BOOTSTRAP_ATTEMPT))) {
            return;
        }
        log.warn("Consul hasn't bootstrapped a cluster within " + BOOTSTRAP_ATTEMPT.toSeconds() + " s, and its log"
                + " says why: restarting it, so that it only joins until the next attempt");
        stop();
        startAsBefore();
    }

    public boolean isPaused() {
        return phase != Phase.RUNNING;
    }

    /// Starts Consul if the operator has left it stopped.
    public void operatorEnded() {
        if (isPaused()) {
            log.warn("the operator ended while Consul was stopped: starting Consul with its old state");
            tryStart();
        }
    }

    /// Call at each poll.
    public void retryFailedStart() {
        if (phase == Phase.START_FAILED) {
            tryStart();
        }
    }

    /// Withdraws the recovery plan or the restored snapshot if it has made Consul crash. Returns whether Consul should
    /// be started again.
    public boolean consulDied(int exitCode) {
        return plan.map(hash -> fatalPlans.rollBackAfterExit(hash, exitCode))
                .orElseGet(() -> new RestoreJournal(files).rollBackAfterExit(exitCode, log));
    }

    /// Whether an operator may have written a recovery plan that hasn't been withdrawn.
    boolean mayHavePlan() {
        return isPaused() || plan.isPresent();
    }

    /// Call when the launcher exits. Otherwise a Consul that is started without a launcher would read the leftover
    /// `peers.json`.
    synchronized void takeBackUnusedPlan() {
        try {
            if (isPaused() || files.journal().peersFile() == PeersFile.OURS) {
                takeBack();
                log.warn("the launcher ends during a quorum recovery: the recovery plan is withdrawn");
            }
        } catch (IOException e) {
            log.warn("the recovery plan can't be withdrawn until the next start: " + e.getMessage());
        }
    }

    private void tryStart() {
        try {
            startAsBefore();
        } catch (IOException e) {
            log.warn("Consul can't be started again; each poll retries: " + e.getMessage());
        }
    }

    /// @throws IOException if the recovery plan's `peers.json` is still there. Consul must not read it, because the
    ///     plan may be outdated
    private void takeBack() throws IOException {
        try {
            files.journal().rollBack();
        } catch (IOException e) {
            if (files.journal().peersFile() == PeersFile.OURS) {
                throw e;
            }
            log.warn("can't delete the files of an abandoned quorum recovery: " + e.getMessage());
        }
    }
}
