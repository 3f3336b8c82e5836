package consul.launcher.operator.aws;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// An instance as DescribeInstances shows it.
/// <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_Instance.html>
///
/// @param id `i-…`
/// @param addresses its primary private IPv4 address, and then the IPv6 addresses of its primary network interface,
///     written as Consul writes them. Other interfaces may be those of tasks. A terminated instance has no address
/// @param group the name of its autoscaling group
/// @param launches empty if EC2's answer has no valid `launchTime`
/// @param account the id of the AWS account that owns it; empty if EC2's answer has no valid `ownerId`
public record Ec2Instance(
        String id,
        State state,
        List<String> addresses,
        Optional<String> group,
        Optional<Launches> launches,
        Optional<String> account) {

    public Ec2Instance {
        addresses = List.copyOf(addresses);
    }

    public Ec2Instance(
            String id, State state, List<String> addresses, Optional<String> group, Optional<Launches> launches) {
        this(id, state, addresses, group, launches, /* account= */ Optional.empty());
    }

    public Ec2Instance inAccount(String owner) {
        return new Ec2Instance(id, state, addresses, group, launches, Optional.of(owner));
    }

    /// The address at which it is asked and joined. Its agent may advertise another, so compare by [#isAtAny].
    public Optional<String> primaryAddress() {
        return addresses.stream().findFirst();
    }

    /// Whether one of these addresses, from gossip, raft or EC2, is this instance's.
    public boolean isAtAny(Set<String> hosts) {
        return addresses.stream().anyMatch(hosts::contains);
    }

    /// When an instance was launched, by EC2's clock. EC2 counts the start of a stopped instance as a launch.
    ///
    /// @param first when the instance was created
    /// @param last when it was last started; about the same as `first` if it was never stopped
    public record Launches(Instant first, Instant last) {}

    /// <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_InstanceState.html>
    public enum State {
        PENDING("pending"),
        RUNNING("running"),
        SHUTTING_DOWN("shutting-down"),
        /// The only state that an instance never leaves.
        TERMINATED("terminated"),
        STOPPING("stopping"),
        STOPPED("stopped"),
        /// A state that this launcher doesn't know; the instance may be alive.
        UNKNOWN("unknown");

        private final String text;

        State(String text) {
            this.text = text;
        }

        /// The state with exactly this name in the API.
        static State of(String text) {
            return Arrays.stream(values())
                    .filter(state -> state.text.equals(text))
                    .findFirst()
                    .orElse(UNKNOWN);
        }

        /// The API's name, `shutting-down` for example.
        @Override
        public String toString() {
            return text;
        }
    }
}
