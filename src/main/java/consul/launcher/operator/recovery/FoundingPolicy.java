package consul.launcher.operator.recovery;

import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Member;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Finds the instances that may hold the data of the cluster which a new, empty one has replaced. Pure.
final class FoundingPolicy {

    private static final Set<State> GONE = Set.of(State.SHUTTING_DOWN, State.TERMINATED);

    private FoundingPolicy() {}

    /// @param members all of the gossip pool, since clients may carry the tag too
    /// @param answers of the other agents
    static SortedSet<String> possibleHolders(
            AgentReport self, List<Ec2Instance> tagged, List<Member> members, List<AgentReport> answers) {
        Set<String> present = new HashSet<>(Set.of(self.name()));
        for (Member member : members) {
            if (member.status() == Member.Status.ALIVE) {
                present.add(member.name());
                present.add(member.address());
            }
        }
        SortedSet<String> holders = new TreeSet<>();
        for (AgentReport answer : answers) {
            present.add(answer.name());
            present.add(Member.host(answer.address()));
            if (!answer.raft().isBlank() && !givesVoteTo(answer, self)) {
                holders.add(answer.name());
            }
        }
        for (Ec2Instance instance : tagged) {
            if (!GONE.contains(instance.state()) && !isAmong(instance, present)) {
                holders.add(instance.id());
            }
        }
        return holders;
    }

    /// All servers of a founder's cluster do. The leader of an earlier one adds the founder too, but without a vote.
    private static boolean givesVoteTo(AgentReport other, AgentReport founder) {
        return other.voters().stream().anyMatch(voter -> voter.id().equals(founder.raftId()));
    }

    private static boolean isAmong(Ec2Instance instance, Set<String> namesAndAddresses) {
        return namesAndAddresses.contains(instance.id())
                || instance.address().filter(namesAndAddresses::contains).isPresent();
    }
}
