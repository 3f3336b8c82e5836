package consul.launcher.watch.disk;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.Variables;
import consul.launcher.host.metadata.TerminationNotices;
import consul.launcher.host.process.AgentControl;
import consul.launcher.host.process.DiskWait;
import consul.launcher.watch.disk.DiskStallPolicy.Position;
import consul.launcher.watch.disk.DiskStallPolicy.Ruling;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;

/// Warns when a supervised server's disk stalls, and kills its Consul if the [DiskStallPolicy] says so.
///
/// The launcher's other threads and its log may hang on that disk. So this runs on its own thread, which reads only
/// `/proc` during a stall, starts no process, and leaves its lines to another thread.
public final class DiskWatch {

    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);

    /// The interval while Consul waits for a disk.
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(1);

    /// The time until a leader that was spared is judged again.
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

    /// The server that is watched.
    ///
    /// @param notices for this watch alone; empty unless the launcher answers a termination hook
    public record Server(
            AgentControl consul, ConsulClient api, ExpectedNode node, Optional<TerminationNotices> notices) {}

    private final AgentControl consul;
    private final DiskStallProbe probe;
    private final DiskStallPolicy policy;
    private final Path proc;
    private final BlockDevice device;
    private final InstantSource clock;
    private final Log log;
    private final DiskStallTimer timer = new DiskStallTimer();
    private final Executor logging = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("disk-log").factory());

    /// The warnings of the current stall.
    private final Set<String> warnings = new HashSet<>();

    /// `Instant.MAX` if nothing is left to decide in the current stall.
    private Instant nextJudgement = Instant.MIN;

    private boolean hasRehearsed;
    private Instant nextRefresh = Instant.MIN;
    private volatile Instant lastStalled = Instant.MIN;

    /// @param timeout `CONSUL_DISK_STALL_TIMEOUT`
    public DiskWatch(Server server, Optional<Duration> timeout, Path proc, InstantSource clock, Log log) {
        this.consul = server.consul();
        this.probe = new DiskStallProbe(server.api(), server.node(), server.notices());
        this.policy = new DiskStallPolicy(timeout);
        this.proc = proc;
        this.device = BlockDevice.of(server.node().dataDirectory(), proc);
        this.clock = clock;
        this.log = log;
    }

    /// Watches for as long as the launcher runs, since a stop can hang on the disk too.
    public void run(BooleanSupplier isReady) throws InterruptedException {
        Log failures = log.withoutRepetitions();
        while (true) {
            failures.guard("watching the disk", this::poll);
            if (isReady.getAsBoolean()) {
                failures.guard("watching the disk", this::prepare);
            }
            // The kernel has no event for a thread's wait, so it is sampled.
            Thread.sleep(timer.hasWaits() ? SHORT_INTERVAL : IDLE_INTERVAL);
        }
    }

    /// May be called from any thread.
    public boolean hasStalledSince(Instant time) {
        return lastStalled.isAfter(time);
    }

    /// Gathers what may be out of reach in a stall.
    void prepare() {
        if (!hasRehearsed) {
            rehearse();
        }
        if (mayKill() && !timer.hasWaits() && clock.instant().isAfter(nextRefresh)) {
            var _ = probe.readConfiguration();
            nextRefresh = clock.instant().plus(REFRESH_INTERVAL);
        }
    }

    private boolean mayKill() {
        return policy.timeout().isPresent() || probe.hasHook();
    }

    /// Runs the code for a stall once, without effect. The JVM reads a class at its first use, and the programs may lie
    /// on the disk that stalls.
    private void rehearse() {
        hasRehearsed = true;
        var trial = new DiskStallTimer();
        for (int sample = 0; sample < 2; sample++) {
            var _ = trial.sample(Set.of(new DiskWait(proc, "")), /* written= */ 0, clock.instant());
        }
        var _ = device.writtenSectors();
        if (mayKill()) {
            Position position = switch (probe.position()) {
                case Ok(Position found) -> found;
                // Any position will do, since nothing is killed without a stall.
                case Failed<?> _ -> Position.WITHOUT_LEADER;
            };
            boolean isHeldByHook = probe.isHeldByHook();
            follow(policy.decide(Duration.ZERO, isHeldByHook, position, probe.writesHang()), isHeldByHook);
        }
    }

    void poll() {
        Duration stall = measure();
        if (!timer.hasWaits()) {
            probe.readNodeIdOnce();
        }
        // The check of writes begins early, so that it ends with the timeout.
        Duration afterCheck = stall.plus(DiskStallProbe.PATIENCE);
        if (afterCheck.compareTo(DiskStallPolicy.SHORTEST_STALL) < 0
                || clock.instant().isBefore(nextJudgement)) {
            return;
        }
        boolean isHeldByHook = probe.isHeldByHook();
        if (policy.isDue(afterCheck, isHeldByHook)) {
            judge(afterCheck, isHeldByHook);
        }
    }

    /// Returns the length of the stall, and reports its beginning and its end.
    private Duration measure() {
        Set<DiskWait> waits = consul.pid()
                .map(pid -> DiskWait.of(proc.resolve(pid.toString())))
                .orElse(Set.of());
        long written = waits.isEmpty() ? 0 : device.writtenSectors();
        Duration stall = timer.sample(waits, written, clock.instant());
        if (stall.isZero()) {
            endStall();
        } else if (stall.compareTo(DiskStallPolicy.SHORTEST_STALL) >= 0) {
            lastStalled = clock.instant();
            warnOnce("this server's disk has stalled: Consul has waited for it for "
                    + DiskStallPolicy.SHORTEST_STALL.toSeconds() + " s; see " + Docs.runbook("stalled-disk"));
        }
        return stall;
    }

    private void endStall() {
        nextJudgement = Instant.MIN;
        if (!warnings.isEmpty()) {
            warnings.clear();
            logging.execute(() -> log.info("Consul no longer waits for this server's disk"));
        }
    }

    private void judge(Duration afterCheck, boolean isHeldByHook) {
        ApiAnswer<Position> answer = probe.position();
        // Consul logs each use of a token that it doesn't know.
        nextJudgement = clock.instant().plus(answer instanceof ApiAnswer.Denied ? REFRESH_INTERVAL : RETRY_INTERVAL);
        if (!(answer instanceof ApiAnswer.Ok(Position position))) {
            warnOnce("Consul waits for its disk, but isn't killed, since it is unknown whether it leads: "
                    + answer.describe());
            return;
        }
        Ruling ruling = policy.decide(afterCheck, isHeldByHook, position, /* writesHang= */ true);
        // Writes are checked only if nothing else spares the server: Consul keeps a hanging request's connection.
        if (ruling == Ruling.KILL) {
            boolean writesHang = probe.writesHang();
            ruling = policy.decide(measure(), isHeldByHook, position, writesHang);
        }
        follow(ruling, isHeldByHook);
    }

    private void follow(Ruling ruling, boolean isHeldByHook) {
        switch (ruling) {
            case TOO_EARLY, WRITES_WORK -> {}
            // A server can't be elected before it has stored its vote.
            case NOT_LEADER -> nextJudgement = Instant.MAX;
            case NO_MAJORITY ->
                warnOnce("this leader waits for its disk, but isn't killed, since too few other voters run to elect");
            case KILL ->
                kill(isHeldByHook ? "the instance is being terminated" : Variables.CONSUL_DISK_STALL_TIMEOUT.name());
        }
    }

    private void kill(String cause) {
        nextJudgement = Instant.MAX;
        if (consul.killAndRestart()) {
            warnOnce("this leader's writes hang on its disk: Consul is killed, so that the other servers elect ("
                    + cause + "). It starts again when the disk answers, unless it is being stopped");
        } else {
            warnOnce("this leader's writes hang on its disk, but the launcher lacks the capability KILL to end Consul");
        }
    }

    private void warnOnce(String message) {
        if (warnings.add(message)) {
            logging.execute(() -> log.warn(message));
        }
    }
}
