package consul.launcher.operator.aws;

import consul.launcher.operator.aws.Ec2Instance.State;
import java.util.List;
import java.util.Optional;

/// Instances for tests that need neither their age nor their autoscaling group.
public final class Ec2Instances {

    private Ec2Instances() {}

    public static Ec2Instance of(String id, State state, Optional<String> address) {
        return new Ec2Instance(id, state, address.stream().toList(), Optional.empty(), Optional.empty());
    }

    public static Ec2Instance at(String id, State state, String... addresses) {
        return new Ec2Instance(id, state, List.of(addresses), Optional.empty(), Optional.empty());
    }
}
