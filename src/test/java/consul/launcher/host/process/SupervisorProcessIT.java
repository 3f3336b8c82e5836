package consul.launcher.host.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.host.process.SupervisorListener.Way;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Recorder;
import consul.launcher.testkit.Recorder.Call;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sun.misc.Signal;

/// What the listener's decisions and failures come to for the child, and its stop and restart for a recovery. The
/// child notes its signals; the launcher is this test, which raises them in itself: neither HUP nor INT, which a test
/// in the background ignores.
@Isolated("raises signals in this JVM, and blocks its common pool")
final class SupervisorProcessIT {

    /// Nothing here waits for it, unless the test says so.
    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir
    private Path home;

    private Recorder programs;
    private Duration longestPause = LONG;
    private final RecordedLog log = new RecordedLog();
    private final CompletableFuture<AgentControl> control = new CompletableFuture<>();
    private final CompletableFuture<Runnable> instanceEnds = new CompletableFuture<>();
    private final AtomicInteger decisions = new AtomicInteger();
    private volatile Runnable whenStopped = () -> {};
    private volatile Consumer<Consumer<Way>> decide = decided -> decided.accept(Way.SIGNAL);

    @BeforeEach
    void prepare() {
        programs = Recorder.in(home);
        programs.install("consul");
        programs.waitsForSignals("consul");
    }

    /// With the signals as they are by default: a build in the background ignores some, and children inherit that.
    private CompletableFuture<Integer> supervise(Duration stopTimeout) {
        Supervisor supervisor = new Supervisor(
                () -> new ProcessBuilder(
                        "env",
                        "--default-signal",
                        programs.bin().resolve("consul").toString()),
                new Supervisor.Options(stopTimeout, Session.OWN, true, longestPause),
                new SupervisorListener() {
                    @Override
                    public void started(Runnable whenInstanceEnds, AgentControl given) {
                        instanceEnds.complete(whenInstanceEnds);
                        control.complete(given);
                    }

                    @Override
                    public void decide(Consumer<Way> decided) {
                        decisions.incrementAndGet();
                        decide.accept(decided);
                    }

                    @Override
                    public void stopped() {
                        whenStopped.run();
                    }
                },
                log.log());
        return CompletableFuture.supplyAsync(
                supervisor::run, work -> Thread.ofPlatform().daemon().start(work));
    }

    /// The child that was started as the nth, once it is ready for signals.
    private Call child(int nth) {
        return Eventually.value(
                () -> "child " + nth,
                () -> Optional.of(programs.calls("consul"))
                        .filter(calls -> calls.size() == nth)
                        .map(List::getLast)
                        .filter(call -> Files.exists(call.record().resolve("ready"))));
    }

    /// As the JVM does with a signal that is handled.
    private static void raise(String signal) {
        Signal.raise(new Signal(signal));
    }

    /// A USR2 gives the child a QUIT whatever else is going on, so two of them, one after the other, show that
    /// all that was sent before was dealt with.
    private void assertGetsExactly(List<String> signals, Call child) {
        int count = signals.size();
        child.awaitSignals(count);
        raise("USR2");
        child.awaitSignals(count + 1);
        raise("USR2");
        List<String> all = child.awaitSignals(count + 2);
        assertEquals(signals, all.subList(0, count));
        assertEquals(List.of("QUIT", "QUIT"), all.subList(count, all.size()));
    }

    private static int code(CompletableFuture<Integer> end) throws Exception {
        return end.get(Running.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private void awaitDecision(int nth) {
        Eventually.until("decision " + nth, () -> decisions.get() == nth);
    }

    /// A thrown error, which a lambda can't throw without saying so.
    private static void fail(String kind) {
        switch (kind) {
            case "memory" -> throw new OutOfMemoryError("as if");
            case "stack" -> throw new StackOverflowError("as if");
            default -> throw new IllegalStateException("as if");
        }
    }

    @Test
    void restartsAKilledChildAndKeepsTheOpenDecision() throws Exception {
        var decision = new CompletableFuture<Consumer<Way>>();
        decide = decision::complete;
        CompletableFuture<Integer> end = supervise(LONG);
        child(1);
        instanceEnds.get().run();
        awaitDecision(1);

        assertTrue(control.get().killAndRestart());
        Call second = child(2);
        raise("TERM");
        assertGetsExactly(List.of(), second);
        decision.get().accept(Way.SIGNAL);

        assertEquals("TERM", second.awaitSignals(3).getLast());
        assertEquals(1, decisions.get());
        control.get().killAndRestart();
        assertEquals(1, code(end), "a stopping child isn't restarted");
        assertEquals("", log.toString());
    }

    /// A signal that came before the handlers were set ends the JVM, and Consul would run on without it.
    @Test
    void startsNothingInAJvmThatEnds() throws IOException {
        Path started = home.resolve("started");
        Process jvm = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        EndingJvm.class.getName(),
                        started.toString())
                .inheritIO()
                .start();
        Eventually.until("the end", () -> !jvm.isAlive());
        assertEquals(143, jvm.exitValue());
        assertFalse(Files.exists(started));
    }

    static final class EndingJvm {
        public static void main(String[] args) {
            Supervisor supervisor = new Supervisor(
                    () -> new ProcessBuilder("touch", args[0]),
                    new Supervisor.Options(LONG, Session.SHARED, false),
                    new SupervisorListener() {},
                    new RecordedLog().log());
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> Runtime.getRuntime().halt(supervisor.run())));
            System.exit(0);
        }
    }

    /// Once, though the listener fails, whether it has decided before, couldn't tell it to leave, or did neither.
    @ParameterizedTest
    @CsvSource({"memory,", "stack,", "bug,", "memory, SIGNAL", "memory, LEAVE"})
    void tellsTheChildOfItsStopOnceThoughTheListenerFails(String kind, @Nullable Way first) throws Exception {
        decide = decided -> {
            if (first != null) {
                decided.accept(first);
                decided.accept(Way.SIGNAL);
            }
            fail(kind);
        };
        CompletableFuture<Integer> end = supervise(LONG);
        Call child = child(1);

        raise("TERM");

        assertGetsExactly(List.of("TERM"), child);
        child.end(7);
        assertEquals(7, code(end));
        log.assertHas("a bug in deciding whether to leave, please report it: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "stack", "bug"})
    void endsAsTheChildDidThoughTheListenerFailsThen(String kind) throws Exception {
        whenStopped = () -> fail(kind);
        CompletableFuture<Integer> end = supervise(LONG);

        child(1).end(7);

        assertEquals(7, code(end));
        log.assertHas("a bug in ending the watch of the agent, please report it: ");
    }

    @Test
    void sendsNothingToAChildThatLeaves() throws Exception {
        decide = decided -> decided.accept(Way.LEAVE);
        CompletableFuture<Integer> end = supervise(LONG);
        Call child = child(1);

        raise("TERM");
        awaitDecision(1);
        raise("USR1");
        raise("TERM");

        assertGetsExactly(List.of(), child);
        child.end(0);
        assertEquals(0, code(end));
    }

    @Test
    void killsAChildThatDoesNotEndByItsLeave() throws Exception {
        decide = decided -> decided.accept(Way.LEAVE);
        CompletableFuture<Integer> end = supervise(Duration.ofSeconds(1));
        Call child = child(1);

        raise("TERM");

        assertEquals(137, code(end));
        assertEquals(List.of(), child.signals());
        log.assertHas("Consul didn't end within 1 s of the stop (CONSUL_STOP_TIMEOUT): killed");
    }

    /// ECS may never stop the launcher of a terminated instance, so the time is limited from the leave on.
    @Test
    void killsAChildThatDoesNotEndByItsLeaveAtANoticeAndThenWaitsForItsStop() throws Exception {
        decide = decided -> decided.accept(Way.LEAVE);
        CompletableFuture<Integer> end = supervise(Duration.ofSeconds(1));
        Call child = child(1);

        instanceEnds.join().run();
        Eventually.until("the launcher to wait", () -> log.has("waiting for the end"));
        raise("TERM");

        assertEquals(137, code(end));
        assertEquals(List.of(), child.signals());
    }

    @Test
    void goesOnAtANoticeAtWhichItCannotLeaveAndDecidesAnewAtTheStop() throws Exception {
        CompletableFuture<Integer> end = supervise(LONG);
        Call child = child(1);

        instanceEnds.join().run();
        awaitDecision(1);
        raise("USR1");
        assertGetsExactly(List.of("USR1"), child);
        raise("TERM");
        child.awaitSignals(4);

        assertEquals(2, decisions.get());
        assertEquals("TERM", child.signals().getLast());
        child.end(1);
        assertEquals(1, code(end));
    }

    private static boolean isAlive(Call call) {
        return ProcessHandle.of(call.pid()).map(ProcessHandle::isAlive).orElse(false);
    }

    // ---- a child that is stopped and started again, while the launcher goes on

    @Test
    void stopsAndStartsTheChildButOnlyOnceAtATime() throws Exception {
        CompletableFuture<Integer> end = supervise(LONG);
        Call child = child(1);
        AgentControl given = control.join();
        given.pause();
        assertFalse(isAlive(child));
        // It is stopped, which is what was asked for.
        given.pause();

        given.resume();
        Call again = child(2);
        raise("TERM");
        again.awaitSignals(1);
        assertThrows(IOException.class, given::pause);
        again.end(6);
        assertEquals(6, code(end));
    }

    @Test
    void endsAtOnceWithZeroIfItIsStoppedWhileNothingRuns() throws Exception {
        CompletableFuture<Integer> end = supervise(LONG);
        child(1);
        control.join().pause();
        raise("TERM");
        assertEquals(0, code(end));
        assertEquals(1, programs.calls("consul").size(), "nothing was started again");
    }

    @Test
    void endsAsBrokenIfNobodyResumesTheChild() throws Exception {
        longestPause = Duration.ofMillis(100);
        CompletableFuture<Integer> end = supervise(LONG);
        child(1);

        control.join().pause();

        assertEquals(70, code(end));
    }

    @Test
    void refusesRequestsAfterItsEnd() throws Exception {
        CompletableFuture<Integer> end = supervise(LONG);
        child(1).end(0);
        assertEquals(0, code(end));

        assertTimeoutPreemptively(Running.PATIENCE, () -> {
            assertThrows(IOException.class, control.join()::resume);
            assertThrows(IOException.class, control.join()::pause);
        });
    }

    /// At the limit on threads the common pool gets no worker. Here all of its workers are busy instead.
    @Test
    void noticesTheChildsEndWithoutANewThread() throws Exception {
        CompletableFuture<Integer> end = supervise(LONG);
        Call child = child(1);
        Semaphore busy = new Semaphore(0);
        int workers = Runtime.getRuntime().availableProcessors() + 2;
        try {
            for (int i = 0; i < workers; i++) {
                ForkJoinPool.commonPool().execute(busy::acquireUninterruptibly);
            }
            ProcessHandle.of(child.pid()).orElseThrow().destroyForcibly();
            assertEquals(137, code(end));
        } finally {
            busy.release(workers);
        }
    }

    /// The first HUP makes the launcher load a library.
    @Test
    void survivesASignalAtTheLimitOnOpenFiles() {
        Command command = Command.of(
                        "env", "--default-signal", Command.LAUNCHER.resolve("consul-launcher"), "run", "agent", "-dev")
                .without("CONSUL_")
                .before(programs.bin())
                .with("JAVA_HOME", System.getProperty("java.home"))
                .with("CONSUL_LAUNCHER_INIT", "none")
                .with("CONSUL_METADATA", "none")
                .with("CONSUL_HTTP_ADDR", "127.0.0.1:1")
                .with("CONSUL_DISABLE_PERM_MGMT", "")
                .with("CONSUL_DATA_DIR", home)
                .with("CONSUL_CONFIG_DIR", home);
        try (Running launcher = command.start()) {
            Call child = programs.awaitReady("consul", launcher);
            Command.of("prlimit", "--pid", launcher.pid(), "--nofile=3:").run().exits(0);

            launcher.signal("HUP");

            Eventually.until(
                    launcher::toString,
                    () -> !child.signals().isEmpty() || launcher.stderrSoFar().contains("can't pass on signal HUP"));
            child.end(7);
            launcher.await().exits(7);
        }
    }

    @Test
    void decidesAboutTheEndOfTheInstanceOnlyWhileTheChildRuns() throws Exception {
        CompletableFuture<Integer> end = supervise(LONG);
        child(1);
        control.join().pause();
        instanceEnds.join().run();
        control.join().resume();
        assertEquals(0, decisions.get());

        instanceEnds.join().run();
        awaitDecision(1);
        child(2).end(5);
        assertEquals(5, code(end));
    }
}
