package consul.launcher.agent.api;

import consul.launcher.agent.api.Voters.State;
import consul.launcher.agent.api.Voters.Voter;
import consul.launcher.common.time.Sleeper;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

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
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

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
        ApiAnswer<List<AutopilotServer>> answer = agent.autopilotHealth();
        answer.toOptional().ifPresent(this::note);
        return answer;
    }

    /// Waits until each voter has been seen to store entries, or has stalled. That takes one request in an idle
    /// cluster, up to 2 s under writes, and 8 s for a new stall. Needs a leader and `operator = "read"`.
    ///
    /// @param mayWait once it is false, a voter counts unless it has been seen to stall
    public ApiAnswer<Voters> judge(ConsulClient agent, BooleanSupplier mayWait) {
        var evidence = new Evidence();
        while (true) {
            long asked = nanoTime.getAsLong();
            ApiAnswer<List<AutopilotServer>> answer = observe(agent);
            answer.toOptional().ifPresent(servers -> evidence.add(servers, asked));
            if (!(answer instanceof ApiAnswer.Ok) || evidence.isComplete() || !mayWait.getAsBoolean()) {
                return answer.map(_ -> evidence.verdict());
            }
            try {
                sleeper.sleep(POLL_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return new ApiAnswer.Unreachable<>("interrupted", /* sent= */ false);
            }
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

    /// What autopilot's answers have shown during one call of [#judge].
    private final class Evidence {

        private final Map<String, Long> firstIndexes = new HashMap<>();
        private final Set<String> seenStoring = new HashSet<>();

        /// Under heavy writes autopilot's word changes from round to round, and the wait must not cost a voter.
        private final Set<String> seenHealthy = new HashSet<>();

        private List<AutopilotServer> voters = List.of();
        private long askedNanos;

        void add(List<AutopilotServer> servers, long asked) {
            long leadersIndex = AutopilotServer.leadersIndex(servers);
            voters = servers.stream().filter(AutopilotServer::voter).toList();
            askedNanos = asked;
            for (AutopilotServer voter : voters) {
                long firstIndex = firstIndexes.computeIfAbsent(voter.id(), _ -> voter.lastIndex());
                if (voter.lastIndex() >= leadersIndex || voter.lastIndex() > firstIndex) {
                    seenStoring.add(voter.id());
                }
                if (voter.healthy()) {
                    seenHealthy.add(voter.id());
                }
            }
        }

        boolean isComplete() {
            return voters.stream().filter(this::isInDoubt).allMatch(voter -> hasStoodStill(voter, PATIENCE));
        }

        Voters verdict() {
            return new Voters(voters.stream()
                    .map(voter -> new Voter(voter.id(), voter.name(), stateOf(voter)))
                    .toList());
        }

        private State stateOf(AutopilotServer voter) {
            if (isInDoubt(voter) && hasStoodStill(voter, SHORTEST_STALL)) {
                return State.STALLED;
            }
            return voter.isAlive() && seenHealthy.contains(voter.id()) ? State.WORKS : State.UNHEALTHY;
        }

        private boolean isInDoubt(AutopilotServer voter) {
            return voter.isAlive() && !seenStoring.contains(voter.id());
        }

        private boolean hasStoodStill(AutopilotServer voter, Duration time) {
            return askedNanos - standstillOf(voter).sinceNanos() >= time.toNanos();
        }
    }
}
