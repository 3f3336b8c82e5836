package consul.launcher.watch;

import consul.launcher.config.Durations;
import consul.launcher.config.Log;
import consul.launcher.config.ResourceLimits;
import consul.launcher.config.Sleeper;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.Member;
import consul.launcher.operator.aws.DescribeInstancesResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/// Joins a starting agent to its servers sooner than Consul does, which repeats a failed search by tag every 30 s.
///
/// The addresses that EC2 named last are tried every 2 s. EC2 itself is asked less and less often, with jitter, so that
/// a fleet without servers isn't throttled. It isn't asked at all if Consul's first search succeeds.
public final class FirstJoin {

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration FIRST_SEARCH_PAUSE = Duration.ofSeconds(8);

    /// After this time Consul's own retries and [RejoinByTag] go on alone.
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final ServerJoiner joiner;
    private final int expectedServers;
    private final Supplier<DescribeInstancesResult> tagged;
    private final DoubleSupplier chance;
    private final Log log;

    private DescribeInstancesResult lastFound = new DescribeInstancesResult.Instances(List.of());
    private Instant nextSearch = Instant.MIN;
    private int searches;

    /// @param expectedServers how many living servers the agent is to see, itself included
    /// @param chance a number from 0 to 1
    public FirstJoin(
            ServerJoiner joiner,
            int expectedServers,
            Supplier<DescribeInstancesResult> tagged,
            DoubleSupplier chance,
            Log log) {
        this.joiner = joiner;
        this.expectedServers = expectedServers;
        this.tagged = tagged;
        this.chance = chance;
        this.log = log.withoutRepetitions();
    }

    /// Blocks until the agent has joined, refuses the launcher's token, or the time is over.
    ///
    /// @param isOver whether the agent is ready or is being stopped
    void run(Sleeper sleeper, BooleanSupplier isOver) {
        try {
            retry(sleeper, isOver);
        } catch (RuntimeException | Error e) {
            log.warn(ResourceLimits.explain(e, "a bug in joining the servers"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void retry(Sleeper sleeper, BooleanSupplier isOver) throws InterruptedException {
        Instant end = joiner.clock().instant().plus(LIMIT);
        while (joiner.clock().instant().isBefore(end)) {
            sleeper.sleep(RETRY_INTERVAL);
            if (isOver.getAsBoolean()) {
                return;
            }
            ApiAnswer<List<Member>> gossip = joiner.agent().members();
            if (gossip instanceof ApiAnswer.Denied) {
                return;
            }
            if (gossip instanceof ApiAnswer.Ok(List<Member> members)) {
                if (members.stream().filter(Member::isLiveServer).count() >= expectedServers) {
                    return;
                }
                joiner.join("waiting for servers", this::instances, log);
            }
        }
    }

    private DescribeInstancesResult instances() {
        Instant now = joiner.clock().instant();
        if (!now.isBefore(nextSearch)) {
            lastFound = tagged.get();
            Duration longest = Durations.backoff(FIRST_SEARCH_PAUSE, LIMIT, searches++);
            nextSearch = now.plus(RejoinByTag.withJitter(longest, chance.getAsDouble()));
        }
        return lastFound;
    }
}
