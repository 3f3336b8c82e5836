package consul.launcher.watch;

import consul.launcher.config.Durations;
import consul.launcher.config.Log;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.Member;
import consul.launcher.operator.aws.DescribeInstancesResult;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Finds the servers again by their tag, where an agent has no leader or a server sees no other one, and
/// joins those that gossip doesn't know. Consul's own retry-join ends for good with its first success, and
/// joining itself counts as one (hashicorp/consul#2868, #3722, #5516). Silent and idle while all is well.
public final class RejoinByTag {

    /// An ordinary election is over by then, and a server that starts has seen the others.
    static final Duration GRACE_PERIOD = Duration.ofSeconds(15);

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(10);

    /// A fleet that lost its servers asks the EC2 API no more often than that, each agent at another moment.
    static final Duration MAX_PAUSE = Duration.ofMinutes(5);

    /// How often a server with a leader checks whether it sees other servers.
    private static final Duration MEMBER_CHECK_INTERVAL = Duration.ofSeconds(60);

    private final ServerJoiner joiner;
    private final ConsulClient agent;
    private final int servers;
    private final Supplier<DescribeInstancesResult> tagged;
    private final DoubleSupplier chance;
    private final InstantSource clock;
    private final Log log;

    /// Of the current search.
    private Log findings;

    private Optional<Instant> next = Optional.empty();
    private Instant nextMemberCheck = Instant.MIN;
    private boolean alone;
    private int attempt;

    /// @param servers how many servers the cluster is to have; 0 of a client
    /// @param opener makes the client for another agent at an address
    /// @param chance a number from 0 to 1
    public RejoinByTag(
            String instanceId,
            ConsulClient agent,
            int servers,
            Supplier<DescribeInstancesResult> tagged,
            Function<String, ConsulClient> opener,
            DoubleSupplier chance,
            InstantSource clock,
            Log log) {
        this.joiner = new ServerJoiner(instanceId, agent, opener, clock);
        this.agent = agent;
        this.servers = servers;
        this.tagged = tagged;
        this.chance = chance;
        this.clock = clock;
        this.log = log;
        this.findings = log.withoutRepetitions();
    }

    /// The regular poll. Blocks for about a minute at worst, where EC2 and other agents are asked.
    public void poll(boolean leader) {
        if (leader && !isAlone()) {
            next = Optional.empty();
            attempt = 0;
            findings = log.withoutRepetitions();
            return;
        }
        Instant now = clock.instant();
        if (next.isEmpty()) {
            next = Optional.of(now.plus(GRACE_PERIOD).plus(pause(attempt, chance.getAsDouble())));
        }
        if (!now.isBefore(next.get())) {
            attempt++;
            next = Optional.of(now.plus(pause(attempt, chance.getAsDouble())));
            boolean joined = joiner.join(leader ? "no other server in sight" : "no leader", tagged, findings);
            if (joined) {
                nextMemberCheck = Instant.MIN;
            }
        }
    }

    /// Whether this is a server that is to have others beside it, knows a leader, and sees none: newcomers
    /// that were started while it couldn't be reached may have given up looking for it.
    private boolean isAlone() {
        Instant now = clock.instant();
        if (servers > 1 && !now.isBefore(nextMemberCheck)) {
            nextMemberCheck = now.plus(MEMBER_CHECK_INTERVAL);
            alone = agent.members()
                    .toOptional()
                    .filter(members ->
                            members.stream().filter(Member::isLiveServer).count() <= 1)
                    .isPresent();
        }
        return alone;
    }

    /// A random time up to 10, 20, 40, … s and at most 5 minutes, but at least half of it.
    static Duration pause(int attempt, double chance) {
        return withJitter(Durations.backoff(FIRST_PAUSE, MAX_PAUSE, attempt), chance);
    }

    /// A time between half of the longest and all of it.
    static Duration withJitter(Duration longest, double chance) {
        return Duration.ofMillis((long) (longest.toMillis() * (0.5 + chance / 2)));
    }
}
