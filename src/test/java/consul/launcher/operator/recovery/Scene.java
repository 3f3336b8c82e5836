package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.fail;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.LauncherFiles.DataState;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.aws.Ec2Instances;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.cluster.Refusal;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.evidence.RecoveryFacts.LeaderSeen;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.ledger.InstancesByRaftId;
import consul.launcher.operator.ledger.RecoveryLedger;
import consul.launcher.operator.ledger.RecoveryLedger.ObservationSpan;
import consul.launcher.operator.ledger.Whereabouts;
import consul.launcher.operator.task.Decision;
import consul.launcher.testkit.AgentReports;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// The facts for a test, told as what differs from a calm cluster: the servers `a`, `b`, `c`, …, the last of which
/// is this one. Server `b` has the raft id `id-b`, runs on instance `i-0000000b` and has the address
/// `10.0.0.11:8300`.
public final class Scene {

    static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");

    /// When every server lost the leader; up to then all logs were complete.
    static final Instant COMPLETE = NOW.minusSeconds(90);

    private final List<RaftServer> configuration = new ArrayList<>();
    private final Map<String, State> byId = new TreeMap<>();
    private final Map<String, State> tagged = new TreeMap<>();
    private final Map<String, Member> members = new TreeMap<>();
    private final Map<String, AgentReport> answers = new TreeMap<>();
    private final List<Refusal> refusals = new ArrayList<>();
    private final List<LeaderSeen> leaders = new ArrayList<>();
    private RecoverySettings settings = new RecoverySettings(
            RecoveryMode.AUTO,
            Variables.CONSUL_QUORUM_RECOVERY_CONFIRM.defaultValue(),
            Variables.CONSUL_QUORUM_RECOVERY_MAX_LOSS.defaultValue(),
            Optional.of("consul=test"));
    private RecoveryLedger ledger = new RecoveryLedger(
            Map.of(),
            Map.of(),
            Map.of(),
            Optional.of(new ObservationSpan(NOW.minus(Duration.ofHours(2)), NOW)),
            Optional.of(COMPLETE));
    private Optional<String> instanceId;
    private Optional<AgentReport> self;
    private DataState data;
    private Optional<AwsFailure> failure = Optional.empty();
    private Instant watchedSince = NOW.minus(Duration.ofHours(2));

    private Scene(String servers) {
        String own = servers.substring(servers.length() - 1);
        for (String letter : servers.split("")) {
            configuration.add(server(letter, true));
            gossip(letter, Member.Status.ALIVE);
            state(letter, State.RUNNING);
        }
        instanceId = Optional.of(instance(own));
        self = Optional.of(report(own, raft(5, 100)));
        data = new DataState("/consul/data", instanceId, PeersFile.ABSENT);
    }

    /// @param servers one letter each, the last is this server
    static Scene of(String servers) {
        return new Scene(servers);
    }

    /// The drill: three servers, two of them terminated and replaced by blank ones.
    static Scene drill() {
        return Scene.of("abc").dead("a").dead("b").newcomer("d").newcomer("e");
    }

    /// Three servers, two of them unreachable and nothing proven.
    static Scene lost() {
        return Scene.of("abc").unreachable("a").unreachable("b");
    }

    public static String instance(String letter) {
        return "i-0000000" + letter;
    }

    public static String id(String letter) {
        return "id-" + letter;
    }

    public static String address(String letter) {
        return "10.0.0." + Character.digit(letter.charAt(0), 16) + ":8300";
    }

    static RaftServer server(String letter, boolean voter) {
        return new RaftServer(id(letter), address(letter), voter);
    }

    public static RaftStats raft(long term, long index, long committed, List<RaftServer> configuration) {
        return new RaftStats("Follower", term, index, committed, committed, Optional.of(Duration.ZERO), configuration);
    }

    public static RaftStats raft(long term, long index, RaftServer... configuration) {
        return raft(term, index, index, List.of(configuration));
    }

    /// With the configuration of these servers.
    RaftStats raft(long term, long index) {
        return raft(term, index, index, configuration);
    }

    public static AgentReport report(String letter, RaftStats raft) {
        return report(instance(letter), id(letter), address(letter), raft);
    }

    public static AgentReport report(String name, String raftId, String address, RaftStats raft) {
        return Scene.report(name, raftId, address, raft, "");
    }

    public static Member member(String name, String raftId, String address, Member.Status status) {
        return new Member(
                name, Member.host(address), 8301, status, Map.of("role", "consul", "id", raftId, "port", "8300"));
    }

    /// @param expected its `-bootstrap-expect`
    public static Member member(String name, String raftId, String address, Member.Status status, int expected) {
        var tags = Map.of("role", "consul", "id", raftId, "port", "8300", "expect", String.valueOf(expected));
        return new Member(name, Member.host(address), 8301, status, tags);
    }

    /// Terminated, proven so within seconds of the loss, and gone from gossip's living.
    Scene dead(String letter) {
        return dead(letter, COMPLETE.plusSeconds(5));
    }

    Scene dead(String letter, Instant first) {
        TreeMap<String, DeathProof> proofs = new TreeMap<>(ledger.proofs());
        proofs.put(instance(letter), new DeathProof(instance(letter), first, first.plusSeconds(35)));
        ledger = new RecoveryLedger(proofs, ledger.seen(), ledger.names(), ledger.listed(), ledger.completeAt());
        return unreachable(letter).state(letter, State.TERMINATED);
    }

    /// Failed in gossip and silent; EC2 says running.
    Scene unreachable(String letter) {
        answers.remove(letter);
        return gossip(letter, Member.Status.FAILED);
    }

    /// A blank server with the tag.
    Scene newcomer(String letter) {
        return gossip(letter, Member.Status.ALIVE)
                .state(letter, State.RUNNING)
                .answers(letter, AgentReport.NO_RAFT_DATA);
    }

    /// Alive, and answers with this log and its own cluster's configuration.
    Scene survivor(String letter, long term, long index) {
        return answers(letter, raft(term, index));
    }

    Scene answers(String letter, RaftStats raft) {
        return answer(letter, report(letter, raft));
    }

    Scene answer(String letter, AgentReport answer) {
        answers.put(letter, answer);
        return this;
    }

    Scene state(String letter, State state) {
        byId.put(instance(letter), state);
        tagged.put(instance(letter), state);
        return this;
    }

    /// EC2 no longer knows it.
    Scene purged(String letter) {
        byId.remove(instance(letter));
        return untagged(letter);
    }

    Scene untagged(String letter) {
        tagged.remove(instance(letter));
        return this;
    }

    Scene gossip(String letter, Member.Status status) {
        return member(letter, member(instance(letter), id(letter), address(letter), status));
    }

    Scene member(String letter, Member member) {
        members.put(letter, member);
        InstancesByRaftId names = new InstancesByRaftId(ledger);
        names.add(member.id().orElseThrow(), Whereabouts.of(member.name()));
        ledger = names.putInto(ledger);
        return this;
    }

    Scene reaped(String letter) {
        members.remove(letter);
        return this;
    }

    /// A server that the user gave a name of its own.
    Scene renamed(String letter, String name) {
        return forgotten(letter).member(letter, member(name, id(letter), address(letter), Member.Status.FAILED));
    }

    /// A server that gossip has shown alive after its instance was terminated.
    Scene mayHaveMoved(String letter) {
        var names = new InstancesByRaftId(ledger);
        names.add(id(letter), new Whereabouts.Moved(instance(letter), Member.host(address(letter))));
        ledger = names.putInto(ledger);
        return this;
    }

    /// A server of the configuration that was never seen in gossip.
    Scene forgotten(String letter) {
        TreeMap<String, Set<String>> names = new TreeMap<>(ledger.names());
        names.remove(id(letter));
        ledger = new RecoveryLedger(ledger.proofs(), ledger.seen(), names, ledger.listed(), ledger.completeAt());
        return reaped(letter);
    }

    Scene leaderSeenBy(String letter, Instant at) {
        leaders.add(new LeaderSeen(instance(letter), address("a"), at));
        return this;
    }

    Scene watchedSince(Instant since) {
        watchedSince = since;
        return this;
    }

    Scene ec2Fails(AwsFailure.Kind kind) {
        failure = Optional.of(new AwsFailure(kind, "test", "test"));
        return this;
    }

    Scene refuses(String by, String rule) {
        refusals.add(new Refusal(by, rule));
        return this;
    }

    Scene own(UnaryOperator<AgentReport> change) {
        self = self.map(change);
        return this;
    }

    Scene ownRaft(RaftStats raft) {
        return own(it -> report(it.name(), it.raftId(), it.address(), raft));
    }

    /// This server holds nothing.
    Scene blank() {
        return ownRaft(AgentReport.NO_RAFT_DATA);
    }

    Scene silent() {
        self = Optional.empty();
        return this;
    }

    Scene noInstance() {
        instanceId = Optional.empty();
        return own(it -> it.withName(""));
    }

    Scene peersFile(PeersFile file) {
        data = new DataState(data.path(), data.owner(), file);
        return this;
    }

    Scene owner(Optional<String> name) {
        data = new DataState(data.path(), name, data.peersFile());
        return this;
    }

    Scene maxLoss(Duration most) {
        return settings(it -> new RecoverySettings(it.mode(), it.confirmation(), most, it.tag()));
    }

    Scene settings(UnaryOperator<RecoverySettings> change) {
        settings = change.apply(settings);
        return this;
    }

    Scene ledger(UnaryOperator<RecoveryLedger> change) {
        ledger = change.apply(ledger);
        return this;
    }

    Scene listed(Optional<ObservationSpan> span) {
        return ledger(it -> new RecoveryLedger(it.proofs(), it.seen(), it.names(), span, it.completeAt()));
    }

    public static Instances instances(Map<String, State> states) {
        return new Instances(states.entrySet().stream()
                .map(it -> Ec2Instances.of(it.getKey(), it.getValue(), Optional.empty()))
                .toList());
    }

    RecoveryFacts facts() {
        DescribeInstancesResult ids = failure.isPresent() ? failure.get() : instances(byId);
        return new RecoveryFacts(
                NOW,
                settings,
                instanceId,
                self,
                data,
                watchedSince,
                leaders,
                List.copyOf(members.values()),
                List.copyOf(answers.values()),
                refusals,
                new Ec2Answers(NOW, ids, failure.isPresent() ? ids : instances(tagged)),
                ledger);
    }

    Decision<RecoveryPlan> decision() {
        return QuorumPolicy.decide(facts());
    }

    RecoveryPlan plan() {
        return decision() instanceof Decision.Do(RecoveryPlan plan)
                ? plan
                : fail(RecoveryReporter.headline(decision()));
    }

    public static AgentReport report(String name, String raftId, String address, RaftStats raft, String leader) {
        return AgentReports.of(name, raftId, address, raft, leader);
    }

    /// A decision in one word, with its subjects.
    static String key(Decision<RecoveryPlan> decision) {
        if (decision instanceof Decision.Blocked<RecoveryPlan> blocked) {
            return blocked.reason().toString() + blocked.subjects();
        }
        return switch (RecoveryReporter.gist(decision)) {
            case QuorumPolicy.LEADER -> "LEADER";
            case QuorumPolicy.CONFIRMING -> "CONFIRMING";
            case QuorumPolicy.QUORUM_ANSWERS -> "QUORUM_ANSWERS";
            case QuorumPolicy.NO_DATA -> "NO_DATA";
            case QuorumPolicy.NO_LOCAL_DATA -> "NO_LOCAL_DATA";
            default -> RecoveryReporter.gist(decision);
        };
    }
}
