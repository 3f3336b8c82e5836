package consul.launcher.operator.cluster;

import consul.launcher.agent.api.Member;
import consul.launcher.operator.aws.Ec2Instance;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Finds out whether one of a set of gossip members runs on an instance. A member is matched by its name too, since it
/// may advertise the address of a second network interface.
public record MemberIndex(Set<String> namesAndAddresses) {

    public static MemberIndex of(List<Member> members) {
        Set<String> known = new HashSet<>();
        for (Member member : members) {
            known.add(member.name());
            known.add(member.address());
        }
        return new MemberIndex(known);
    }

    public static MemberIndex ofAlive(List<Member> members) {
        return of(members.stream()
                .filter(member -> member.status() == Member.Status.ALIVE)
                .toList());
    }

    public boolean has(Ec2Instance instance) {
        return namesAndAddresses.contains(instance.id()) || instance.isAtAny(namesAndAddresses);
    }
}
