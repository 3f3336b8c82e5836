package consul.launcher.watch.duty;

import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Need.Cause;
import consul.launcher.common.time.Timed;
import consul.launcher.watch.duty.AgentState.Leader;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/// Decides from the [AgentState] which of the operator's duties are needed. Pure. While none is needed, no operator
/// runs.
public record WakeRule(DutyProfile agent, AgentState agentState) {

    /// Consul's own first search has succeeded or failed by then.
    private static final Duration FIRST_JOIN_DELAY = Duration.ofSeconds(2);

    /// After this time Consul's own retries and the slower rejoin go on alone.
    private static final Duration FIRST_JOIN_LIMIT = Duration.ofMinutes(2);

    /// A healthy client knows a leader by then.
    private static final Duration CLIENT_CHECK_DELAY = Duration.ofSeconds(10);

    /// A need that stays equal across elections, so that its duty is done only once.
    private static final Need ONCE = new Need(Cause.STARTING, Instant.EPOCH);

    /// An ordinary election is over by then.
    private static final Duration REJOIN_DELAY = Duration.ofSeconds(20);

    private static final Duration REJOIN_JITTER = Duration.ofSeconds(5);

    /// Short, because the time until EC2 is first asked counts towards the possible loss of data. A leadership transfer
    /// takes less time than this.
    private static final Duration LOST_LEADER_DELAY = Duration.ofSeconds(1);

    /// The time for a restarted server to find its cluster.
    private static final Duration RESTART_DELAY = Duration.ofSeconds(5);

    /// The time for new servers to form a cluster. They have nothing to lose meanwhile.
    private static final Duration FORMING_DELAY = Duration.ofSeconds(15);

    public Map<Duty, Need> needs() {
        Map<Duty, Need> needs = new EnumMap<>(Duty.class);
        for (Duty duty : agent.duties()) {
            need(duty).ifPresent(need -> needs.put(duty, need));
        }
        return needs;
    }

    private Optional<Need> need(Duty duty) {
        if (agentState.isTerminating() && !goesOnDuringTermination(duty)) {
            return Optional.empty();
        }
        return switch (duty) {
            case FIND_SERVERS -> Optional.empty();
            case TAG_CHECK -> agent.isServer() ? tagCheckOfServer() : tagCheckOfClient();
            case FIRST_JOIN -> firstJoin();
            case REJOIN -> rejoin();
            case REJOIN_BY_NAME -> rejoinByName();
            case TOKENS -> tokens();
            case QUORUM -> bootstrap().or(() -> agentState.hasLeader() ? survey() : outage());
            case BOOTSTRAP -> bootstrap();
            // At each change of the servers too, since the store must record them to know its owner.
            case SNAPSHOT -> when(agentState.leader().state() == Leader.SELF, Cause.LEADING, lastChange());
            case LAUNCH_HOOK ->
                when(
                        agentState.instance().state() == AgentState.Instance.IN_SERVICE,
                        Cause.IN_SERVICE,
                        agentState.instance());
            case TERMINATION_HOOK -> terminationHook();
        };
    }

    /// A server that can't leave because there is no quorum may have the only copy of the data. While the termination
    /// hook keeps its instance running, it recovers the quorum and replicates the data to new servers.
    private boolean goesOnDuringTermination(Duty duty) {
        return switch (duty) {
            case TERMINATION_HOOK, SNAPSHOT, BOOTSTRAP -> true;
            case QUORUM -> !agentState.hasLeader() || agentState.hasReport();
            case REJOIN -> agent.isServer();
            case FIND_SERVERS, TAG_CHECK, FIRST_JOIN, REJOIN_BY_NAME, TOKENS, LAUNCH_HOOK -> false;
        };
    }

    /// Is due at the same time as the first join or the first survey, so that one operator process does both.
    private Optional<Need> tagCheckOfServer() {
        boolean isDue = switch (agentState.leader().state()) {
            case NOT_YET -> agentState.isLeaderlessFor(FIRST_JOIN_DELAY);
            case KNOWN, SELF, LOST -> true;
            case UNWATCHED -> false;
        };
        return isDue ? Optional.of(ONCE) : Optional.empty();
    }

    /// Is due for a client that may have found no server, unless its first join searches by tag anyway.
    private Optional<Need> tagCheckOfClient() {
        boolean isStuck =
                agentState.leader().state() == Leader.NOT_YET && agentState.isLeaderlessFor(CLIENT_CHECK_DELAY);
        boolean membersAreHidden = !agentState.servers().state().listed();
        boolean nobodySearches = seesFewerServersThan(1) && !agent.has(Duty.FIRST_JOIN);
        return when(isStuck && (membersAreHidden || nobodySearches), Cause.NO_LEADER, agentState.leader());
    }

    private Optional<Need> firstJoin() {
        boolean isStarting = agentState.leader().state() == Leader.NOT_YET
                && agentState.isLeaderlessFor(FIRST_JOIN_DELAY)
                && !agentState.isLeaderlessFor(FIRST_JOIN_LIMIT);
        return when(isStarting && seesFewerServersThan(serversToJoin()), Cause.STARTING, agentState.leader());
    }

    /// How many servers a starting agent should see alive, itself included.
    private int serversToJoin() {
        if (!agent.isServer()) {
            return 1;
        }
        return agent.expectedServers() > 0 ? agent.expectedServers() : 2;
    }

    private Optional<Need> rejoin() {
        Duration delay = REJOIN_DELAY.plusMillis((long) (REJOIN_JITTER.toMillis() * agent.jitter()));
        if (agentState.hasLeader()) {
            // New servers may have stopped trying to join this server while it was unreachable.
            boolean isAlone = agent.isServer() && agent.expectedServers() > 1 && seesFewerServersThan(2);
            return when(
                    isAlone && agentState.servers().hasLasted(delay, agentState.now()),
                    Cause.ALONE,
                    agentState.servers());
        }
        // A client doesn't search while it sees a server that is alive. Otherwise each outage would start a JVM on
        // every instance.
        boolean mustSearch = agent.isServer() || seesFewerServersThan(1);
        return when(mustSearch && agentState.isLeaderlessFor(delay), Cause.NO_LEADER, agentState.leader());
    }

    /// Consul's own retry-join tries the same names until its first join, which needs no leader.
    private Optional<Need> rejoinByName() {
        boolean knowsServers = !agentState.servers().state().members().isEmpty();
        boolean hasJoined = knowsServers || agentState.leader().state() == Leader.LOST;
        return hasJoined ? rejoin() : Optional.empty();
    }

    /// With a leader, the operator must record the servers' instances while those servers are alive, and close the
    /// report of a past outage.
    private Optional<Need> survey() {
        boolean isOnEc2 = agent.instanceId().isPresent();
        return when(isOnEc2 || agentState.hasReport(), Cause.SERVERS_CHANGED, lastChange());
    }

    /// The leader or the servers, whichever has changed last.
    private Timed<?> lastChange() {
        boolean serversAreNewer =
                agentState.servers().since().isAfter(agentState.leader().since());
        return serversAreNewer ? agentState.servers() : agentState.leader();
    }

    /// A server that has taken part in a restore still has to finish that when there is a leader.
    private Optional<Need> bootstrap() {
        boolean isWatched = agentState.leader().state() != Leader.UNWATCHED;
        return when(agentState.defersBootstrap() && isWatched, Cause.NO_RAFT_DATA, agentState.leader());
    }

    private Optional<Need> outage() {
        if (agentState.leader().state() == Leader.LOST) {
            return when(agentState.isLeaderlessFor(LOST_LEADER_DELAY), Cause.NO_LEADER, agentState.leader());
        }
        if (agentState.logCompleteAt().isPresent()) {
            return when(agentState.isLeaderlessFor(RESTART_DELAY), Cause.NO_LEADER, agentState.leader());
        }
        return when(agentState.isLeaderlessFor(FORMING_DELAY), Cause.STARTING, agentState.leader());
    }

    /// Once for each leadership, and again when a token is gone, as after the restore of an old snapshot.
    private Optional<Need> tokens() {
        boolean leads = agentState.leader().state() == Leader.SELF;
        if (leads && agentState.tokenMissingSince().isPresent()) {
            return Optional.of(
                    new Need(Cause.TOKEN_MISSING, agentState.tokenMissingSince().get()));
        }
        return when(leads, Cause.LEADING, agentState.leader());
    }

    private Optional<Need> terminationHook() {
        Cause cause = agentState.instance().state() == AgentState.Instance.LEFT ? Cause.LEFT : Cause.TERMINATING;
        return when(agentState.isTerminating(), cause, agentState.instance());
    }

    private boolean seesFewerServersThan(int count) {
        return agentState.servers().state().fewerAliveThan(count);
    }

    private static Optional<Need> when(boolean condition, Cause cause, Timed<?> origin) {
        return condition ? Optional.of(new Need(cause, origin.since())) : Optional.empty();
    }
}
