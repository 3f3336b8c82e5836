package consul.launcher.process;

import consul.launcher.config.Log;
import consul.launcher.config.ResourceLimits;
import consul.launcher.process.SupervisorListener.Way;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/// Runs Consul as a child: passes each signal on exactly once, ends a child that ignores its stop, and returns the
/// child's exit code. Whatever happens is an event in a queue, and the thread that called [#run] handles one after
/// the other; no other thread touches the state.
public final class Supervisor implements AgentControl {

    private static final String SECOND_QUIT = "USR2";

    /// Signals that end a JVM unless it catches them, while Go's runtime, and so Consul, ignores them (rule 28).
    /// They aren't set to be ignored, since Consul would inherit that.
    private static final List<String> IGNORED = List.of("USR2", "ALRM", "VTALRM", "IO", "PWR", "PROF", "XCPU");

    private static final long NONE = Long.MAX_VALUE;

    /// The exit codes of a process that TERM and KILL ended.
    private static final int STOPPED = 143;
    private static final int KILLED = 137;

    /// How often the supervisor checks that the thread which had Consul stopped still lives, to start it again, and
    /// the exit code if it doesn't: an internal error, as `sysexits.h` numbers it.
    private static final Duration STOPPED_CHECK = Duration.ofSeconds(1);

    private static final int ABANDONED = 70;

    /// How the child is run.
    ///
    /// @param stopTimeout how long the child has to end after a stop signal
    /// @param ownSession whether `setsid` can be used
    /// @param usr2IsQuit whether the init in front sends USR2 for QUIT, which a JVM can't catch
    public record Options(Duration stopTimeout, boolean ownSession, boolean usr2IsQuit) {}

    /// The request to stop the child for now, by the thread that will have it started again.
    private record Recovery(Thread by, CompletableFuture<Void> stopped) {}

    private final ProcessBuilder consul;
    private final List<String> command;
    private final Options options;
    private final SupervisorListener listener;
    private final Log log;
    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();

    /// Empty while Consul is stopped for a recovery, and after its end.
    private Optional<Child> child = Optional.empty();

    private Optional<Recovery> recovery = Optional.empty();

    /// Decides by the exit code whether a child that has ended by itself is started again.
    private IntPredicate restart = _ -> false;

    /// What the launcher ends with, once that is known.
    private OptionalInt exitCode = OptionalInt.empty();

    /// The first stop signal, empty until there is one.
    private String stopSignal = "";

    /// Whether the listener decides how the child is to end, or has decided that it leaves.
    private boolean deciding;

    private boolean leaving;

    /// When the child is killed, in the time of `System.nanoTime()`, and whether it was.
    private long deadline = NONE;

    private boolean killed;

    /// @param consul the whole command, with what changes the user, and its environment
    public Supervisor(ProcessBuilder consul, Options options, SupervisorListener listener, Log log) {
        this.consul = consul;
        this.command = List.copyOf(consul.command());
        this.options = options;
        this.listener = listener;
        this.log = log;
    }

    /// Starts the command and waits for its end; after it has left its cluster because the instance goes
    /// away, for a stop signal too.
    ///
    /// @return the child's exit code, 128+n if signal n ended it; 126 or 127 if it can't be started, as a
    ///     shell has them
    public int run() {
        SignalHandler passed = signal -> events.add(() -> received(signal.getName()));
        IGNORED.forEach(name -> handle(name, _ -> {}));
        List.of("TERM", "INT", "HUP", "USR1", "TSTP", "CONT").forEach(name -> handle(name, passed));
        if (options.usr2IsQuit()) {
            handle(SECOND_QUIT, passed);
        }
        if (isEnding()) {
            return STOPPED;
        }
        try {
            startChild();
        } catch (IOException e) {
            return cannotStart(command.getFirst(), e);
        }
        listener.started(() -> events.add(this::instanceEnds), this);
        int code = untilEnd();
        try {
            listener.stopped();
        } catch (RuntimeException | Error e) {
            // Consul's exit code is what counts now.
            log.error(ResourceLimits.explain(e, "a bug in what stands beside Consul"));
        }
        if (leaving && stopSignal.isEmpty()) {
            // A launcher that ended now would be started again on the same instance, and Consul would join what it has
            // just left.
            log.info("Consul was told to leave and isn't started again; waiting for the end of this instance");
            while (stopSignal.isEmpty()) {
                next().run();
            }
        }
        return code;
    }

    /// Whether a signal from before the handlers were set ends the JVM already. Consul would run on for seconds.
    private static boolean isEnding() {
        try {
            Runtime.getRuntime().addShutdownHook(new Thread());
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    private static void handle(String name, SignalHandler handler) {
        try {
            Signal.handle(new Signal(name), handler);
        } catch (IllegalArgumentException e) {
            // Ignored since before the launcher's start, as a shell does with INT in the background; so it stays
            // ignored.
        }
    }

    private void startChild() throws IOException {
        deciding = false;
        leaving = false;
        deadline = NONE;
        child = Optional.of(Child.start(
                consul,
                command,
                options.stopTimeout(),
                options.ownSession(),
                code -> events.add(() -> exited(code)),
                log));
    }

    private int cannotStart(String program, IOException e) {
        log.error("can't start " + program + ": " + ResourceLimits.describe(e).orElse(String.valueOf(e.getMessage())));
        // The JDK has the errno in the message only: 2 is ENOENT.
        return String.valueOf(e.getMessage()).contains("error=2,") ? 127 : 126;
    }

    private int untilEnd() {
        try {
            while (exitCode.isEmpty()) {
                next().run();
            }
        } catch (RuntimeException | Error e) {
            // The launcher ends by any error, and Consul must not go on alone.
            child.ifPresent(it -> it.guard().abandon());
            throw e;
        }
        child.ifPresent(it -> it.guard().close());
        return exitCode.getAsInt();
    }

    /// The next event, which may be that the deadline is over.
    private Runnable next() {
        while (true) {
            try {
                Runnable event = deadline == NONE
                        ? events.take()
                        : events.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                return event == null ? this::timeIsUp : event;
            } catch (InterruptedException e) {
                // No interrupt is meant for this thread: only the child's end is a reason to go on.
            }
        }
    }

    // ---- signals, and the end of the child

    private void received(String signal) {
        if (!signal.equals("TERM") && !signal.equals("INT")) {
            child.ifPresent(it -> passOn(signal, it));
        } else if (stopSignal.isEmpty()) {
            // Any stop but the first changes nothing.
            stopSignal = signal;
            if (child.isPresent()) {
                limit();
                listener.stopRequested();
                decide();
            } else {
                exitCode = OptionalInt.of(0);
            }
        }
    }

    private void passOn(String signal, Child to) {
        switch (signal) {
            case SECOND_QUIT -> to.send("QUIT");
            case "TSTP" -> {
                // A TSTP of its own wouldn't stop it: its session has no terminal.
                to.send("STOP");
                PosixSignal.send(ProcessHandle.current().pid(), "STOP");
            }
            case "CONT" -> to.send("CONT");
            default -> {
                // Once it is stopping, Consul takes any further signal as the order to give up leaving gracefully.
                if (stopSignal.isEmpty() && !leaving) {
                    to.send(signal);
                }
            }
        }
    }

    /// The container may be stopped too late, or not at all. Once it stops, all is decided.
    private void instanceEnds() {
        if (child.isPresent() && stopSignal.isEmpty() && !leaving) {
            decide();
        }
    }

    private void decide() {
        if (deciding) {
            return;
        }
        deciding = true;
        Consumer<Way> decided = way -> events.add(() -> decided(way));
        try {
            listener.decide(decided);
        } catch (RuntimeException | Error e) {
            // Out of memory, too: Consul must be told of its stop all the same.
            decided.accept(Way.SIGNAL);
            log.error(ResourceLimits.explain(e, "a bug in deciding whether to leave"));
        }
    }

    private void decided(Way way) {
        if (!deciding || child.isEmpty()) {
            // A second answer, or one about a child that is gone.
            return;
        }
        leaving = way == Way.LEAVE;
        deciding = leaving;
        if (leaving) {
            limit();
        } else if (stopSignal.isEmpty()) {
            deadline = NONE;
        } else {
            sendStopSignal(child.get());
        }
    }

    private void sendStopSignal(Child to) {
        try {
            listener.beforeStopSignal();
        } catch (RuntimeException | Error e) {
            // Logged after the signal, since there may be no memory for the line.
            events.add(() -> log.error(ResourceLimits.explain(e, "a bug in preparing the stop")));
        }
        if (!to.send(stopSignal)) {
            // Nor will it be told anything else, so there is nothing to wait for.
            deadline = System.nanoTime();
        }
    }

    /// From now on the child's time is limited.
    private void limit() {
        if (deadline == NONE) {
            deadline = System.nanoTime() + options.stopTimeout().toNanos();
        }
    }

    private void timeIsUp() {
        deadline = NONE;
        if (child.isEmpty()) {
            checkRecovery();
        } else if (child.get().send("KILL")) {
            killed = true;
            log.error("Consul didn't end within " + seconds(options.stopTimeout())
                    + " s of the stop (CONSUL_STOP_TIMEOUT): killed");
        } else {
            log.error("Consul can't be stopped: the launcher ends, and its container with it");
            exitCode = OptionalInt.of(KILLED);
        }
    }

    private static String seconds(Duration duration) {
        long tenths = duration.toMillis() / 100;
        return tenths % 10 == 0 ? Long.toString(tenths / 10) : tenths / 10 + "." + tenths % 10;
    }

    private void exited(int code) {
        child.ifPresent(it -> it.guard().close());
        child = Optional.empty();
        deadline = NONE;
        boolean byItself = recovery.isEmpty() && stopSignal.isEmpty() && !deciding;
        if (byItself && restart.test(code)) {
            startAgain(new CompletableFuture<>());
        } else if (recovery.isEmpty()) {
            if (!killed) {
                SignalDeath.of(code, stopSignal).ifPresent(log::error);
            }
            exitCode = OptionalInt.of(code);
        } else if (stopSignal.isEmpty()) {
            recovery.get().stopped().complete(null);
            checkRecovery();
        } else {
            recovery.get().stopped().completeExceptionally(new IOException("the launcher is being stopped"));
            exitCode = OptionalInt.of(0);
        }
    }

    // ---- a child that is stopped for a recovery and started again

    @Override
    public void stop() throws IOException {
        Thread by = Thread.currentThread();
        await(done -> kill(new Recovery(by, done)));
    }

    @Override
    public void start() throws IOException {
        await(this::startAgain);
    }

    @Override
    public void start(IntPredicate restart) throws IOException {
        events.add(() -> this.restart = restart);
        start();
    }

    private void await(Consumer<CompletableFuture<Void>> request) throws IOException {
        CompletableFuture<Void> done = new CompletableFuture<>();
        events.add(() -> request.accept(done));
        try {
            done.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        }
    }

    private void kill(Recovery request) {
        if (child.isEmpty()) {
            request.stopped().complete(null);
        } else if (!stopSignal.isEmpty() || deciding) {
            request.stopped().completeExceptionally(new IOException("Consul is being stopped already"));
        } else if (child.get().send("KILL")) {
            recovery = Optional.of(request);
        } else {
            request.stopped().completeExceptionally(new IOException("Consul can't be stopped"));
        }
    }

    private void startAgain(CompletableFuture<Void> done) {
        try {
            startChild();
            recovery = Optional.empty();
            done.complete(null);
        } catch (IOException e) {
            // The container is started anew.
            exitCode = OptionalInt.of(cannotStart("Consul", e));
            done.completeExceptionally(e);
        }
    }

    /// Whether there still is a thread that will have Consul started again.
    private void checkRecovery() {
        if (recovery.filter(it -> it.by().isAlive()).isPresent()) {
            deadline = System.nanoTime() + STOPPED_CHECK.toNanos();
        } else {
            log.error(
                    "the thread that had stopped Consul is gone, a bug, please report it: the launcher ends, so that a"
                            + " new one settles what was begun");
            exitCode = OptionalInt.of(ABANDONED);
        }
    }
}
