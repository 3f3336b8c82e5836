package consul.launcher.operator.join;

import consul.launcher.common.protocol.Next;
import consul.launcher.common.time.Durations;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.DoubleSupplier;

/// Joins a starting agent to its servers sooner than Consul does, which repeats a failed search by tag every 30 s.
///
/// The addresses from EC2's last answer are tried every 2 s. EC2 itself is asked less and less often, with jitter, so
/// that a fleet without servers isn't throttled.
public final class FirstJoinTask implements Task {

    /// The launcher polls every second, so this is every second poll.
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private static final Duration FIRST_SEARCH_PAUSE = Duration.ofSeconds(8);
    private static final Duration LONGEST_SEARCH_PAUSE = Duration.ofMinutes(2);

    private final ServerJoiner joiner;
    private final DoubleSupplier chance;

    private Instances lastFound = new Instances(List.of());
    private Instant nextSearch = Instant.MIN;
    private int searches;

    /// @param chance a random number from 0 to 1
    public FirstJoinTask(ServerJoiner joiner, DoubleSupplier chance) {
        this.joiner = joiner;
        this.chance = chance;
    }

    @Override
    public Next run(Step step) {
        joiner.join("waiting for servers", this::instances, step);
        return new Next.After(RETRY_PAUSE);
    }

    private DescribeInstancesResult instances() {
        Instant now = joiner.observer().clock().instant();
        if (!now.isBefore(nextSearch)) {
            lastFound = switch (joiner.observer().findTaggedInstances()) {
                case Instances found -> found;
                case AwsFailure _ -> lastFound;
            };
            Duration pause = Durations.backoff(FIRST_SEARCH_PAUSE, LONGEST_SEARCH_PAUSE, searches);
            searches++;
            nextSearch = now.plus(Durations.withJitter(pause, chance.getAsDouble()));
        }
        return lastFound;
    }
}
