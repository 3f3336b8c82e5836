package consul.launcher.operator.join;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.cluster.LocalAgentAnswers;
import consul.launcher.operator.task.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Joins the agent, by its API, to the instances that the [JoinPolicy] picks.
///
/// @param opener makes the client for another agent at an address
public record ServerJoiner(ClusterObserver observer, ConsulClient agent, Function<String, ConsulClient> opener) {

    /// No further join is begun after this time. An instance that hangs takes 10 s.
    private static final Duration MAX_JOIN_TIME = Duration.ofSeconds(15);

    /// The result of one round, for the log.
    ///
    /// @param failed for each instance its cause, as the end of a sentence
    private record Outcome(Set<String> joined, Map<String, String> failed) {

        /// The same for rounds that fail alike, although each round picks other instances.
        String kind() {
            return joined.isEmpty() ? JoinFailure.kind(failed.values()) : text();
        }

        String text() {
            if (!joined.isEmpty()) {
                return "joined " + String.join(", ", joined) + ", found by tag";
            }
            return failed.entrySet().stream()
                    .map(failure -> failure.getKey() + failure.getValue())
                    .collect(Collectors.joining("; ", "found by tag, but can't join yet: ", ""));
        }
    }

    /// @param why begins each line of the log
    /// @param tagged is asked only if the agent answers
    void join(String why, Supplier<DescribeInstancesResult> tagged, Step step) {
        LocalAgentAnswers own = observer.askLocalAgent();
        if (!(own.members() instanceof ApiAnswer.Ok(List<Member> members))) {
            step.info(why + ", and the local agent can't be asked for its members: "
                    + own.members().describe());
            return;
        }
        if (!(own.self() instanceof ApiAnswer.Ok(AgentReport self))) {
            step.info(why + ", and the local agent can't be asked about itself: "
                    + own.self().describe());
            return;
        }
        if (!(tagged.get() instanceof Instances found)) {
            // TagSearch has reported why.
            return;
        }
        List<Ec2Instance> unknown = JoinPolicy.decide(
                observer.instanceId(), self, members, found.all(), step.call().earlierCalls());
        if (!unknown.isEmpty()) {
            Outcome outcome = joinEach(unknown, self);
            step.info(why + outcome.kind(), why + ": " + outcome.text());
        }
    }

    private Outcome joinEach(List<Ec2Instance> instances, AgentReport self) {
        Set<String> joined = new TreeSet<>();
        Map<String, String> failed = new TreeMap<>();
        Instant end = observer.clock().instant().plus(MAX_JOIN_TIME);
        for (Ec2Instance instance : instances) {
            if (observer.clock().instant().isAfter(end)) {
                break;
            }
            String address = instance.primaryAddress().orElseThrow();
            String name = instance.id() + " at " + address;
            if (!self.raft().hasNoData() && !isOfThisCluster(address, self)) {
                failed.put(name, ", is of another cluster or doesn't say");
                continue;
            }
            // The gossip port is assumed to be the same in the whole cluster.
            ApiAnswer<String> answer =
                    agent.join(Member.hostAndPort(address, self.agent().member().port()));
            switch (answer) {
                case ApiAnswer.Ok<String> _ -> joined.add(name);
                case ApiAnswer.Denied<String> _ -> failed.put(name, ": " + answer.describe());
                case Failed<String> _ -> failed.put(name, JoinFailure.reason(answer));
            }
        }
        return new Outcome(joined, failed);
    }

    private boolean isOfThisCluster(String address, AgentReport self) {
        ConsulClient other = opener.apply(address);
        return isNewOrPeer(other, self) || isFormerPeer(other, self);
    }

    private boolean isFormerPeer(ConsulClient other, AgentReport self) {
        return switch (new ConsulAgents(other, opener).self()) {
            case Ok(AgentReport report) -> JoinPolicy.mayReturn(self, report);
            case Failed<?> _ -> false;
        };
    }

    /// Asks only what needs no token, since a new server doesn't know any yet.
    private static boolean isNewOrPeer(ConsulClient other, AgentReport self) {
        return switch (other.leader()
                .then(leader -> other.peers().map(peers -> JoinPolicy.mayJoin(self, leader, peers)))) {
            case Ok(Boolean mayJoin) -> mayJoin;
            case Failed<?> _ -> false;
        };
    }
}
