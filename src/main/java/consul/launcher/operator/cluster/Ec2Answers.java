package consul.launcher.operator.cluster;

import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// What EC2 answered in one poll of the cluster.
///
/// @param at when EC2's last answer was complete: an instance that it reports as terminated was dead by then
/// @param byId this instance, every instance on which a server of gossip or of a known raft configuration was ever
///     seen, and every instance of `tagged`
/// @param tagged every instance that carries the cluster's tag, in any state, unless gossip shows only a client on it
public record Ec2Answers(Instant at, DescribeInstancesResult byId, DescribeInstancesResult tagged) {

    /// The instances of an answer, if that answer shows this instance as running. Any other answer may come from
    /// another account or region.
    public static Optional<Instances> trusted(DescribeInstancesResult result, String ownId) {
        return switch (result) {
            case Instances found when found.state(ownId).equals(Optional.of(State.RUNNING)) -> Optional.of(found);
            case Instances _, AwsFailure _ -> Optional.empty();
        };
    }

    /// The tagged instances that can be named, so as to ask them. There are none after a failure, so the policies check
    /// that the answer is [#trusted] before they conclude that there is no other.
    public List<Ec2Instance> namedByTag() {
        return switch (tagged) {
            case Instances found -> found.all();
            case AwsFailure _ -> List.of();
        };
    }
}
