package consul.launcher.operator.join;

import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.time.Durations;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import java.time.Duration;
import java.util.function.DoubleSupplier;

/// Finds the servers again for an agent that has lost them. Consul's own retry-join ends for good with its first
/// success, and joining itself counts as one (hashicorp/consul#2868, #3722, #5516).
///
/// @param chance a random number from 0 to 1
public record RejoinTask(ServerJoiner joiner, DoubleSupplier chance) implements Task {

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(20);

    /// If a round waits for one instance that hangs, this makes one search a minute. Each search is a request to EC2.
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(45);

    @Override
    public Next run(Step step) {
        String why = step.need().cause() == Need.Cause.ALONE ? "no other server in sight" : "no leader";
        joiner.join(why, joiner.observer()::findTaggedInstances, step);
        return nextRound(step, chance);
    }

    static Next nextRound(Step step, DoubleSupplier chance) {
        Duration pause =
                Durations.backoff(FIRST_PAUSE, LONGEST_PAUSE, step.call().earlierCalls());
        return new Next.After(Durations.withJitter(pause, chance.getAsDouble()));
    }
}
