package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.consul.AgentReport;
import consul.launcher.consul.AgentStatus;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.Member;
import consul.launcher.consul.RaftServer;
import consul.launcher.consul.RaftStats;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.cluster.Ec2Round;
import consul.launcher.operator.task.Decision;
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
import java.util.function.BooleanSupplier;
import org.slf4j.event.Level;

/// The launcher on one server: an [InProcessLauncher] with simulated agents, EC2, files and process. Time passes
/// in what takes some, so that other servers act meanwhile, and the launcher can be killed there.
final class SimulatedLauncher {

    static final String STRAY = "a person's";
    private static final String PEERS = "raft/peers.json";
    private static final List<String> EVENTS = List.of("was ordered by", "operator was killed", "restarting Consul");

    final SimulatedServer server;
    private final Weakness weakness;
    private final SimulatedHistory history;
    private final Oracle oracle;
    private final InstantSource clock;

    private Optional<Run> run = Optional.empty();
    long restartAt;

    /// The plan that was decided last, and the one that a person ordered.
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
        started.launcher.settle();
        started.launcher.beforeOperation = _ -> killOperatorByChance(started.launcher);
        startConsul();
    }

    /// A kill -9, which takes Consul along; or the end of the machine.
    void kill(long restart) {
        run.ifPresent(killed -> killed.launcher.kill());
        run = Optional.empty();
        restartAt = restart;
        server.down(history.now);
        history.changed = true;
    }

    /// Most often while Consul is stopped, where a kill can do most harm.
    private void killOperatorByChance(InProcessLauncher launcher) {
        if (history.killsOperators && launcher.hasOperator() && history.kills.nextInt(server.up ? 400 : 30) == 0) {
            launcher.killOperator();
            if (!server.up) {
                oracle.killsWithConsulStopped++;
            }
        }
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
        if (!server.hasMetadata || run.isEmpty()) {
            return;
        }
        Run current = run.get();
        current.launcher.poll(new AgentStatus(current.leader()));
        if (current.launcher.isInStep()) {
            return;
        }
        ordered = "";
        if (weakness == Weakness.EVERY_SURVIVOR_ACTS) {
            order();
        }
    }

    /// A person applies what is advised.
    void order() {
        run.ifPresent(it -> {
            try {
                Optional<String> planned = OutageReport.read(it.place).flatMap(OutageReport::plan);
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
        return Scene.report(of.hasMetadata ? of.id : of.name, disk.raftId, of.address, raft, leader(of));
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

    /// What one launcher process works with.
    private final class Run implements InProcessLauncher.World {
        private final MemoryFiles disk = new SimulatedFiles();
        private final RecoveryFiles place = new RecoveryFiles(disk);
        private final InProcessLauncher launcher = new InProcessLauncher(history.settings, server.id, this);
        private final Map<SimulatedServer, AgentReport> earlier = new HashMap<>();
        private String lastLine = "";
        private Ec2Round round = new Ec2Round(clock.instant(), Scene.instances(Map.of()), Scene.instances(Map.of()));

        @Override
        public MemoryFiles disk() {
            return disk;
        }

        @Override
        public Instant instant() {
            return clock.instant();
        }

        /// No line may come twice in a row, unless it tells of a new event.
        @Override
        public void log(Level level, String line) {
            boolean isEvent = EVENTS.stream().anyMatch(line::contains);
            if (line.equals(lastLine) && !isEvent) {
                oracle.report(Oracle.Kind.REPEATED_LOG, history.now, line);
            }
            lastLine = line;
        }

        @Override
        public Decision<RecoveryPlan> decide(RecoveryFacts facts) {
            if (weakness == Weakness.ONE_LOOK && !server.up && plan.isPresent()) {
                return new Decision.Do<>(plan.get());
            }
            Decision<RecoveryPlan> decision = QuorumPolicy.decide(weakness.facts(facts));
            if (decision instanceof Decision.Do(RecoveryPlan decided)) {
                plan = Optional.of(decided);
            }
            return decision;
        }

        // ---- agents

        @Override
        public ApiAnswer<String> leader() {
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
            round = weakness.round(history.cloud.round(server, history.now), server);
            return round.tagged();
        }

        @Override
        public DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
            return round.byId();
        }

        // ---- Consul's process

        @Override
        public void pause() {
            server.down(history.now);
            history.changed = true;
            history.step();
        }

        @Override
        public void resume() {
            startConsul();
        }
    }

    /// The disk as one launcher process sees it.
    private final class SimulatedFiles extends MemoryFiles {

        private SimulatedFiles() {
            super(server.disk.files);
        }

        @Override
        public Instant writtenAt(String name) {
            return SimulatedEc2.time(server.disk.begun);
        }

        @Override
        public boolean exists(String name) throws IOException {
            return super.exists(name) && !(weakness == Weakness.ANY_PEERS_JSON && name.equals(PEERS));
        }

        @Override
        public void write(String name, String text) throws IOException {
            super.write(name, text);
            if (name.equals("launcher/peers.json") || name.equals("launcher/journal")) {
                history.step();
            }
        }

        /// Copying a large directory takes a while; what is left once Consul is stopped is little.
        @Override
        public void update(String copy, BooleanSupplier late) throws IOException {
            super.update(copy, late);
            boolean large = history.random.nextInt(4) == 0;
            for (int i = large ? 8 : 0; i >= 0; i--) {
                history.step();
                assertFalse(late.getAsBoolean());
            }
        }

        @Override
        public void complete(String copy, BooleanSupplier late) throws IOException {
            super.complete(copy, late);
            history.step();
        }

        @Override
        public void link(String from, String to) throws IOException {
            if (weakness == Weakness.ANY_PEERS_JSON && texts.remove(to) != null) {
                oracle.report(Oracle.Kind.STRAY_OVERWRITTEN, history.now, server.id);
            }
            super.link(from, to);
            history.step();
        }

        @Override
        public void delete(String name) throws IOException {
            if (name.equals("launcher/order") && weakness != Weakness.EVERY_SURVIVOR_ACTS) {
                ordered = texts.getOrDefault(name, "").strip();
            }
            super.delete(name);
        }
    }
}
