package consul.launcher.agent.servers;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.Voters.State;
import consul.launcher.agent.servers.Voters.Voter;
import consul.launcher.common.time.Sleeper;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The rule for whether a voter works: autopilot calls it healthy, and it hasn't stalled. A voter has stalled if its
/// raft log is shorter than the leader's, and doesn't grow. Safe for several threads.
///
/// Autopilot's word isn't enough. It keeps the last figures of a server that it can't reach, and a server whose log
/// store refuses entries still answers heartbeats. Both stay healthy until they lack 250 entries (`max_trailing_logs`),
/// which takes a quiet cluster half an hour.
public final class VoterProgress {

    /// Autopilot asks the servers every 2 s, and waits up to 1 s for them. So a shorter standstill shows nothing.
    private static final Duration SHORTEST_STALL = Duration.ofSeconds(4);

    /// How long a caller with time waits for a log to grow. A busy server can miss some of autopilot's rounds.
    private static final Duration PATIENCE = Duration.ofSeconds(7);

    /// The time between two answers, a little more than a round of autopilot. With a shorter one each wait would end
    /// with that round, and servers that began to leave one after the other would decide together.
    private static final Duration INTERVAL = Duration.ofMillis(2500);

    /// How often in an interval the caller can end the wait.
    private static final int STEPS_PER_INTERVAL = 25;

    /// Enough for a second voter that stalls during the wait.
    private static final int MAX_ANSWERS = 7;

    /// Short, since a firewall may drop requests to other servers.
    private static final Duration VOTER_TIMEOUT = Duration.ofMillis(500);

    /// The end of a log that is shorter than the leader's, and when it was first seen there.
    private record Standstill(long index, long sinceNanos) {}

    private final LongSupplier nanoTime;
    private final Sleeper sleeper;

    /// By raft id. They outlast a call, so that a caller without time knows of an earlier stall.
    private Map<String, Standstill> standstills = Map.of();

    public VoterProgress() {
        this(System::nanoTime, Thread::sleep);
    }

    public VoterProgress(LongSupplier nanoTime, Sleeper sleeper) {
        this.nanoTime = nanoTime;
        this.sleeper = sleeper;
    }

    /// Autopilot's servers. Notes where their logs end, for a later [#judge].
    public ApiAnswer<List<AutopilotServer>> observe(ConsulClient agent) {
        return agent.autopilotHealth().map(servers -> {
            note(servers);
            return servers;
        });
    }

    /// Waits until each voter has been seen to store entries, or has stalled. That takes one request in an idle
    /// cluster, up to 2.5 s under writes, and 7.5 s for a new stall. Needs a leader and `operator = "read"`.
    ///
    /// @param mayWait once it is false, a voter counts unless it has been seen to stall
    public ApiAnswer<Voters> judge(ConsulClient agent, BooleanSupplier mayWait) {
        return judge(agent, mayWait, _ -> false);
    }

    /// As above, for a caller that may not need every voter.
    ///
    /// @param areEnough ends the wait. It gets a verdict in which the voters that are still awaited don't work
    public ApiAnswer<Voters> judge(ConsulClient agent, BooleanSupplier mayWait, Predicate<Voters> areEnough) {
        List<AutopilotServer> previous = List.of();
        for (int answers = 1; ; answers++) {
            long asked = nanoTime.getAsLong();
            ApiAnswer<List<AutopilotServer>> answer = observe(agent);
            if (!(answer instanceof ApiAnswer.Ok(List<AutopilotServer> latest))) {
                return answer.map(_ -> Voters.UNKNOWN);
            }
            var evidence = new Evidence(previous, latest, asked);
            Voters proven = evidence.withoutDoubtful();
            if (mayWait.getAsBoolean() && areEnough.test(proven)) {
                return new ApiAnswer.Ok<>(proven);
            }
            if (evidence.isComplete() || !mayWait.getAsBoolean() || answers == MAX_ANSWERS) {
                return new ApiAnswer.Ok<>(evidence.verdict(agent));
            }
            try {
                pause(mayWait);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return new ApiAnswer.Unreachable<>("interrupted", /* sent= */ false);
            }
            previous = latest;
        }
    }

    private void pause(BooleanSupplier mayWait) throws InterruptedException {
        for (int step = 0; step < STEPS_PER_INTERVAL && mayWait.getAsBoolean(); step++) {
            sleeper.sleep(INTERVAL.dividedBy(STEPS_PER_INTERVAL));
        }
    }

    private synchronized void note(List<AutopilotServer> servers) {
        long leadersIndex = AutopilotServer.leadersIndex(servers);
        Map<String, Standstill> current = new HashMap<>();
        for (AutopilotServer server : servers) {
            if (server.isAlive() && server.lastIndex() < leadersIndex) {
                current.put(server.id(), standstillOf(server));
            }
        }
        standstills = current;
    }

    /// Begins now, unless the server's log had the same end at the last observation.
    private synchronized Standstill standstillOf(AutopilotServer server) {
        Standstill known = standstills.get(server.id());
        if (known != null && known.index() == server.lastIndex()) {
            return known;
        }
        return new Standstill(server.lastIndex(), nanoTime.getAsLong());
    }

    /// Autopilot's last two answers in a call of [#judge].
    private final class Evidence {

        private final List<AutopilotServer> previous;
        private final List<AutopilotServer> voters;
        private final long leadersIndex;
        private final long askedNanos;

        Evidence(List<AutopilotServer> previous, List<AutopilotServer> latest, long askedNanos) {
            this.previous = previous;
            this.voters = latest.stream().filter(AutopilotServer::voter).toList();
            this.leadersIndex = AutopilotServer.leadersIndex(latest);
            this.askedNanos = askedNanos;
        }

        boolean isComplete() {
            return voters.stream().filter(this::isInDoubt).allMatch(voter -> hasStoodStill(voter, PATIENCE));
        }

        Voters withoutDoubtful() {
            return judgeEach(voter -> isInDoubt(voter) ? State.UNHEALTHY : byAutopilot(voter));
        }

        Voters verdict(ConsulClient agent) {
            return judgeEach(voter -> seemsStalled(voter) ? byOwnAnswer(voter, agent) : byAutopilot(voter));
        }

        private Voters judgeEach(Function<AutopilotServer, State> rule) {
            return new Voters(voters.stream()
                    .map(voter -> new Voter(voter.id(), voter.name(), rule.apply(voter)))
                    .toList());
        }

        /// Either answer counts, since under heavy writes autopilot's word changes from round to round.
        private State byAutopilot(AutopilotServer voter) {
            boolean wasHealthy = before(voter).anyMatch(AutopilotServer::healthy);
            return voter.isAlive() && (voter.healthy() || wasHealthy) ? State.WORKS : State.UNHEALTHY;
        }

        private boolean seemsStalled(AutopilotServer voter) {
            return isInDoubt(voter) && hasStoodStill(voter, SHORTEST_STALL);
        }

        private boolean isInDoubt(AutopilotServer voter) {
            boolean hasGrown = before(voter).anyMatch(earlier -> voter.lastIndex() > earlier.lastIndex());
            return voter.isAlive() && voter.lastIndex() < leadersIndex && !hasGrown;
        }

        private boolean hasStoodStill(AutopilotServer voter, Duration time) {
            return askedNanos - standstillOf(voter).sinceNanos() >= time.toNanos();
        }

        /// Asks the voter itself. After a cut, autopilot's connection can stay dead for longer than raft's.
        private State byOwnAnswer(AutopilotServer voter, ConsulClient agent) {
            State ifUnasked = voter.healthy() ? State.SEEMS_STALLED : State.STALLED;
            return switch (agent.at(Member.host(voter.address()), VOTER_TIMEOUT).self()) {
                case Ok(AgentSelf self)
                when self.nodeId().equals(voter.id()) && self.raft().isPresent() ->
                    self.raft().get().lastIndex() < leadersIndex ? State.STALLED : byAutopilot(voter);
                case Ok<AgentSelf> _, Failed<AgentSelf> _ -> ifUnasked;
            };
        }

        private Stream<AutopilotServer> before(AutopilotServer voter) {
            return previous.stream().filter(earlier -> earlier.id().equals(voter.id()));
        }
    }
}
