package consul.launcher.operator.recovery;

import consul.launcher.config.InstanceId;
import consul.launcher.config.RecoverySettings;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.Member;
import consul.launcher.consul.RaftStats;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import consul.launcher.operator.recovery.RecoveryFacts.LeaderSeen;
import consul.launcher.operator.recovery.RecoveryFacts.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/// Gathers a [RecoveryFacts] from the own agent, the other ones, EC2 and the data directory, and keeps the
/// ledger.
final class SnapshotCollector {

    /// Time limits of the requests to EC2, without those for credentials, and to the other servers. EC2 answers in
    /// well under a second.
    static final Duration EC2_LIMIT = Duration.ofSeconds(15);

    static final Duration AGENTS_LIMIT = Duration.ofSeconds(12);

    /// The same while Consul is stopped for it.
    static final Duration EC2_LIMIT_STOPPED = Duration.ofSeconds(8);

    static final Duration AGENTS_LIMIT_STOPPED = Duration.ofSeconds(6);

    /// A longer pause between two polls is a gap: a leader may have come and gone.
    private static final Duration GAP = Duration.ofSeconds(20);

    /// How often the time is kept until which the log is complete, which changes with every poll.
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(30);

    /// A cluster that forms has no leader for so long.
    private static final Duration FORMING = Duration.ofSeconds(20);

    /// How often the agent is asked for what gossip doesn't show.
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(5);

    private static final String OWN_AGENT = "this server's agent";

    private final RecoverySettings settings;
    private final String instanceId;
    private final RecoveryFiles files;
    private final Agents agents;
    private final Ec2InstanceLookup ec2;
    private final InstantSource clock;
    private final Consumer<String> trouble;

    private final Map<String, LeaderSeen> leaders = new TreeMap<>();
    private final List<Refusal> refusals = new ArrayList<>();
    private Optional<AgentReport> self = Optional.empty();
    private List<Member> members = List.of();
    private Instant nextReport = Instant.MIN;

    private final ServerInstances instances = new ServerInstances();
    private CoverageGaps gaps = CoverageGaps.NONE;
    private List<Member> surveyed = List.of();
    private boolean repeatsSurvey;

    private RecoveryLedger ledger = RecoveryLedger.EMPTY;
    private boolean kept = true;
    private LogCompleteness completeness = LogCompleteness.UNKNOWN;
    private Instant nextSave = Instant.MIN;

    private final Instant begin;
    private Instant watchedSince;
    private Instant lastPoll;

    SnapshotCollector(
            RecoverySettings settings,
            String instanceId,
            RecoveryFiles files,
            Agents agents,
            Ec2InstanceLookup ec2,
            InstantSource clock,
            Consumer<String> trouble) {
        this.settings = settings;
        this.instanceId = instanceId;
        this.files = files;
        this.agents = agents;
        this.ec2 = ec2;
        this.clock = clock;
        this.trouble = trouble;
        this.begin = clock.instant();
        this.watchedSince = begin;
        this.lastPoll = begin;
    }

    void open(RecoveryLedger earlier) {
        ledger = earlier;
    }

    RecoveryLedger ledger() {
        return ledger;
    }

    Optional<AgentReport> self() {
        return self;
    }

    void polled(boolean leader) {
        Instant now = clock.instant();
        if (now.isAfter(lastPoll.plus(GAP))) {
            watchedSince = now;
        }
        lastPoll = now;
        if (leader) {
            leaders.put(instanceId, new LeaderSeen(instanceId, "known to this agent", now));
        }
    }

    boolean hasLeader() {
        boolean leader = agents.leader()
                .toOptional()
                .filter(address -> !address.isEmpty())
                .isPresent();
        polled(leader);
        return leader;
    }

    /// Whether EC2 may have a death to tell of: that of a failed server's instance, or of one that a living server's
    /// disk has left. EC2 forgets it after an hour.
    boolean hasUnproven() {
        for (Member member : members) {
            long unproven = ledger.namesOf(member.id().orElse("")).stream()
                    .filter(name -> InstanceId.isOne(name) && ledger.proof(name).isEmpty())
                    .count();
            boolean failed = member.status() == Member.Status.FAILED || member.status() == Member.Status.NONE;
            if ((failed && unproven > 0) || (member.isLiveServer() && unproven > 1)) {
                return true;
            }
        }
        return false;
    }

    /// As of the last [#refresh].
    CoverageGaps gaps() {
        return gaps;
    }

    /// Whether the own agent has heard from a leader since its start. Until then it hasn't applied its log.
    boolean hasHadLeader() {
        return self.isPresent() && self.get().raft().lastContact().isPresent();
    }

    /// Whether gossip has a server that doesn't live.
    boolean hasDeadMember() {
        return !members.stream().allMatch(Member::isLiveServer);
    }

    /// Asks the own agent about gossip. Asks it and the other servers about themselves if gossip has changed, since a
    /// change of the servers shows there first.
    ///
    /// @param always whether to ask it about itself in any case
    /// @return whether it was asked about itself, and answered
    boolean refresh(boolean always) {
        refusals.clear();
        askMembers();
        if (!always
                && !repeatsSurvey
                && members.equals(surveyed)
                && self.isPresent()
                && clock.instant().isBefore(nextReport)) {
            return false;
        }
        nextReport = clock.instant().plus(REPORT_INTERVAL);
        askSelf();
        if (self.isEmpty()) {
            learnInstances(List.of(), _ -> Optional.empty());
            return false;
        }
        surveyed = members;
        ServerSurvey survey = ServerSurvey.take(agents, self.get(), members);
        learnInstances(survey.answers(), agents::registeredInstance);
        // Without a tag nothing is recovered, whatever the servers say.
        gaps = settings.tag().isPresent() ? survey.gaps(ledger) : CoverageGaps.NONE;
        // A server that is restarted with a launcher needn't show in gossip.
        repeatsSurvey = !gaps.equals(CoverageGaps.NONE) && !survey.denied();
        return true;
    }

    private void learnInstances(List<AgentReport> answers, Function<Member, Optional<String>> catalog) {
        keep(instances.learn(ledger, members, answers, catalog));
    }

    /// Whether the own agent refused an answer when it was last asked. It logs each refusal as an error.
    boolean isRefused() {
        return !refusals.isEmpty();
    }

    private void askMembers() {
        ApiAnswer<List<Member>> answer = agents.members();
        if (answer instanceof ApiAnswer.Ok<List<Member>>(List<Member> all)) {
            members = all.stream().filter(Member::isServer).toList();
        } else if (answer instanceof ApiAnswer.Denied<List<Member>>(String rule)) {
            refusals.add(new Refusal(OWN_AGENT, rule));
        }
    }

    ApiAnswer<AgentReport> askSelf() {
        ApiAnswer<AgentReport> answer = agents.self();
        self = answer.toOptional().map(report -> report.withName(instanceId));
        if (answer instanceof ApiAnswer.Denied<AgentReport>(String rule)) {
            refusals.addFirst(new Refusal(OWN_AGENT, rule));
        }
        return answer;
    }

    /// Takes in until when the own log is known to be complete, while there is a leader. Once it is, the regular
    /// poll is all that is needed.
    void watchLog(String leader, Optional<Duration> contact) {
        if (completeness.caughtUp() && contact.isPresent()) {
            completeness = completeness.on(clock.instant().minus(contact.get()), leader, false);
        } else {
            compareLogs(leader);
        }
        if (!completeness.caughtUp()) {
            return;
        }
        RecoveryLedger known = ledger.complete(completeness.contact());
        if (ledger.completeAt().isEmpty()) {
            keep(known);
        }
        ledger = known;
        if (!clock.instant().isBefore(nextSave)) {
            nextSave = clock.instant().plus(SAVE_INTERVAL);
            try {
                files.writeComplete(completeness.contact());
            } catch (IOException e) {
                trouble.accept("until when this server's log was complete can't be kept: " + e.getMessage());
            }
        }
    }

    /// The end of the leader's log is read first: what the own log has by then, it has.
    private void compareLogs(String leader) {
        if (isRefused()) {
            return;
        }
        String host = Member.host(leader);
        Optional<RaftStats> leaders = Optional.empty();
        if (!completeness.caughtUp()
                && self.filter(own -> own.address().equals(leader)).isEmpty()
                && agents.ask(Set.of(host), AGENTS_LIMIT_STOPPED).get(host)
                        instanceof ApiAnswer.Ok<AgentReport>(AgentReport its)) {
            leaders = Optional.of(its.raft());
        }
        Instant now = clock.instant();
        if (!(agents.self() instanceof ApiAnswer.Ok<AgentReport>(AgentReport own))) {
            return;
        }
        RaftStats raft = own.raft();
        if (own.address().equals(leader)) {
            if (raft.state().equals("Leader")) {
                completeness = completeness.on(now, leader, true);
            }
        } else if (raft.lastContact().isPresent()) {
            completeness = completeness.on(
                    now.minus(raft.lastContact().get()),
                    leader,
                    leaders.filter(its -> LogCompleteness.reaches(raft, its)).isPresent());
        }
    }

    /// Asks EC2 and the other servers. Not in the first seconds of a server that never had a leader: there
    /// is nothing that it could lose, and the AWS SDK would stay in memory for it.
    void pollCluster() throws IOException {
        if (clock.instant().isBefore(begin.plus(FORMING))
                && leaders.isEmpty()
                && ledger.completeAt().isEmpty()) {
            return;
        }
        var _ = collect(true);
    }

    /// Gathers everything.
    ///
    /// @param running whether Consul runs; if not, what it said last is taken, and all takes less time
    /// @throws IOException if the data directory can't be read
    RecoveryFacts collect(boolean running) throws IOException {
        if (running) {
            refusals.clear();
            askMembers();
            askSelf();
            learnFromOwnId();
        }
        Ec2Round round = askEc2(running ? EC2_LIMIT : EC2_LIMIT_STOPPED);
        if (running) {
            // An EC2 that answers slowly is no gap in watching.
            hasLeader();
        }
        List<Refusal> refused = new ArrayList<>(refusals);
        List<AgentReport> answers = new ArrayList<>();
        Map<String, String> others = others(round);
        ask(others, running ? AGENTS_LIMIT : AGENTS_LIMIT_STOPPED).forEach((address, answer) -> {
            if (answer instanceof ApiAnswer.Ok<AgentReport>(AgentReport report)) {
                answers.add(report);
            } else if (answer instanceof ApiAnswer.Denied<AgentReport>(String rule)) {
                refused.add(new Refusal(others.getOrDefault(address, address), rule));
            }
        });
        List<AgentReport> withOwn = new ArrayList<>(answers);
        self.ifPresent(withOwn::add);
        boolean hasCatalog = running && hasHadLeader();
        learnInstances(withOwn, hasCatalog ? agents::registeredInstance : _ -> Optional.empty());
        Ec2Round.trusted(round.byId(), instanceId)
                .ifPresent(listed -> keep(ServerInstances.forgetMereNames(ledger, members, withOwn, listed)));
        return new RecoveryFacts(
                clock.instant(),
                settings,
                instanceId,
                self,
                files.state(),
                watchedSince,
                List.copyOf(leaders.values()),
                members,
                answers,
                refused,
                round,
                ledger);
    }

    /// A new server's log may never be seen to be complete. But if it has a configuration with the server's id, it has
    /// everything that was committed before that id was made up.
    private void learnFromOwnId() throws IOException {
        if (ledger.completeAt().isEmpty()
                && self.filter(own -> own.knows(own.raftId())).isPresent()) {
            files.idMadeAt(self.get().raftId())
                    .filter(at -> !at.isAfter(clock.instant()))
                    .ifPresent(at -> keep(ledger.complete(at)));
        }
    }

    private Ec2Round askEc2(Duration within) {
        Instant asked = clock.instant();
        DescribeInstancesResult tagged = ec2.tagged(within);
        Set<String> ids = new TreeSet<>(Set.of(instanceId));
        if (tagged instanceof Instances found) {
            found.all().forEach(instance -> ids.add(instance.id()));
        }
        for (Member member : members) {
            ids.add(member.name());
            ids.addAll(ledger.namesOf(member.id().orElse("")));
        }
        self.ifPresent(own -> own.raft().configuration().forEach(server -> ids.addAll(ledger.namesOf(server.id()))));
        ids.removeIf(name -> !InstanceId.isOne(name));
        Duration left = within.minus(Duration.between(asked, clock.instant()));
        DescribeInstancesResult byId;
        if (tagged instanceof AwsFailure failure && failure.kind() == AwsFailure.Kind.UNREACHABLE) {
            // An API that can't be reached needn't be waited for twice.
            byId = failure;
        } else {
            byId = left.isPositive()
                    ? ec2.byIds(ids, left)
                    : AwsFailure.incomplete("EC2 took longer than " + within.toSeconds() + " s to answer");
        }
        Ec2Round round = new Ec2Round(clock.instant(), byId, tagged);
        keep(ledger.observe(round, instanceId));
        return round;
    }

    /// The instances with the tag, and the servers that gossip sees alive: node names by address.
    private Map<String, String> others(Ec2Round round) {
        Map<String, String> names = new TreeMap<>();
        if (round.tagged() instanceof Instances found) {
            found.all().forEach(one -> one.address().ifPresent(address -> names.put(address, one.id())));
        }
        names.values().removeIf(instanceId::equals);
        members.stream().filter(Member::isLiveServer).forEach(member -> names.put(member.address(), member.name()));
        self.ifPresent(own -> names.remove(Member.host(own.address())));
        return names;
    }

    private Map<String, ApiAnswer<AgentReport>> ask(Map<String, String> others, Duration within) {
        Map<String, ApiAnswer<AgentReport>> answers = agents.ask(others.keySet(), within);
        for (ApiAnswer<AgentReport> answer : answers.values()) {
            if (answer instanceof ApiAnswer.Ok<AgentReport>(AgentReport it)
                    && !it.leader().isEmpty()) {
                leaders.put(it.name(), new LeaderSeen(it.name(), it.leader(), clock.instant()));
            }
        }
        return answers;
    }

    /// A ledger that can't be kept is known for as long as this launcher runs, and tried to be kept at each change.
    private void keep(RecoveryLedger known) {
        if (kept && known.equals(ledger)) {
            return;
        }
        ledger = known;
        try {
            files.write(RecoveryFiles.LEDGER, known.text());
            kept = true;
        } catch (IOException e) {
            kept = false;
            trouble.accept("the proofs of death can't be kept: " + e.getMessage());
        }
    }
}
