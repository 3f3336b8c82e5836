package consul.launcher.operator.join;

import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Member;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.task.Decision;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Decides which of the tagged instances an agent is joined to. Pure.
final class JoinPolicy {

    /// One living server is enough, since gossip does the rest. Some of those listed may be shutting down.
    static final int MAX_JOINS = 5;

    private JoinPolicy() {}

    /// Picks running instances that gossip knows as alive neither by address nor by name. EC2 shows an instance's
    /// first address, which may not be the one that its agent advertises.
    ///
    /// @param round counts the attempts. Each begins with another instance, since one that hangs can use a round up
    static Decision<List<Ec2Instance>> decide(
            String instanceId, AgentReport self, List<Member> members, List<Ec2Instance> tagged, int round) {
        Set<String> known = new HashSet<>();
        known.add(instanceId);
        known.add(Member.host(self.address()));
        for (Member member : members) {
            if (member.status() == Member.Status.ALIVE) {
                known.add(member.name());
                known.add(member.address());
            }
        }
        List<Ec2Instance> unknown = new ArrayList<>(tagged);
        unknown.removeIf(instance -> !isWorthJoining(instance, known));
        if (unknown.isEmpty()) {
            return new Decision.Nothing<>("gossip knows every running instance with the tag");
        }
        unknown.sort(Comparator.comparing(Ec2Instance::id));
        Collections.rotate(unknown, -round);
        return new Decision.Do<>(unknown.stream().limit(MAX_JOINS).toList());
    }

    private static boolean isWorthJoining(Ec2Instance instance, Set<String> known) {
        if (instance.state() != Ec2Instance.State.RUNNING || instance.address().isEmpty()) {
            return false;
        }
        return !known.contains(instance.id())
                && !known.contains(instance.address().get());
    }

    /// Whether a server with raft state may join another one. The leader of another cluster would overwrite its log,
    /// so the other server must count this one among its peers, or have no cluster yet.
    static boolean mayJoin(AgentReport self, String othersLeader, List<String> othersPeers) {
        boolean otherIsBlank = othersPeers.isEmpty() && othersLeader.isEmpty();
        return otherIsBlank || othersPeers.contains(self.address());
    }

    /// The same for a server that raft has removed, and that is nobody's peer any more. Raft ids show the common
    /// cluster. Addresses don't, since another cluster may get them later.
    static boolean mayReturn(AgentReport self, AgentReport other) {
        return !other.leader().isEmpty() && self.isRelatedTo(other);
    }
}
