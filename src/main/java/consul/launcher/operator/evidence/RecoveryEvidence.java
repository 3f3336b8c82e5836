package consul.launcher.operator.evidence;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.NodeIdMark;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.cluster.ClusterFacts;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.cluster.LocalAgentAnswers;
import consul.launcher.operator.ledger.LedgerFile;
import consul.launcher.operator.ledger.RecoveryLedger;
import consul.launcher.operator.ledger.ServerInstances;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// Builds the [RecoveryFacts] by adding each poll of the [ClusterObserver] to what is known from before. A single poll
/// proves neither a death nor the absence of a leader.
public final class RecoveryEvidence {

    /// The time between two polls at first. EC2's first `terminated` bounds the loss.
    public static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /// How long the polls don't slow down. An instance can be `shutting-down` for minutes.
    public static final Duration CLOSE_WATCH = Duration.ofMinutes(10);

    public final LedgerFile ledger;
    public final ServerInstances instances = new ServerInstances();
    public final LeaderSightings sightings = new LeaderSightings();

    private final RecoverySettings settings;
    private final ClusterObserver observer;
    private final LauncherFiles files;

    /// The local agent's last answer.
    private LocalAgentAnswers own = new LocalAgentAnswers(
            new ApiAnswer.Unreachable<>("not asked", false), new ApiAnswer.Unreachable<>("not asked", false));

    public RecoveryEvidence(RecoverySettings settings, ClusterObserver observer, LauncherFiles files, Log log) {
        this.settings = settings;
        this.observer = observer;
        this.files = files;
        this.ledger = new LedgerFile(files, log);
    }

    /// Asks the local agent whether it knows a leader.
    public boolean pollLeader() {
        ApiAnswer<String> answer = observer.agents().leader();
        sightings.polled(observer.clock().instant());
        return switch (answer) {
            case Ok(String leader) -> {
                sightings.add(
                        observer.instanceId().orElse("this server"),
                        leader,
                        observer.clock().instant());
                yield !leader.isEmpty();
            }
            // No plan follows from that: it needs this agent's report, and the proven death of a majority.
            case Failed<?> _ -> false;
        };
    }

    public LocalAgentAnswers askLocalAgent() {
        LocalAgentAnswers seen = observer.askLocalAgent();
        // Without the member list it is unknown which servers must answer, so the agent counts as not answering.
        ApiAnswer<AgentReport> self = seen.self()
                .then(report -> seen.members()
                        .then(_ -> new Ok<>(
                                observer.instanceId().map(report::withName).orElse(report))));
        own = new LocalAgentAnswers(self, seen.members());
        return own;
    }

    /// Whether the local agent had no raft state at its last answer.
    public boolean hadNoRaftData() {
        return own.report().filter(self -> self.raft().hasNoData()).isPresent();
    }

    /// As [#hadNoRaftData], but also true for a server that has just bootstrapped.
    public boolean beganWithoutRaftData() {
        return own.report()
                .filter(self -> self.raft().hasNoData() || self.agent().meta().containsKey(AgentSelf.EMPTY_SINCE))
                .isPresent();
    }

    /// Whether the local agent has heard from a leader since its start. Until then it hasn't applied its log.
    public boolean hasHadLeader() {
        return own.report().flatMap(self -> self.raft().lastContact()).isPresent();
    }

    /// @throws IOException if the data directory can't be read
    public RecoveryFacts gather() throws IOException {
        return gather(Set.of());
    }

    /// @param further instances whose state is wanted too
    public RecoveryFacts gather(Set<String> further) throws IOException {
        askLocalAgent();
        learnFromOwnId();
        Ec2Answers round = observer.askEc2(own, knownInstances(), further, ClusterObserver.Limits.USUAL);
        // Between the two halves, so that a slow EC2 and slow agents don't add up to a gap in the watch.
        pollLeader();
        ClusterFacts seen = observer.askAgents(own, round, ClusterObserver.Limits.USUAL);
        return add(seen, hasHadLeader() ? observer.agents()::registeredInstance : _ -> Optional.empty());
    }

    /// As [#gather], with what the local agent reported before it was stopped.
    public RecoveryFacts gatherWithConsulStopped() throws IOException {
        ClusterFacts seen = observer.poll(own, knownInstances(), ClusterObserver.Limits.CONSUL_STOPPED);
        return add(seen, _ -> Optional.empty());
    }

    private RecoveryFacts add(ClusterFacts seen, Function<Member, Optional<String>> catalog) throws IOException {
        for (AgentReport answer : seen.answers()) {
            sightings.add(answer.name(), answer.leader(), seen.at());
        }
        Optional<AgentReport> self = own.report();
        List<Member> servers = own.servers();
        List<AgentReport> allAnswers = new ArrayList<>(seen.answers());
        self.ifPresent(allAnswers::add);

        RecoveryLedger known = seen.instanceId()
                .map(id -> ledger.get().observe(seen.ec2(), id))
                .orElse(ledger.get());
        known = instances.learn(known, servers, allAnswers, catalog);
        Optional<Instances> listed =
                seen.instanceId().flatMap(id -> Ec2Answers.trusted(seen.ec2().byId(), id));
        if (listed.isPresent()) {
            known = ServerInstances.forgetMereNames(known, servers, allAnswers, listed.get());
        }
        ledger.set(known);

        return new RecoveryFacts(
                seen.at(),
                settings,
                seen.instanceId(),
                self,
                files.state(),
                sightings.watchedSince(),
                sightings.all(),
                servers,
                seen.answers(),
                seen.refusals(),
                seen.ec2(),
                known);
    }

    /// Every instance on which a server of gossip or of the raft configuration was ever seen.
    private Set<String> knownInstances() {
        Set<String> names = new TreeSet<>();
        for (Member server : own.servers()) {
            names.addAll(ledger.get().namesOf(server.id().orElse("")));
        }
        own.report()
                .ifPresent(self ->
                        self.serverIds().forEach(id -> names.addAll(ledger.get().namesOf(id))));
        return names;
    }

    /// A new server's log may never have been seen complete. But if its configuration has the server's own id, the
    /// log has everything that was committed before that id was made.
    private void learnFromOwnId() throws IOException {
        if (ledger.get().completeAt().isPresent()) {
            return;
        }
        if (!(own.self() instanceof Ok(AgentReport self)) || !self.knows(self.raftId())) {
            return;
        }
        Optional<Instant> made = NodeIdMark.madeAt(files, self.raftId());
        if (made.isPresent() && !made.get().isAfter(observer.clock().instant())) {
            ledger.set(ledger.get().complete(made.get()));
        }
    }
}
