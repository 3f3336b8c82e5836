package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.config.Log;
import consul.launcher.consul.AgentReport;
import consul.launcher.consul.AgentStatus;
import consul.launcher.consul.Agents;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.Member;
import consul.launcher.consul.RaftServer;
import consul.launcher.consul.RaftStats;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import consul.launcher.operator.cluster.Ec2Round;
import consul.launcher.operator.task.Decision;
import consul.launcher.process.AgentControl;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.event.Level;

/// The launcher on one server: the real [QuorumRecovery] with simulated agents, EC2, files and process. Time passes
/// in what takes some, so that other servers act meanwhile, and the launcher can be killed there.
final class SimulatedLauncher {

    static final String STRAY = "an operator's";
    private static final String PEERS = "raft/peers.json";

    /// Nothing runs after a kill -9, whatever catches errors.
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    final SimulatedServer server;
    private final Weakness weakness;
    private final SimulatedHistory history;
    private final Oracle oracle;
    private final InstantSource clock;

    private Optional<Run> run = Optional.empty();
    long restartAt;

    /// The plan that was decided last, and the one that an operator ordered.
    private Optional<RecoveryPlan> plan = Optional.empty();

    private String ordered = "";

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

    /// The container starts.
    void start() {
        Run started = new Run();
        run = Optional.of(started);
        try {
            started.place.settleInterrupted(started.log);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        startConsul();
    }

    /// A kill -9, which takes Consul along; or the end of the machine.
    void kill(long restart) {
        run = Optional.empty();
        restartAt = restart;
        server.down(history.now);
        history.changed = true;
    }

    private void startConsul() {
        SimulatedDisk disk = server.disk;
        String peers = disk.files.getOrDefault(PEERS, STRAY);
        if (!peers.equals(STRAY)) {
            RecoveryPlan applied = plan.orElseThrow();
            oracle.recovers(server, applied, !ordered.equals(applied.hash()), history.now);
            disk.ingest(config(peers));
            disk.files.remove(PEERS);
        }
        if (disk.begun == SimulatedDisk.Entry.NEVER) {
            disk.begun = history.now;
        }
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
        if (!server.hasMetadata || run.filter(it -> !it.busy).isEmpty()) {
            return;
        }
        Run current = run.get();
        current.busy = true;
        try {
            current.recovery.poll(new AgentStatus(current.leader(), contact(server), System.nanoTime()));
            if (weakness == Weakness.EVERY_SURVIVOR_ACTS) {
                order();
            }
        } catch (Killed e) {
            // The next one starts on the same disk.
        } finally {
            current.busy = false;
            ordered = "";
        }
    }

    /// An operator applies what is advised.
    void order() {
        run.ifPresent(it -> {
            try {
                Optional<String> planned = new OperatorOrders(it.place, clock).planned();
                if (planned.isPresent()) {
                    it.place.write(RecoveryFiles.ORDER, planned.get());
                }
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private AgentReport report(SimulatedServer of) {
        SimulatedDisk disk = of.disk;
        int index = disk.log.size();
        RaftStats raft = new RaftStats(
                of.leader ? "Leader" : "Follower",
                disk.lastTerm(),
                index,
                disk.commit,
                disk.commit,
                contact(of),
                disk.config().slots());
        return new AgentReport(of.hasMetadata ? of.id : of.name, disk.raftId, of.address, raft, leader(of));
    }

    private Optional<Duration> contact(SimulatedServer of) {
        return of.contact == SimulatedServer.NEVER
                ? Optional.empty()
                : Optional.of(Duration.ofSeconds(history.now - of.contact));
    }

    private String leader(SimulatedServer of) {
        return of.knowsLeader(history.now) ? of.leaderAddress : "";
    }

    private static <T> ApiAnswer<T> answer(SimulatedServer of, T value) {
        return !of.up
                ? new ApiAnswer.Unreachable<>("down", false)
                : of.deniesAcl ? new ApiAnswer.Denied<>("operator = \"read\"") : new ApiAnswer.Ok<>(value);
    }

    /// What one launcher process works with; useless once it is killed.
    private final class Run implements Agents, Ec2InstanceLookup, AgentControl {

        private final RecoveryFiles place = new RecoveryFiles(new SimulatedFiles(this));
        private final Log log = new Log(new Lines());
        private final QuorumRecovery recovery =
                new QuorumRecovery(history.settings, server.id, place, this, this, this, clock, log) {
                    @Override
                    Decision decide(RecoveryFacts snapshot) {
                        if (weakness == Weakness.ONE_LOOK && !server.up && plan.isPresent()) {
                            return new Decision.Recover(plan.get());
                        }
                        Decision decision = super.decide(weakness.snapshot(snapshot));
                        if (decision instanceof Decision.Recover(RecoveryPlan decided)) {
                            plan = Optional.of(decided);
                        }
                        return decision;
                    }
                };
        private final Map<SimulatedServer, AgentReport> earlier = new HashMap<>();
        private boolean busy;
        private Ec2Round round = new Ec2Round(clock.instant(), Scene.instances(Map.of()), Scene.instances(Map.of()));

        private void requireAlive() {
            if (run.filter(this::equals).isEmpty()) {
                throw new Killed();
            }
        }

        /// Something takes a while.
        private void pass() {
            requireAlive();
            history.step();
            requireAlive();
        }

        // ---- agents

        @Override
        public ApiAnswer<String> leader() {
            requireAlive();
            return server.up ? new ApiAnswer.Ok<>(SimulatedLauncher.this.leader(server)) : answer(server, "");
        }

        @Override
        public ApiAnswer<List<Member>> members() {
            List<Member> members = new ArrayList<>();
            members.add(Scene.member(server.name, server.disk.raftId, server.address, Member.Status.ALIVE));
            server.gossip.forEach((name, known) -> members.add(Scene.member(
                    name,
                    known.raftId(),
                    known.address(),
                    known.alive() ? Member.Status.ALIVE : Member.Status.FAILED)));
            return answer(server, members);
        }

        @Override
        public ApiAnswer<AgentReport> self() {
            requireAlive();
            return answer(server, report(server));
        }

        /// Half of the catalogs can't be read. The others lag behind: they have the first instance of that name.
        @Override
        public Optional<String> registeredInstance(Member member) {
            if (history.cloud.servers.indexOf(server) % 2 == 0) {
                return Optional.empty();
            }
            return history.cloud.servers.stream()
                    .filter(other -> other.hasMetadata && other.name.equals(member.name()))
                    .map(other -> other.id)
                    .findFirst();
        }

        @Override
        public ApiAnswer<?> takeSnapshot() {
            return answer(server, "");
        }

        /// Consul's HTTP port answers whether the own Consul runs or not.
        @Override
        public Map<String, ApiAnswer<AgentReport>> ask(Collection<String> addresses, Duration within) {
            requireAlive();
            Map<String, ApiAnswer<AgentReport>> answers = new HashMap<>();
            for (SimulatedServer other : history.cloud.servers) {
                String host = Member.host(other.address);
                if (other != server && other.up && other.group == server.group && addresses.contains(host)) {
                    answers.put(host, answer(other, report(other)));
                    earlier.put(other, report(other));
                } else if (weakness == Weakness.OLD_ANSWERS && earlier.containsKey(other) && !other.isGone()) {
                    answers.put(host, new ApiAnswer.Ok<>(earlier.get(other)));
                }
            }
            return answers;
        }

        // ---- EC2

        @Override
        public DescribeInstancesResult tagged(Duration within) {
            requireAlive();
            round = weakness.round(history.cloud.round(server, history.now), server);
            return round.tagged();
        }

        @Override
        public DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
            return round.byId();
        }

        // ---- Consul's process

        @Override
        public void stop() {
            requireAlive();
            server.down(history.now);
            history.changed = true;
            pass();
        }

        @Override
        public void start() {
            requireAlive();
            startConsul();
        }
    }

    /// The disk as one launcher process sees it.
    private final class SimulatedFiles extends MemoryFiles {

        private final Run user;

        private SimulatedFiles(Run user) {
            super(server.disk.files);
            this.user = user;
        }

        @Override
        void touch(String name) {
            user.requireAlive();
        }

        @Override
        Instant writtenAt(String name) {
            return SimulatedEc2.time(server.disk.begun);
        }

        @Override
        boolean exists(String name) throws IOException {
            return super.exists(name) && !(weakness == Weakness.ANY_PEERS_JSON && name.equals(PEERS));
        }

        @Override
        void write(String name, String text, boolean durable) throws IOException {
            super.write(name, text, durable);
            if (name.equals("launcher/peers.json") || name.equals("launcher/journal")) {
                user.pass();
            }
        }

        /// Copying a large directory takes a while; what is left once Consul is stopped is little.
        @Override
        void copyRaft(String copy, boolean last, BooleanSupplier late) throws IOException {
            super.copyRaft(copy, last, late);
            boolean large = !last && history.random.nextInt(4) == 0;
            for (int i = large ? 8 : 0; i >= 0; i--) {
                user.pass();
                assertFalse(late.getAsBoolean());
            }
        }

        @Override
        void link(String from, String to) throws IOException {
            if (weakness == Weakness.ANY_PEERS_JSON && texts.remove(to) != null) {
                oracle.report(Oracle.Kind.STRAY_OVERWRITTEN, history.now, server.id);
            }
            super.link(from, to);
            user.pass();
        }

        @Override
        void delete(String name) throws IOException {
            if (name.equals("launcher/order") && weakness != Weakness.EVERY_SURVIVOR_ACTS) {
                ordered = texts.getOrDefault(name, "").strip();
            }
            super.delete(name);
        }
    }

    /// The log, in which nothing may be said twice in a row.
    private final class Lines implements BiConsumer<Level, String> {

        private String last = "";

        @Override
        public void accept(Level level, String text) {
            if (text.equals(last) && !text.contains("an operator orders")) {
                oracle.report(Oracle.Kind.REPEATED_LOG, history.now, text);
            }
            last = text;
        }
    }
}
