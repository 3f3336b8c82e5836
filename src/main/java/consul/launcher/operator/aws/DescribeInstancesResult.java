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

        /// The account of these instances; empty unless the answer shows them all in the same one.
        public Optional<String> accountOf(Set<String> ids) {
            Map<String, String> accounts = new HashMap<>();
            for (Ec2Instance instance : all) {
                if (ids.contains(instance.id())) {
                    instance.account().ifPresent(account -> accounts.put(instance.id(), account));
                }
            }
            Set<String> distinct = Set.copyOf(accounts.values());
            boolean isOne = accounts.size() == ids.size() && distinct.size() == 1;
            return isOne ? distinct.stream().findAny() : Optional.empty();
        }

        /// The state of an instance; empty if that isn't in the answer.
        public Optional<State> state(String id) {
            return Optional.ofNullable(states.get(id));
        }
    }
}
