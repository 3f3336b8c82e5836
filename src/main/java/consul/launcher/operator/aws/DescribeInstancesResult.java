package consul.launcher.operator.aws;

import consul.launcher.operator.aws.Ec2Instance.State;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Result of DescribeInstances: all instances asked for, or a failure. A list with a missing page is a failure.
public sealed interface DescribeInstancesResult permits DescribeInstancesResult.Instances, AwsFailure {

    /// @param states of all of them, by instance id
    record Instances(List<Ec2Instance> all, Map<String, State> states) implements DescribeInstancesResult {

        public Instances(List<Ec2Instance> all) {
            this(List.copyOf(all), statesOf(all));
        }

        private static Map<String, State> statesOf(List<Ec2Instance> all) {
            Map<String, State> states = new HashMap<>();
            all.forEach(instance -> states.putIfAbsent(instance.id(), instance.state()));
            return Collections.unmodifiableMap(states);
        }
    }

    /// None after a failure.
    default List<Ec2Instance> instancesOrNone() {
        return this instanceof Instances found ? found.all() : List.of();
    }

    /// The account of these instances; empty unless the answer shows them all in the same one.
    default Optional<String> accountOf(Set<String> ids) {
        Map<String, String> accounts = new HashMap<>();
        for (Ec2Instance instance : instancesOrNone()) {
            if (ids.contains(instance.id())) {
                instance.account().ifPresent(account -> accounts.put(instance.id(), account));
            }
        }
        Set<String> distinct = Set.copyOf(accounts.values());
        boolean isOne = accounts.size() == ids.size() && distinct.size() == 1;
        return isOne ? distinct.stream().findAny() : Optional.empty();
    }

    /// The state of an instance; empty if that isn't in the answer.
    default Optional<State> state(String id) {
        if (this instanceof Instances found) {
            return Optional.ofNullable(found.states().get(id));
        }
        return Optional.empty();
    }
}
