package consul.launcher.operator.aws;

import java.time.Duration;
import java.util.Collection;

/// The part of the EC2 API that finds servers. Calls block.
public interface Ec2InstanceLookup {

    /// For a server that has no tag, or doesn't know its instance.
    Ec2InstanceLookup NOT_ASKED = new Ec2InstanceLookup() {
        @Override
        public DescribeInstancesResult tagged(Duration within) {
            return AwsFailure.incomplete("it isn't asked without a tag and an instance id");
        }

        @Override
        public DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
            return tagged(within);
        }
    };

    /// Every instance with the servers' tag, exactly with its value, in any state.
    DescribeInstancesResult tagged(Duration within);

    /// The instances with these ids, in any state. Those that EC2 doesn't know are left out.
    DescribeInstancesResult byIds(Collection<String> ids, Duration within);
}
