package consul.launcher.watch;

import consul.launcher.config.Log;
import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.Member;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// Joins the agent, by its API, to the tagged instances that its gossip doesn't know.
///
/// @param instanceId of the agent's own instance; empty if it isn't known
/// @param opener makes the client for another agent at an address
public record ServerJoiner(
        String instanceId, ConsulClient agent, Function<String, ConsulClient> opener, InstantSource clock) {

    /// One living server is enough, as gossip does the rest; several at once, since some may be on their way
    /// down.
    private static final int MAX_JOINS = 5;

    /// The quorum is watched by the same thread.
    private static final Duration MAX_JOIN_TIME = Duration.ofSeconds(8);

    /// @param why begins each line of the log
    /// @param tagged is asked only if the agent answers
    /// @return whether it joined any
    boolean join(String why, Supplier<DescribeInstancesResult> tagged, Log findings) {
        ApiAnswer<List<Member>> gossip = agent.members();
        ApiAnswer<AgentSelf> self = agent.self();
        if (!(gossip instanceof ApiAnswer.Ok(List<Member> members)) || !(self instanceof ApiAnswer.Ok(AgentSelf me))) {
            String refusal = gossip instanceof ApiAnswer.Ok ? self.describe() : gossip.describe();
            findings.info(why + ", and the own agent can't be asked for its members: " + refusal);
            return false;
        }
        return switch (tagged.get()) {
            case AwsFailure failure -> {
                findings.info(why + ", and the servers can't be looked for: " + failure.detail());
                yield false;
            }
            case Instances found -> joinEach(why, unknownInstances(found.all(), members, me.member()), me, findings);
        };
    }

    /// The running instances that gossip doesn't know as alive, by address or by name: EC2 shows the first of
    /// an instance's addresses, which needn't be the one that its agent advertises. Never this one.
    private List<Ec2Instance> unknownInstances(List<Ec2Instance> found, List<Member> members, Member self) {
        return found.stream()
                .filter(it -> it.state() == Ec2Instance.State.RUNNING
                        && it.address().isPresent()
                        && !it.id().equals(instanceId)
                        && !it.address().get().equals(self.address())
                        && members.stream()
                                .filter(member -> member.status() == Member.Status.ALIVE)
                                .noneMatch(member -> member.name().equals(it.id())
                                        || member.address().equals(it.address().get())))
                .toList();
    }

    private boolean joinEach(String why, List<Ec2Instance> unknown, AgentSelf self, Log findings) {
        boolean blank = self.raft().filter(raft -> !raft.isBlank()).isEmpty();
        List<String> joined = new ArrayList<>();
        List<String> failed = new ArrayList<>();
        Instant end = clock.instant().plus(MAX_JOIN_TIME);
        for (Ec2Instance instance : unknown) {
            if (joined.size() + failed.size() == MAX_JOINS || clock.instant().isAfter(end)) {
                break;
            }
            String address = instance.address().orElseThrow();
            String name = instance.id() + " at " + address;
            if (!blank && !isOfThisCluster(address, self.member().raftAddress())) {
                failed.add(name + ", is of another cluster or doesn't say");
                continue;
            }
            // The port of gossip is taken to be the same in the whole cluster.
            switch (agent.join(Member.hostAndPort(address, self.member().port()))) {
                case ApiAnswer.Ok<String> _ -> joined.add(name);
                case ApiAnswer.Denied(String rule) -> failed.add(name + ", needs " + rule);
                default -> failed.add(name);
            }
        }
        if (!joined.isEmpty()) {
            findings.info(why + ": joined " + String.join(", ", joined) + ", found by tag");
        } else if (!failed.isEmpty()) {
            findings.info(why + ": found by tag, but can't join: " + String.join("; ", failed));
        }
        return !joined.isEmpty();
    }

    /// Whether a server that holds raft state may be joined with the one at an address. The leader of another
    /// cluster would make it a follower and overwrite its log, so only with one that counts this one among
    /// its peers, or that is blank: no peers, and no leader. Needs no token.
    private boolean isOfThisCluster(String address, String ownRaft) {
        ConsulClient other = opener.apply(address);
        return other.leader() instanceof ApiAnswer.Ok(String leader)
                && other.peers() instanceof ApiAnswer.Ok(List<String> peers)
                && (peers.contains(ownRaft) || (peers.isEmpty() && leader.isEmpty()));
    }
}
