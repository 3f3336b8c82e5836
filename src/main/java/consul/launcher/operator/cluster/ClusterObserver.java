package consul.launcher.operator.cluster;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/// Gathers facts from the local agent, from EC2 and from the other agents. It changes nothing and decides nothing.
///
/// @param instanceId the id of this EC2 instance; empty if it isn't known
public record ClusterObserver(Optional<String> instanceId, Agents agents, Ec2InstanceLookup ec2, InstantSource clock) {

    /// Orders two answers of one agent, so that neither a leader nor an entry is overlooked.
    private static final Comparator<AgentReport> LEADER_THEN_BEST_LOG = Comparator.comparing(
                    (AgentReport answer) -> answer.leader().isEmpty())
            .thenComparing(AgentReport.BEST_LOG_FIRST);

    /// How long EC2 and the other agents have to answer. EC2 usually needs well under a second.
    public record Limits(Duration ec2, Duration agents) {
        public static final Limits USUAL = new Limits(Duration.ofSeconds(15), Duration.ofSeconds(12));
        public static final Limits CONSUL_STOPPED = new Limits(Duration.ofSeconds(8), Duration.ofSeconds(6));
    }

    public LocalAgentAnswers askLocalAgent() {
        ApiAnswer<List<Member>> members = agents.members();
        return new LocalAgentAnswers(agents.self(), members);
    }

    /// The instances with the servers' tag.
    public DescribeInstancesResult findTaggedInstances() {
        return ec2.tagged(Limits.USUAL.ec2());
    }

    /// Asks EC2, and then every agent that could hold raft state.
    ///
    /// @param knownInstances further instances whose state is wanted; a name that is no instance id is left out
    public ClusterFacts poll(LocalAgentAnswers own, Set<String> knownInstances, Limits limits) {
        return askAgents(own, askEc2(own, knownInstances, Set.of(), limits), limits);
    }

    /// The first half of [#poll].
    ///
    /// @param further instances whose state is wanted, although no server was seen on them
    public Ec2Answers askEc2(LocalAgentAnswers own, Set<String> knownInstances, Set<String> further, Limits limits) {
        Instant end = clock.instant().plus(limits.ec2());
        DescribeInstancesResult tagged = withoutClients(ec2.tagged(limits.ec2()), own, knownInstances);

        Set<String> ids = new TreeSet<>(knownInstances);
        ids.addAll(further);
        instanceId.ifPresent(ids::add);
        switch (tagged) {
            case Instances found -> found.all().forEach(instance -> ids.add(instance.id()));
            case AwsFailure _ -> {}
        }
        own.servers().forEach(server -> ids.add(server.name()));
        // EC2 refuses a whole request for one malformed id.
        ids.removeIf(name -> !InstanceId.isOne(name));

        Duration left = Duration.between(clock.instant(), end);
        DescribeInstancesResult byId;
        if (tagged instanceof AwsFailure failure && failure.kind() == AwsFailure.Kind.UNREACHABLE) {
            byId = failure;
        } else if (left.isPositive()) {
            byId = ec2.byIds(ids, left);
        } else {
            byId = AwsFailure.incomplete("EC2 took longer than " + limits.ec2().toSeconds() + " s to answer");
        }
        return new Ec2Answers(clock.instant(), byId, tagged);
    }

    /// The tag may be on the clients' instances too. They hold no raft data, and their API may be closed to the
    /// servers.
    private DescribeInstancesResult withoutClients(
            DescribeInstancesResult tagged, LocalAgentAnswers own, Set<String> known) {
        if (!(tagged instanceof Instances found)) {
            return tagged;
        }
        var clients = MemberIndex.ofAlive(own.clients());
        var servers = MemberIndex.of(own.servers());
        List<Ec2Instance> kept = new ArrayList<>();
        for (Ec2Instance instance : found.all()) {
            boolean hasServer = isOwn(instance) || known.contains(instance.id()) || servers.has(instance);
            if (hasServer || !clients.has(instance)) {
                kept.add(instance);
            }
        }
        return new Instances(kept);
    }

    /// The second half of [#poll]. Leaves out the agents and instances of other datacenters.
    public ClusterFacts askAgents(LocalAgentAnswers own, Ec2Answers round, Limits limits) {
        Map<String, String> others = namesByAddress(own, round);
        Instant end = clock.instant().plus(limits.agents());
        Map<String, ApiAnswer<AgentReport>> replies = new HashMap<>(agents.ask(others.keySet(), limits.agents()));
        Set<String> foreign =
                new OtherDatacenters(agents, own.report()).among(replies, Duration.between(clock.instant(), end));
        replies.keySet().removeAll(foreign);
        Ec2Answers ownRound = new Ec2Answers(round.at(), round.byId(), without(round.tagged(), foreign));

        List<AgentReport> answers = new ArrayList<>();
        List<Refusal> refusals = new ArrayList<>(own.refusals());
        replies.forEach((address, answer) -> {
            switch (answer) {
                case Ok(AgentReport report) -> answers.add(report);
                case ApiAnswer.Denied(String rule, var _) ->
                    refusals.add(new Refusal(others.getOrDefault(address, address), rule));
                // An agent without an answer counts as one that may hold data.
                case Failed<?> _ -> {}
            }
        });
        return new ClusterFacts(
                clock.instant(), instanceId, own, ownRound, oneOfEachOtherAgent(answers, own), refusals);
    }

    private static DescribeInstancesResult without(DescribeInstancesResult tagged, Set<String> addresses) {
        return switch (tagged) {
            case Instances found -> OtherDatacenters.without(found, addresses);
            case AwsFailure failure -> failure;
        };
    }

    /// An agent answers twice if EC2 and gossip have different addresses of it, as on dual stack. It is asked at both,
    /// since its API may be open at only one.
    private static List<AgentReport> oneOfEachOtherAgent(List<AgentReport> answers, LocalAgentAnswers own) {
        Map<AgentReport.Author, AgentReport> byAuthor = new LinkedHashMap<>();
        for (AgentReport answer : answers) {
            byAuthor.merge(answer.author(), answer, BinaryOperator.minBy(LEADER_THEN_BEST_LOG));
        }
        own.report().ifPresent(self -> byAuthor.remove(self.author()));
        return List.copyOf(byAuthor.values());
    }

    /// The tagged instances and the servers that are alive in gossip, without this one.
    private Map<String, String> namesByAddress(LocalAgentAnswers own, Ec2Answers round) {
        Map<String, String> names = new TreeMap<>();
        for (Ec2Instance instance : round.namedByTag()) {
            if (instance.primaryAddress().isPresent() && !isOwn(instance)) {
                names.put(instance.primaryAddress().get(), instance.id());
            }
        }
        for (Member server : own.servers()) {
            if (server.isLiveServer()) {
                names.put(server.address(), server.name());
            }
        }
        own.report().ifPresent(self -> names.remove(Member.host(self.address())));
        return names;
    }

    private boolean isOwn(Ec2Instance instance) {
        return instanceId.equals(Optional.of(instance.id()));
    }
}
