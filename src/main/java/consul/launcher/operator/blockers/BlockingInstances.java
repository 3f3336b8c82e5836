package consul.launcher.operator.blockers;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.variable.Problem;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.MemberIndex;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The instances with the servers' tag that wouldn't answer in an outage. Their disks may hold raft data, so they block
/// a recovery and a restore.
public record BlockingInstances(Instances tagged) {

    public Optional<Problem> stopped() {
        return problem(
                "a stopped instance with the servers' tag would block a quorum recovery: ",
                instance -> instance.state() == State.STOPPED || instance.state() == State.STOPPING,
                "start it. Only if you don't need its data, terminate it, or take the tag off it");
    }

    /// @param members the whole gossip pool
    /// @param answers of the servers, which name their instances
    Optional<Problem> withoutAgent(List<Member> members, List<AgentReport> answers) {
        MemberIndex agents = MemberIndex.ofAlive(members);
        List<String> named = answers.stream().map(AgentReport::name).toList();
        return problem(
                "an instance with the servers' tag runs no agent of this cluster, and would block a quorum recovery: ",
                instance ->
                        instance.state() == State.RUNNING && !agents.has(instance) && !named.contains(instance.id()),
                "if it is a server, which may only be slow or starting, check its agent; otherwise take the tag off it");
    }

    private Optional<Problem> problem(String what, Predicate<Ec2Instance> blocks, String remedy) {
        List<String> ids = tagged.all().stream()
                .filter(blocks)
                .map(Ec2Instance::id)
                .sorted()
                .toList();
        return ids.isEmpty() ? Optional.empty() : Optional.of(new Problem(what + String.join(", ", ids), remedy));
    }
}
