package consul.launcher.testkit;

import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import java.time.Duration;
import java.util.Collection;

/// An EC2 that answers every request with the same instances.
public interface TaggedInstances extends Ec2InstanceLookup {

    DescribeInstancesResult answer();

    @Override
    default DescribeInstancesResult tagged(Duration within) {
        return answer();
    }

    @Override
    default DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
        return answer();
    }
}
