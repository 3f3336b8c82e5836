package consul.launcher.operator.join;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.cluster.MemberIndex;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Decides which of the tagged instances an agent is joined to. Pure.
final class JoinPolicy {

    /// One server that answers is enough, since gossip does the rest. But some listed instances may be shutting down.
    static final int MAX_JOINS = 5;

    private JoinPolicy() {}

    /// Picks the running instances that match no alive gossip member, by address or by name.
    ///
    /// @param round counts the attempts. Each attempt begins with another instance, since an instance that hangs
    ///     can use up a whole round
    static List<Ec2Instance> decide(
            Optional<String> instanceId, AgentReport self, List<Member> members, List<Ec2Instance> tagged, int round) {
        MemberIndex known = MemberIndex.ofAlive(members);
        List<Ec2Instance> unknown = new ArrayList<>(tagged);
        unknown.removeIf(
                instance -> !isReachable(instance) || isOwn(instance, instanceId, self) || known.has(instance));
        unknown.sort(Comparator.comparing(Ec2Instance::id));
        Collections.rotate(unknown, -round);
        return unknown.stream().limit(MAX_JOINS).toList();
    }

    private static boolean isReachable(Ec2Instance instance) {
        return instance.state() == Ec2Instance.State.RUNNING
                && instance.primaryAddress().isPresent();
    }

    private static boolean isOwn(Ec2Instance instance, Optional<String> instanceId, AgentReport self) {
        return instanceId.equals(Optional.of(instance.id())) || instance.isAtAny(Set.of(Member.host(self.address())));
    }

    /// Whether a server with raft data may join another server. The leader of another cluster would overwrite this
    /// server's log, so the other server must have this one among its peers, or have no cluster yet.
    static boolean mayJoin(AgentReport self, String othersLeader, List<String> othersPeers) {
        boolean otherHasNoData = othersPeers.isEmpty() && othersLeader.isEmpty();
        return otherHasNoData || othersPeers.contains(self.address());
    }

    /// As [#mayJoin], for a server that was removed from the raft configuration and is nobody's peer any more. Raft ids
    /// show that both belong to one cluster. Addresses don't, since another cluster may reuse them.
    static boolean mayReturn(AgentReport self, AgentReport other) {
        return !other.leader().isEmpty() && self.isRelatedTo(other);
    }
}
