package consul.launcher.host.process;

import consul.launcher.common.log.Log;
import consul.launcher.common.log.ResourceLimits;
import consul.launcher.host.process.SupervisorListener.Way;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs Consul as a child: passes each signal on exactly once, kills a child that ignores its stop, and returns the
/// child's exit code.
///
/// This is a state machine. Each `on…` method handles one event, on the thread that called [#run].
public final class Supervisor implements AgentControl {

    private static final int STOPPED_WITHOUT_LEAVING = 1;
    private static final int ENDED_BY_TERM = 143;
    private static final int ENDED_BY_KILL = 137;
    private static final int INTERNAL_ERROR = 70;
    private static final int CANNOT_EXECUTE = 126;

    /// The operator is killed well before this time. A pause can only last so long if the disk hangs, or because of a
    /// bug.
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(2);

    /// @param stopTimeout how long the child has to end after a stop signal
    /// @param usr2IsQuit whether the init process sends USR2 instead of QUIT
    /// @param longestPause the time after which the launcher exits if the paused child hasn't been resumed
    public record Options(Duration stopTimeout, Session session, boolean usr2IsQuit, Duration longestPause) {
        public Options(Duration stopTimeout, Session session, boolean usr2IsQuit) {
            this(stopTimeout, session, usr2IsQuit, LONGEST_PAUSE);
        }
    }

    private enum Phase {
        RUNNING,
        /// The listener decides whether Consul leaves the cluster.
        DECIDING,
        /// Consul was told to leave, and then ends by itself.
        LEAVING,
        /// Consul has got the stop signal.
        STOPPING,
        /// Consul was killed at the end of its grace, and hasn't ended yet.
        CUT_SHORT,
        /// Consul was killed in order to be started again, and hasn't ended yet.
        PAUSING,
        PAUSED,
        /// Consul has ended after a leave. A launcher that ended now would be restarted, and would join again.
        LEFT,
        ENDED
    }

    private final SupervisedCommand consul;
    private final Options options;
    private final SupervisorListener listener;
    private final Log log;
    private final EventLoop events = new EventLoop();

    /// Fails when Consul has ended for good, so that no request waits for an answer that never comes.
    private final CompletableFuture<Void> lifetime = new CompletableFuture<>();

    private Phase phase = Phase.RUNNING;
    private volatile @Nullable Child child;

    /// The child that [#killAndRestart] has killed last.
    private volatile @Nullable Child toRestart;
    /// The first stop signal; empty until there is one.
    private String stopSignal = "";
    private CompletableFuture<Void> pauseRequest = new CompletableFuture<>();
    private boolean killed;
    private int exitCode;

    public Supervisor(SupervisedCommand consul, Options options, SupervisorListener listener, Log log) {
        this.consul = consul;
        this.options = options;
        this.listener = listener;
        this.log = log;
    }

    /// Starts the command and waits for its end.
    ///
    /// @return the child's exit code, 128+n if signal n ended it; 126 or 127 if it can't be started, as in a shell
    public int run() {
        Consumer<String> receiver = signal -> events.post(() -> onSignal(signal));
        Signals.catchAll(receiver);
        if (options.usr2IsQuit()) {
            Signals.catchUsr2AsQuit(receiver);
        }
        if (Signals.isJvmEnding()) {
            return ENDED_BY_TERM;
        }
        startChild(consul.process());
        if (phase == Phase.ENDED) {
            return exitCode;
        }
        listener.started(() -> events.post(this::onInstanceEnding), this);
        try {
            events.runUntil(() -> phase == Phase.LEFT || phase == Phase.ENDED);
        } finally {
            lifetime.completeExceptionally(new IOException("the launcher is ending"));
            if (child != null) {
                child.abandon();
            }
        }
        log.guard("ending the watch of the agent", listener::stopped);
        if (phase == Phase.LEFT && stopSignal.isEmpty()) {
            log.info("Consul was told to leave and isn't started again; waiting for the end of this instance");
            events.runUntil(() -> !stopSignal.isEmpty());
        }
        return exitCode;
    }

    /// Sends TERM without asking the listener whether the child leaves. May be called from any thread.
    ///
    /// @param grace after this time the child is killed, which counts as its ordinary stop
    public void stopWithoutLeaving(Duration grace) {
        events.post(() -> onStopWithoutLeaving(grace));
    }

    /// The first stop signal, `TERM` or `INT`; an empty string if there was none.
    public String stopSignal() {
        return stopSignal;
    }

    @Override
    public void pause() throws IOException {
        await(this::onPause);
    }

    @Override
    public void resume() throws IOException {
        ProcessBuilder process = prepareRestart();
        await(request -> onResume(process, request));
    }

    @Override
    public void resumeWithout(Set<String> words) throws IOException {
        ProcessBuilder process = prepareRestart();
        process.command(
                process.command().stream().filter(it -> !words.contains(it)).toList());
        await(request -> onResume(process, request));
    }

    @Override
    public Optional<Long> pid() {
        return Optional.ofNullable(child).map(running -> running.process().pid());
    }

    @Override
    public boolean killAndRestart() {
        Child running = child;
        toRestart = running;
        if (running == null || running.send("KILL")) {
            return true;
        }
        toRestart = null;
        return false;
    }

    private ProcessBuilder prepareRestart() {
        log.guard("preparing the restart", consul::beforeRestart);
        return consul.process();
    }

    private void await(Consumer<CompletableFuture<Void>> event) throws IOException {
        CompletableFuture<Void> request = new CompletableFuture<>();
        events.post(() -> event.accept(request));
        try {
            CompletableFuture.anyOf(request, lifetime).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        }
    }

    private void onSignal(String signal) {
        if (signal.equals("TERM") || signal.equals("INT")) {
            onStopSignal(signal);
            return;
        }
        try {
            passOn(signal);
        } catch (RuntimeException | Error e) {
            // The first such signal loads a library, which fails at the limit on open files.
            log.error("can't pass on signal " + signal + ": "
                    + ResourceLimits.describe(e).orElse(e.toString()));
        }
    }

    private void passOn(String signal) {
        switch (signal) {
            case "QUIT", "CONT" -> send(signal);
            case "TSTP" -> {
                // TSTP wouldn't stop Consul, whose session has no terminal.
                send("STOP");
                PosixSignal.send(ProcessHandle.current().pid(), "STOP");
            }
            default -> {
                // A Consul that is shutting down would abort its graceful leave on another signal.
                if (stopSignal.isEmpty() && phase != Phase.LEAVING) {
                    if (signal.equals("HUP")) {
                        log.guard("preparing the reload", consul::beforeReload);
                    }
                    send(signal);
                }
            }
        }
    }

    private void onStopSignal(String signal) {
        if (!stopSignal.isEmpty()) {
            return;
        }
        stopSignal = signal;
        switch (phase) {
            case RUNNING, DECIDING, LEAVING -> {
                events.startTimer(options.stopTimeout(), this::onStopTimeout);
                listener.stopRequested(signal);
                askHowToEnd();
            }
            case PAUSED -> end(0);
            case STOPPING, CUT_SHORT, PAUSING, LEFT, ENDED -> {}
        }
    }

    private void onStopWithoutLeaving(Duration grace) {
        if (phase != Phase.RUNNING) {
            onStopSignal("TERM");
            return;
        }
        stopSignal = "TERM";
        phase = Phase.STOPPING;
        events.startTimer(grace, this::onGraceOver);
        sendStopSignal(stopSignal);
    }

    private void onGraceOver() {
        phase = Phase.CUT_SHORT;
        send("KILL");
    }

    /// On a terminating instance the container may be stopped too late, or not at all.
    private void onInstanceEnding() {
        askHowToEnd();
    }

    private void onDecision(Way way) {
        if (phase != Phase.DECIDING && phase != Phase.LEAVING) {
            return;
        }
        if (way == Way.LEAVE) {
            phase = Phase.LEAVING;
            events.startTimer(options.stopTimeout(), this::onStopTimeout);
        } else if (stopSignal.isEmpty()) {
            phase = Phase.RUNNING;
            events.cancelTimer();
        } else {
            phase = Phase.STOPPING;
            sendStopSignal(way == Way.INTERRUPT ? "INT" : stopSignal);
        }
    }

    private void onStopTimeout() {
        killed = send("KILL");
        if (killed) {
            BigDecimal seconds =
                    BigDecimal.valueOf(options.stopTimeout().toMillis(), 3).stripTrailingZeros();
            log.error("Consul didn't end within " + seconds.toPlainString()
                    + " s of the stop (CONSUL_STOP_TIMEOUT): killed");
        } else {
            log.error("Consul can't be stopped: the launcher exits, which ends its container");
            end(ENDED_BY_KILL);
        }
    }

    private void onExit(int code) {
        boolean wasKilledToRestart = child == toRestart;
        child = null;
        events.cancelTimer();
        if (phase == Phase.PAUSING) {
            enterPause();
        } else if (phase == Phase.CUT_SHORT || (wasKilledToRestart && !stopSignal.isEmpty() && !killed)) {
            end(STOPPED_WITHOUT_LEAVING);
        } else if (wasKilledToRestart && stopSignal.isEmpty() && phase != Phase.LEAVING) {
            startChild(prepareRestart());
        } else if (phase == Phase.RUNNING && listener.restartsAfter(code)) {
            startChild(prepareRestart());
        } else {
            if (!killed && !wasKilledToRestart) {
                SignalDeath.of(code, stopSignal).ifPresent(log::error);
            }
            exitCode = code;
            phase = phase == Phase.LEAVING ? Phase.LEFT : Phase.ENDED;
        }
    }

    private void onPause(CompletableFuture<Void> request) {
        if (phase == Phase.PAUSED) {
            request.complete(null);
        } else if (phase != Phase.RUNNING) {
            request.completeExceptionally(new IOException("Consul is being stopped already"));
        } else if (send("KILL")) {
            phase = Phase.PAUSING;
            pauseRequest = request;
        } else {
            request.completeExceptionally(new IOException("Consul can't be stopped"));
        }
    }

    private void onResume(ProcessBuilder process, CompletableFuture<Void> request) {
        if (phase == Phase.PAUSED) {
            events.cancelTimer();
            phase = Phase.RUNNING;
            startChild(process);
        }
        if (child != null) {
            request.complete(null);
        } else {
            request.completeExceptionally(new IOException("Consul can't be started"));
        }
    }

    private void onPauseTimeout() {
        log.error("Consul has been stopped for a recovery for "
                + options.longestPause().toSeconds() + " s: the launcher ends, so that its container is restarted");
        end(INTERNAL_ERROR);
    }

    private void startChild(ProcessBuilder process) {
        try {
            child = Child.start(process.inheritIO(), options.session(), options.stopTimeout());
            child.onExit(code -> events.post(() -> onExit(code)));
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            log.error("can't start " + process.command().getFirst() + ": "
                    + ResourceLimits.describe(e).orElse(message));
            end(CANNOT_EXECUTE);
        }
    }

    private void enterPause() {
        if (stopSignal.isEmpty()) {
            phase = Phase.PAUSED;
            events.startTimer(options.longestPause(), this::onPauseTimeout);
            pauseRequest.complete(null);
        } else {
            pauseRequest.completeExceptionally(new IOException("the launcher is being stopped"));
            end(0);
        }
    }

    private void askHowToEnd() {
        if (phase != Phase.RUNNING) {
            return;
        }
        phase = Phase.DECIDING;
        Consumer<Way> decided = way -> events.post(() -> onDecision(way));
        try {
            listener.decide(decided);
        } catch (RuntimeException | Error e) {
            // Consul must get its stop signal even if memory has run out.
            decided.accept(Way.SIGNAL);
            log.bug("deciding whether to leave", e);
        }
    }

    private void sendStopSignal(String signal) {
        try {
            listener.beforeStopSignal().ifPresent(this::shortenStop);
        } catch (RuntimeException | Error e) {
            // Logged after the signal, since there may be no memory for the line.
            events.post(() -> log.bug("preparing the stop", e));
        }
        if (!send(signal)) {
            onStopTimeout();
        }
    }

    private void shortenStop(Duration grace) {
        Runnable cutShort = () -> {
            onGraceOver();
            log.info("Consul still runs " + grace.toMillis() + " ms after its signal, as when another server is"
                    + " silent: killed, which loses no data");
        };
        events.cancelTimer();
        events.startTimer(grace, grace.isZero() ? this::onGraceOver : cutShort);
    }

    /// Returns false if the child runs and the launcher may not signal it.
    private boolean send(String signal) {
        if (child == null || child.send(signal)) {
            return true;
        }
        log.error("can't send signal " + signal + " to process "
                + child.process().pid() + ", which runs as another user: the launcher lacks the capability KILL");
        return false;
    }

    private void end(int code) {
        exitCode = code;
        phase = Phase.ENDED;
    }
}
