package consul.launcher.operator.recovery;

import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.variable.Problem;
import java.util.List;
import java.util.Optional;

/// The stopped instances with the servers' tag. Their disks may hold raft state, so they block a recovery and a
/// restore.
public final class StoppedInstances {

    private StoppedInstances() {}

    /// Empty if there is none, or if EC2 hasn't answered.
    public static Optional<Problem> problem(DescribeInstancesResult tagged) {
        if (!(tagged instanceof DescribeInstancesResult.Instances found)) {
            return Optional.empty();
        }
        List<String> stopped = found.all().stream()
                .filter(instance -> instance.state() == State.STOPPED || instance.state() == State.STOPPING)
                .map(Ec2Instance::id)
                .sorted()
                .toList();
        if (stopped.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                "a stopped instance with the servers' tag would block a quorum recovery: " + String.join(", ", stopped),
                "start it, terminate it, or take the tag off it"));
    }
}
