package consul.launcher.operator.aws;

import consul.launcher.operator.aws.Ec2Instance.State;
import java.util.List;
import java.util.Optional;

/// Result of DescribeInstances: all instances asked for, or a failure. A list with a missing page is a failure.
public sealed interface DescribeInstancesResult permits DescribeInstancesResult.Instances, AwsFailure {

    record Instances(List<Ec2Instance> all) implements DescribeInstancesResult {

        public Instances {
            all = List.copyOf(all);
        }
    }

    /// The state of an instance; empty if that isn't in the answer.
    default Optional<State> state(String id) {
        return this instanceof Instances(List<Ec2Instance> all)
                ? all.stream()
                        .filter(instance -> instance.id().equals(id))
                        .map(Ec2Instance::state)
                        .findFirst()
                : Optional.empty();
    }
}
