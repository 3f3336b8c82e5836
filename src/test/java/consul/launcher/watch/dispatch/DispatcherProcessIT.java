package consul.launcher.watch.dispatch;

import static consul.launcher.testkit.Unchecked.io;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.time.Timed;
import consul.launcher.host.process.Session;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Running;
import consul.launcher.watch.duty.AgentState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The dispatcher with a shell script as its operator.
final class DispatcherProcessIT {

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final OperatorLimits PATIENT = new OperatorLimits(LONG, LONG, _ -> LONG);
    private static final Map<Duty, Need> NEEDS = Map.of(Duty.QUORUM, new Need(Need.Cause.NO_LEADER, Instant.EPOCH));

    /// The beginning of each script, whose `$0` is the data directory.
    private static final String PROLOGUE = """
            cd "$0"
            reply() { echo '{"type":"Reply","duty":"QUORUM","next":"done","notes":{}}'; }
            stop_consul() { echo '{"type":"StopConsul"}'; read -r receipt; }
            write_plan() { mkdir -p launcher; echo '[]' >launcher/peers.json; echo '[]' >raft/peers.json; }
            start_with_plan() { echo '{"type":"StartWithPlan","hash":"abc"}'; read -r receipt; }
            hang() { : >hanging; while echo '{"type":"Heartbeat"}'; do sleep 0.1 >/dev/null; done; }
            freeze() { kill -STOP $$; }
            read -r assignment
            read -r call
            echo $$ >>pids
            """;

    @TempDir
    Path data;

    private final RecordedLog log = new RecordedLog();
    private volatile Instant now = Instant.EPOCH;
    private OperatorRoom room = OperatorRoom.ENOUGH;
    private RecordedConsul consul;
    private Dispatcher dispatcher;

    @BeforeEach
    void prepare() throws IOException {
        consul = new RecordedConsul(data);
        dispatcher = dispatcher(script("reply; read -r end"), PATIENT);
    }

    @AfterEach
    void close() {
        dispatcher.close();
    }

    /// The attempt to start this command fails at once, and is logged.
    @Test
    void startsAnOperatorOnlyWhenADutyIsDue() {
        dispatcher = dispatcher(List.of("no\0program"), PATIENT);

        poll(Map.of());
        assertEquals("", log.toString());

        poll(NEEDS);
        poll(NEEDS);
        assertEquals(1, log.count("the operator can't be started"));
    }

    @Test
    void dismissesAnIdleOperator() {
        pollUntil("the operator's end", () -> dispatcher.isDone(Duty.QUORUM) && isOperatorGone());

        assertEquals(1, pids().size());
        assertEquals("", log.toString());
    }

    @Test
    void startsConsulWithThePlanThatTheOperatorAsksFor() {
        run("echo noise; stop_consul; write_plan; start_with_plan; reply; read -r end", PATIENT);

        pollUntil("the reply", () -> dispatcher.isDone(Duty.QUORUM));
        assertEquals(List.of("stop", "start with plan"), consul.events);
        log.assertHas("the operator printed: noise");
    }

    @Test
    void startsConsulAgainIfTheOperatorDies() {
        run("stop_consul; write_plan; kill -KILL $$", PATIENT);

        assertRunsAsBeforeAfter("ended with exit code 137");
    }

    @Test
    void killsAFrozenOperator() {
        run("stop_consul; write_plan; freeze", new OperatorLimits(SHORT, LONG, _ -> LONG));

        assertRunsAsBeforeAfter("didn't send a heartbeat");
    }

    @Test
    void killsAnOperatorWhoseStepOverruns() {
        run("stop_consul; write_plan; hang", new OperatorLimits(LONG, LONG, _ -> SHORT));

        assertRunsAsBeforeAfter("didn't finish a step of the duty 'quorum'");
    }

    @Test
    void killsAnOperatorThatKeepsConsulStopped() {
        run("stop_consul; write_plan; hang", new OperatorLimits(LONG, SHORT, _ -> LONG));

        assertRunsAsBeforeAfter("didn't have Consul started again");
    }

    /// As when the request has waited in the pipe of a suspended launcher.
    @Test
    void refusesAPlanThatArrivesTooLate() {
        run("stop_consul; write_plan; start_with_plan", new OperatorLimits(LONG, Duration.ZERO, _ -> LONG));

        assertRunsAsBeforeAfter("its work is tried again");
    }

    @Test
    void killsAnOperatorThatIgnoresItsDismissal() {
        run("reply; hang", new OperatorLimits(SHORT, LONG, _ -> LONG));

        pollUntil("the operator's end", this::isOperatorGone);
    }

    @Test
    void killsAThrashingOperatorAndNamesTheMemory() {
        runUntilKilledForThrashing();

        assertTrue(isOperatorGone());
        log.assertHas("160 MiB");
        assertEquals(0, log.count("exit code"));
    }

    @Test
    void keepsThePauseAfterThrashingWhenTheNeedIsInterrupted() {
        runUntilKilledForThrashing();

        now = Instant.EPOCH.plus(OperatorRoom.PAUSE_AFTER_THRASHING).minusSeconds(1);
        poll(Map.of());
        poll(NEEDS);

        assertFalse(dispatcher.awaitsFirstTry(Duty.QUORUM));
    }

    @Test
    void startsAnotherOperatorAfterThePauseForThrashing() {
        runUntilKilledForThrashing();

        now = Instant.EPOCH.plus(OperatorRoom.PAUSE_AFTER_THRASHING);

        pollUntil("a second operator", () -> pids().size() == 2);
    }

    @ParameterizedTest
    @CsvSource({"3000, true, too little memory", "300, true, the search failed", "3000, false, the search failed"})
    void blamesTheMemoryOnlyForATimeoutAfterMuchRereading(long mebibytes, boolean isTimeout, String logged) {
        room = OperatorRoom.tight(Set.of(Duty.REJOIN), new ThrashingGuard(data, () -> false));
        run("""
                mkdir $$; echo 'read_bytes: %d' >$$/io
                echo '{"type":"FaultFound","topic":"search","fault":"any","line":"the search failed","isTimeout":%s}'
                reply; read -r end
                """.formatted(mebibytes << 20, isTimeout), PATIENT);

        pollUntil("the reply", () -> dispatcher.isDone(Duty.QUORUM));
        log.assertHas(logged);
    }

    @Test
    void doesNotBlameTheMemoryForACrashUnderASmallLimit() {
        room = OperatorRoom.tight(Set.of(Duty.REJOIN), new ThrashingGuard(data, () -> true));
        run("exit 1", PATIENT);

        pollUntil("the usual pause", () -> log.has("tried again in 47 s"));
        assertEquals(0, log.count("memory"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/bin/false", "/no/such/program", "no\0program"})
    void restartsAFailingOperatorWithGrowingPauses(String program) {
        dispatcher = dispatcher(List.of(program), PATIENT);

        for (int pause : List.of(2, 4, 8)) {
            pollUntil("a pause of " + pause, () -> log.has("tried again in " + pause + " s"));
            Instant due = now.plusSeconds(pause);
            now = due;
        }

        assertEquals(3, log.count("tried again"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"write_plan", "write_plan; start_with_plan"})
    void leavesNoPlanBehindWhenTheLauncherIsStopped(String steps) {
        run("stop_consul; " + steps + "; hang", PATIENT);
        awaitHanging();
        consul.events.clear();

        dispatcher.close();

        Eventually.until("the plan to go", () -> !consul.hasPlan());
        assertTrue(isOperatorGone());
        assertEquals(List.of(), consul.events);
    }

    @Test
    void keepsTheRecordOfAPlanThatConsulTookInWhenTheLauncherIsStopped() {
        run("stop_consul; write_plan; start_with_plan; rm raft/peers.json; hang", PATIENT);
        awaitHanging();

        dispatcher.close();

        assertTrue(Files.exists(data.resolve("launcher/peers.json")));
    }

    @Test
    void endsAFrozenOperatorWithAKilledLauncher() {
        try (Running launcher =
                Command.java(LauncherOfFrozenOperator.class, data).start()) {
            Eventually.until(
                    launcher::toString, () -> Files.readString(operatorStat()).contains(") T "));

            launcher.signal("KILL");

            Eventually.until("the operator's end", this::isOperatorGone);
        }
    }

    static final class LauncherOfFrozenOperator {
        public static void main(String[] args) {
            ServerSearch.run(command(List.of("sh", "-c", PROLOGUE + "freeze", args[0])), new RecordedLog().log());
        }
    }

    private static OperatorCommand command(List<String> words) {
        return new OperatorCommand(
                words,
                Session.OWN,
                new Message.Assignment(
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Message.ServerSetup.NONE,
                        Instant.EPOCH));
    }

    private List<String> script(String steps) {
        return List.of("sh", "-c", PROLOGUE + steps, data.toString());
    }

    private Dispatcher dispatcher(List<String> words, OperatorLimits limits) {
        ConsulPause pause = new ConsulPause(consul, consul.files, InstantSource.system(), log.log());
        return new Dispatcher(command(words), room, limits, pause, _ -> {}, () -> now, log.log());
    }

    private void run(String steps, OperatorLimits limits) {
        dispatcher = dispatcher(script(steps), limits);
        poll(NEEDS);
    }

    /// The data directory stands in for `/proc`.
    private void runUntilKilledForThrashing() {
        room = OperatorRoom.tight(Set.of(Duty.REJOIN), new ThrashingGuard(data, () -> {
            // Creates no file, since this thread may outlast the test.
            io(() -> Files.writeString(data.resolve(pids().getLast() + "/io"), "read_bytes: 900000000", WRITE));
            return true;
        }));
        run("mkdir $$; echo 'read_bytes: 800000000' >$$/io; hang", PATIENT);
        Eventually.until(log::toString, () -> log.has("too little memory"));
    }

    private void poll(Map<Duty, Need> needs) {
        dispatcher.update(needs, AgentState.withoutAgent(now, new Timed<>(AgentState.Instance.RUNNING, now)));
    }

    private void pollUntil(String what, BooleanSupplier condition) {
        Eventually.until(() -> what + "\n" + log, () -> {
            poll(NEEDS);
            return condition.getAsBoolean();
        });
    }

    private void awaitHanging() {
        Eventually.until("the operator's last step", () -> Files.exists(data.resolve("hanging")));
    }

    private void assertRunsAsBeforeAfter(String line) {
        Eventually.until(() -> line + " in " + log, () -> log.has(line));
        assertTrue(isOperatorGone());
        assertEquals(List.of("stop", "start"), consul.events);
    }

    private List<String> pids() {
        return io(() -> Files.readAllLines(data.resolve("pids")));
    }

    private Path operatorStat() {
        return Path.of("/proc", pids().getLast(), "stat");
    }

    private boolean isOperatorGone() {
        Path stat = operatorStat();
        return Files.notExists(stat) || io(() -> Files.readString(stat)).contains(") Z ");
    }
}
