package consul.launcher.operator.recovery.simulator;

import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.agent.data.RestoredSnapshot;
import consul.launcher.agent.data.RestoredSnapshot.State;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.common.time.Durations;
import consul.launcher.common.time.Timed;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.bootstrap.BootstrapPolicy;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.recovery.ApplyOrder;
import consul.launcher.operator.recovery.InProcessLauncher;
import consul.launcher.operator.recovery.MemoryFiles;
import consul.launcher.operator.recovery.NewerSnapshotSearch;
import consul.launcher.operator.recovery.OutageReport;
import consul.launcher.operator.recovery.QuorumPolicy;
import consul.launcher.operator.recovery.RecoveryPlan;
import consul.launcher.operator.recovery.RepeatedLines;
import consul.launcher.operator.recovery.Scene;
import consul.launcher.operator.recovery.simulator.Oracle.Event;
import consul.launcher.operator.restore.RestoreOrder;
import consul.launcher.operator.task.Decision;
import consul.launcher.watch.duty.AgentState;
import consul.launcher.watch.health.AgentObservation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.slf4j.event.Level;

/// The launcher on one server: an [InProcessLauncher] with simulated agents, EC2, files and process. Time passes
/// in what takes some, so that other servers act meanwhile, and the launcher can be killed there.
final class SimulatedLauncher {

    static final String STRAY = "a person's";
    private static final String PEERS = "raft/peers.json";

    /// The mark by which the next start defers the bootstrap too. Only a history with a store has it.
    private static final String DEFERRAL = "launcher/founder";

    final SimulatedServer server;
    private final Weakness weakness;
    private final SimulatedHistory history;
    private final Oracle oracle;
    private final InstantSource clock;

    private Optional<Run> run = Optional.empty();

    /// When ECS starts the next task.
    private long restartAt;

    private boolean hasRefusedToStart;

    /// When Consul will have loaded the restored snapshot; it answers nobody until then.
    private long loadedAt = Long.MAX_VALUE;

    /// The plan that was decided last.
    private Optional<RecoveryPlan> plan = Optional.empty();

    /// The order that the operator has just taken.
    private ApplyOrder ordered = ApplyOrder.NONE;

    SimulatedLauncher(SimulatedServer server, SimulatedHistory history) {
        this.server = server;
        this.weakness = history.weakness;
        this.history = history;
        this.oracle = history.oracle;
        this.clock = () -> SimulatedEc2.time(history.now);
    }

    boolean isAlive() {
        return run.isPresent();
    }

    /// The machine boots or dies, and ECS starts a task where none runs.
    void tick() {
        boolean isOff = history.now >= server.dies;
        if (isAlive() && isOff) {
            kill(0);
        } else if (!isAlive() && !isOff && history.now >= Math.max(server.boots, restartAt)) {
            start();
        } else if (history.now >= loadedAt) {
            endLoading();
        }
    }

    private void endLoading() {
        loadedAt = Long.MAX_VALUE;
        history.restore.orElseThrow().exitCodeOfLoading(server).ifPresentOrElse(this::endConsul, this::openConsul);
    }

    /// Consul's process ends. The container ends with it, unless the launcher starts Consul again.
    void endConsul(int exitCode) {
        if (run.isEmpty()) {
            return;
        }
        stopConsul();
        if (run.get().launcher.consulDied(exitCode)) {
            run.get().resume();
        } else {
            kill(ecsPause(history.random));
        }
    }

    private void stopConsul() {
        loadedAt = Long.MAX_VALUE;
        server.down();
        history.changed = true;
    }

    private void start() {
        Run started = new Run();
        started.launcher.settle();
        hasRefusedToStart = !started.gate.opens();
        if (hasRefusedToStart) {
            oracle.count(Event.REFUSED_START);
            restartAt = history.now + ecsPause(history.random);
            return;
        }
        run = Optional.of(started);
        if (history.restore.isPresent() && server.disk.isBlank()) {
            server.disk.files.put(DEFERRAL, "");
        }
        started.launcher.beforeOperation = operation -> {
            killOperatorByChance(started.launcher);
            history.restore.ifPresent(restore -> restore.before(operation, this));
        };
        startConsul(!started.defersBootstrap());
    }

    /// The seconds between two tasks of ECS on one instance.
    static int ecsPause(SplittableRandom random) {
        return random.nextInt(15, 61);
    }

    /// A kill -9, which takes Consul along; or the end of the machine.
    ///
    /// @param pause the seconds until the next start
    void kill(int pause) {
        killProcesses();
        run = Optional.empty();
        restartAt = history.now + pause;
        stopConsul();
    }

    void killProcesses() {
        run.ifPresent(killed -> killed.launcher.kill());
    }

    void killOperator() {
        run.ifPresent(killed -> killed.launcher.killOperator());
    }

    /// The server has left its cluster, and isn't started again.
    void end() {
        server.dies = history.now;
        kill(0);
    }

    /// Most often while Consul is stopped, where a kill can do most harm.
    private void killOperatorByChance(InProcessLauncher launcher) {
        if (history.killsOperators() && launcher.hasOperator() && history.kills.nextInt(server.up ? 400 : 30) == 0) {
            launcher.killOperator();
            if (!server.up) {
                oracle.count(Event.KILL_WITH_CONSUL_STOPPED);
            }
        }
    }

    private void startConsul(boolean mayBootstrap) {
        server.mayBootstrap = mayBootstrap;
        SimulatedDisk disk = server.disk;
        String peers = disk.files.getOrDefault(PEERS, STRAY);
        if (!peers.equals(STRAY)) {
            oracle.recovers(server, plan.orElseThrow(), ordered, history.now);
            disk.ingest(config(peers));
            disk.files.remove(PEERS);
        }
        if (disk.begun == SimulatedDisk.Entry.NEVER) {
            disk.begun = history.now;
        }
        if (disk.restored == State.ABSENT) {
            openConsul();
        } else {
            loadedAt = history.now + history.restore.orElseThrow().secondsOfTransfer();
        }
    }

    private void openConsul() {
        server.up = true;
        server.heard = history.now;
        server.electedAt = history.now;
        history.changed = true;
    }

    private static SimulatedConfig config(String peersJson) {
        SimulatedConfig config = SimulatedConfig.NONE;
        for (String line : peersJson.split("\n")) {
            String[] parts = line.split("\"");
            if (parts.length > 8) {
                config = config.with(new RaftServer(parts[3], parts[7], line.contains("\"non_voter\": false")));
            }
        }
        return config;
    }

    /// The regular poll of the own agent. A server without metadata is one of the official image, where nobody polls.
    void poll() {
        if (!server.hasMetadata || run.isEmpty()) {
            return;
        }
        if (weakness == Weakness.IDLE_WITH_NOTICE && server.hasNotice()) {
            return;
        }
        Run current = run.get();
        if (current.holdsPauseLock) {
            return;
        }
        if (server.disk.files.containsKey(DEFERRAL)) {
            history.interleaving.start(() -> poll(current));
        } else {
            poll(current);
        }
    }

    private void poll(Run current) {
        current.poll();
        if (current.launcher.isInStep()) {
            return;
        }
        current.lines.endPoll().ifPresent(line -> oracle.report(Oracle.Kind.REPEATED_LOG, history.now, line));
        ordered = ApplyOrder.NONE;
        if (weakness == Weakness.EVERY_SURVIVOR_ACTS) {
            order();
        }
    }

    // ---- what a person sees and does

    boolean hasRefusedToStart() {
        return hasRefusedToStart;
    }

    boolean isRestoring() {
        return io(new RestoreJournal(new LauncherFiles(new MemoryFiles(server.disk.files)))::exists);
    }

    /// What `status` shows before the first election.
    Optional<BootstrapReport.Wait> reportedWait() {
        return run.flatMap(it -> new BootstrapReport(new LauncherFiles(it.disk)).read(clock.instant()));
    }

    /// `snapshot restore NAME` on a server that waits.
    void orderRestore(RestoreOrder order) {
        try {
            if (run.isPresent()) {
                order.write(new LauncherFiles(run.get().disk));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// What `recovery status` shows.
    Optional<Decision<RecoveryPlan>> reportedDecision() {
        boolean hasDecided = report().filter(report -> !report.text().isEmpty()).isPresent();
        return hasDecided ? run.flatMap(it -> it.decision) : Optional.empty();
    }

    /// `recovery apply --yes`.
    void order() {
        give(Duration.ZERO);
    }

    /// `recovery apply --yes --accept-loss`, with the value that the report names.
    void orderAcceptingTheLoss() {
        String loss = report().flatMap(OutageReport::excessLoss).orElse("0s");
        Duration accepted = loss.equals("any")
                ? RecoverySettings.ANY_LOSS
                : Durations.parse(loss).orElseThrow();
        give(weakness == Weakness.NO_LOSS_ACCEPTED ? Duration.ZERO : accepted);
    }

    private void give(Duration acceptedLoss) {
        Optional<ApplyOrder> order =
                report().flatMap(OutageReport::plan).map(hash -> new ApplyOrder(hash, acceptedLoss));
        order.ifPresent(it -> server.disk.files.put(LauncherFiles.ORDER, it.text()));
    }

    private Optional<OutageReport> report() {
        return run.flatMap(it -> io(() -> OutageReport.read(new LauncherFiles(it.disk))));
    }

    /// What one launcher process works with.
    private final class Run implements InProcessLauncher.World {
        private final MemoryFiles disk = new SimulatedFiles();
        private final boolean defersBootstrap =
                server.hasMetadata && lacksRaftData() && weakness != Weakness.BOOTSTRAPS_AT_ONCE;
        private final SimulatedAgents agents = new SimulatedAgents(server, history);
        private final SimulatedGate gate = new SimulatedGate(server, history, new LauncherFiles(disk), agents);
        private final InProcessLauncher launcher = new InProcessLauncher(history.settings, server.id, this, agents);
        private final RepeatedLines lines = new RepeatedLines();
        private Optional<Decision<RecoveryPlan>> decision = Optional.empty();
        private Ec2Answers round =
                new Ec2Answers(clock.instant(), Scene.instances(Map.of()), Scene.instances(Map.of()));

        /// Whether another thread is stopping Consul. A poll would wait for its lock on the `ConsulPause`.
        private boolean holdsPauseLock;

        /// A step that takes time logs what it has found under these conditions, even if they have changed since.
        private List<Object> seenBeforeStep = List.of();

        private boolean lacksRaftData() {
            return server.disk.isBlank() || server.disk.files.containsKey(DEFERRAL);
        }

        @Override
        public Optional<InProcessLauncher.Snapshots> snapshots() {
            return history.restore.map(restore -> restore.snapshotsOf(server));
        }

        private void poll() {
            var status = AgentObservation.of(agents.leader());
            List<Object> seen = List.of(status.knownLeader(), server.gossip.alive(history.now), server.deniesAcl);
            if (!launcher.isInStep()) {
                seenBeforeStep = seen;
            }
            lines.beginPoll(List.of(seenBeforeStep, seen));
            launcher.poll(status);
        }

        @Override
        public MemoryFiles disk() {
            return disk;
        }

        @Override
        public BootstrapPolicy.Goal goal() {
            return new BootstrapPolicy.Goal(
                    history.size,
                    /* joinsByTagOnly= */ true,
                    /* joinsOtherTag= */ false,
                    history.hasHooks,
                    /* canAskEc2= */ true,
                    /* waitsForEarlierCluster= */ true);
        }

        @Override
        public boolean isNewNode() {
            return server.disk.begun == SimulatedDisk.Entry.NEVER;
        }

        @Override
        public boolean defersBootstrap() {
            return defersBootstrap;
        }

        @Override
        public List<NewerSnapshotSearch.Entry> snapshotsOf(String datacenter) {
            return List.of();
        }

        @Override
        public Instant instant() {
            return clock.instant();
        }

        @Override
        public Timed<AgentState.Instance> lifecycle() {
            return server.hasNotice()
                    ? new Timed<>(AgentState.Instance.TERMINATING, SimulatedEc2.time(server.noticedAt))
                    : new Timed<>(AgentState.Instance.RUNNING, Instant.EPOCH);
        }

        @Override
        public void log(Level level, String line) {
            lines.add(line);
            if (line.contains("no answer from EC2")) {
                history.clusters.givesUpOnEc2(server);
            } else if (line.contains("can't be ruled out")) {
                history.clusters.givesUpOnInstances(line);
            }
        }

        @Override
        public Decision<RecoveryPlan> decide(RecoveryFacts facts) {
            if (weakness == Weakness.ONE_LOOK && !server.up && plan.isPresent()) {
                return new Decision.Do<>(plan.get());
            }
            Decision<RecoveryPlan> decided = QuorumPolicy.decide(weakness.facts(facts));
            decision = Optional.of(decided);
            if (decided instanceof Decision.Do(RecoveryPlan action)) {
                plan = Optional.of(action);
            }
            return decided;
        }

        // ---- EC2

        @Override
        public DescribeInstancesResult tagged(Duration within) {
            round = weakness.round(history.cloud.round(server, history.now), server, history.now);
            return round.tagged();
        }

        @Override
        public DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
            if (!(round.byId() instanceof Instances found)) {
                return round.byId();
            }
            return new Instances(
                    found.all().stream().filter(it -> ids.contains(it.id())).toList());
        }

        // ---- Consul's process

        @Override
        public void pause() {
            stopConsul();
            holdsPauseLock = history.interleaving.isInside();
            history.takeStep();
            holdsPauseLock = false;
        }

        @Override
        public void resume() {
            startConsul(!defersBootstrap);
        }

        @Override
        public void resumeWithout(Set<String> words) {
            startConsul(/* mayBootstrap= */ true);
        }
    }

    /// The disk as one launcher process sees it.
    private final class SimulatedFiles extends MemoryFiles {

        /// The files that expire.
        private static final Set<String> DATED = Set.of("launcher/bootstrap", "launcher/restore-order");

        private final Map<String, Long> written = new HashMap<>();

        private SimulatedFiles() {
            super(server.disk.files);
        }

        @Override
        public Instant writtenAt(String name) {
            return SimulatedEc2.time(written.getOrDefault(name, server.disk.begun));
        }

        @Override
        public RestoredSnapshot restoredSnapshot() {
            return history.restore.orElseThrow().seedOf(server);
        }

        @Override
        public boolean exists(String name) throws IOException {
            return super.exists(name) && !(weakness == Weakness.ANY_PEERS_JSON && name.equals(PEERS));
        }

        @Override
        public void write(String name, String text) throws IOException {
            if (server.isFull && server.isStalled(history.now)) {
                throw new IOException("no space for " + name);
            }
            super.write(name, text);
            if (history.restore.isPresent() && DATED.contains(name)) {
                written.put(name, history.now);
            }
            if (name.equals("launcher/peers.json") || name.equals("launcher/journal")) {
                history.takeStep();
            }
        }

        /// Copying a large directory takes a while; what is left once Consul is stopped is little.
        @Override
        public void update(String copy, Pass pass, BooleanSupplier late) throws IOException {
            super.update(copy, pass, late);
            if (pass == Pass.LAST) {
                history.takeStep();
                return;
            }
            boolean large = history.random.nextInt(4) == 0;
            for (int i = large ? 8 : 0; i >= 0; i--) {
                history.takeStep();
                assertFalse(late.getAsBoolean());
            }
        }

        @Override
        public void link(String from, String to) throws IOException {
            if (weakness == Weakness.ANY_PEERS_JSON && texts.remove(to) != null) {
                oracle.report(Oracle.Kind.STRAY_OVERWRITTEN, history.now, server.id);
            }
            super.link(from, to);
            history.takeStep();
        }

        @Override
        public void delete(String name) throws IOException {
            if (name.equals("launcher/order") && weakness != Weakness.EVERY_SURVIVOR_ACTS) {
                ordered = ApplyOrder.parse(texts.getOrDefault(name, "").strip());
            }
            super.delete(name);
        }
    }
}
