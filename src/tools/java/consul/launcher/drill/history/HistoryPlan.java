package consul.launcher.drill.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// The events of a random history. All of them follow from the seed, so a seed repeats them whatever the timing.
///
/// @param restoreMode the servers' `CONSUL_SNAPSHOT_RESTORE`
/// @param gap the time between two tasks on an instance
/// @param hasWriter whether an application writes during the faults. Its writes show autopilot a stalled voter
record HistoryPlan(String restoreMode, Duration gap, boolean hasWriter, List<Step> steps) {

    static final int SERVERS = 3;
    static final int CLIENTS = 2;

    /// A step of a history, and the pause after it.
    ///
    /// @param place which server or client, from 0. The first leader has place 0. Some events don't use it
    record Step(Event event, int place, Duration pause) {

        @Override
        public String toString() {
            String name = event.name().toLowerCase(Locale.ROOT).replace('_', '-');
            String target = event.hasPlace() ? " " + (place + 1) : "";
            return name + target + " +" + pause.toSeconds() + "s";
        }
    }

    sealed interface Event {

        String name();

        boolean hasPlace();
    }

    /// A fault of one server, or of what all servers depend on.
    enum ServerFault implements Event {
        TERMINATE,
        /// The group terminates the instance once its termination hook has ended.
        RETIRE,
        /// The instance is frozen, and EC2 says `terminated` only later.
        HANG,
        STOP,
        CUT_OFF,
        /// Nobody reaches its ports, but it reaches theirs.
        CUT_INBOUND,
        CUT_OUTBOUND,
        CUT_GOSSIP,
        /// Only gossip passes.
        CUT_RPC_AND_API,
        /// It and the server in the next place don't reach each other.
        CUT_PAIR,
        FULL_DISK,
        STALLED_DISK,
        /// The disk of whichever server leads stalls.
        STALLED_LEADER,
        KILL_TASK,
        KILL_OPERATOR,
        EC2_DOWN,
        DEPLOY,
        /// All faults so far end.
        END;

        @Override
        public boolean hasPlace() {
            return this != STALLED_LEADER && this != EC2_DOWN && this != DEPLOY && this != END;
        }
    }

    enum ClientFault implements Event {
        KILL_CLIENT,
        /// The client is stopped, and its next task starts at once.
        RESTART_CLIENT,
        /// The same, while EC2 throttles every call. The throttling lasts until the faults end.
        RESTART_CLIENT_THROTTLED,
        DEPLOY_CLIENTS;

        @Override
        public boolean hasPlace() {
            return this != DEPLOY_CLIENTS;
        }
    }

    /// The phases of a loss of all servers, in their order.
    enum TotalLoss implements Event {
        TERMINATE_ALL,
        REPLACE_ALL,
        /// All faults end, and Consul runs on each new server.
        NEW_SERVERS,
        RESTORE;

        @Override
        public boolean hasPlace() {
            return false;
        }
    }

    HistoryPlan {
        steps = List.copyOf(steps);
    }

    static HistoryPlan of(long seed) {
        // The first numbers of Random are alike for seeds that are close.
        var random = new Random(new SplittableRandom(seed).nextLong());
        return new Author(random).write(seed);
    }

    @Override
    public String toString() {
        return steps.stream().map(Step::toString).collect(Collectors.joining(", "));
    }

    /// Draws one plan. Independent faults alone would rarely cost the quorum, so most plans are built around a loss.
    private static final class Author {

        /// Seconds between two steps: in the same moment, within an election, within an outage, about a recovery.
        private static final List<Integer> PAUSES = List.of(0, 0, 0, 0, 3, 3, 3, 10, 10, 20, 45);

        /// Seconds in which a client's next task can start, and give up its first search for servers.
        private static final List<Integer> PAUSES_FOR_A_START = List.of(15, 20, 25);

        private static final Set<ServerFault> FATAL =
                Set.of(ServerFault.TERMINATE, ServerFault.RETIRE, ServerFault.HANG);

        /// Seconds in which even a leader decides whether it leaves.
        private static final List<Integer> PAUSES_FOR_A_LEAVE = List.of(30, 45);

        /// Seconds that outlast the three minutes of the [AlarmOracle].
        private static final List<Integer> PAUSES_FOR_AN_ALARM = List.of(210, 240);

        private final Random random;
        private final List<Step> steps = new ArrayList<>();

        /// The places whose first server has been terminated.
        private final Set<Integer> replaced = new HashSet<>();

        private boolean hasWriter;

        Author(Random random) {
            this.random = random;
        }

        /// The plots and the modes take turns, so any ten seeds in a row have each plot with each mode.
        HistoryPlan write(long seed) {
            String restoreMode = seed % 2 == 0 ? "auto" : "advise";
            // The range of EcsService.Pace.FAST.
            Duration gap = Duration.ofSeconds(random.nextInt(15, 25));
            hasWriter = random.nextInt(3) > 0;
            List<Runnable> plots =
                    List.of(this::mix, this::loseAll, this::loseMajority, this::loseAll, this::retireBesideStall);
            plots.get(Math.floorMod(seed, plots.size())).run();
            return new HistoryPlan(restoreMode, gap, hasWriter, steps);
        }

        /// A fault that stops all writes, and leaves the leader in place.
        private void stallLeader() {
            add(ServerFault.STALLED_LEADER, 0, PAUSES_FOR_AN_ALARM);
        }

        private void mix() {
            stallLeader();
            sometimes(() -> addServerFault(ServerFault.END, 0));
            List<Runnable> strikes = new ArrayList<>(Collections.nCopies(4, this::strikeServer));
            strikes.addAll(Collections.nCopies(2, this::strikeClient));
            Collections.shuffle(strikes, random);
            strikes.forEach(Runnable::run);
        }

        private void retireBesideStall() {
            hasWriter = false;
            int follower = random.nextInt(1, SERVERS);
            addServerFault(
                    pick(List.of(ServerFault.CUT_RPC_AND_API, ServerFault.FULL_DISK, ServerFault.STALLED_DISK)),
                    follower);
            addServerFault(ServerFault.RETIRE, (follower + random.nextInt(1, SERVERS)) % SERVERS);
            strikeClient();
            strikeServer();
        }

        private void loseMajority() {
            stallLeader();
            addServerFault(ServerFault.END, 0);
            int first = random.nextInt(SERVERS);
            sometimes(this::strikeServer);
            addServerFault(ServerFault.TERMINATE, first);
            addServerFault(pick(List.of(ServerFault.TERMINATE, ServerFault.HANG)), (first + 1) % SERVERS);
            strikeClient();
            strikeServer();
            sometimes(this::strikeClient);
        }

        private void loseAll() {
            sometimes(this::strikeServer);
            add(TotalLoss.TERMINATE_ALL);
            sometimes(this::strikeClientAndWait);
            add(TotalLoss.REPLACE_ALL);
            sometimes(this::strikeClient);
            add(TotalLoss.NEW_SERVERS);
            strikeClientAndWait();
            add(TotalLoss.RESTORE);
        }

        private void strikeServer() {
            boolean terminates = random.nextInt(4) == 0;
            ServerFault fault = terminates ? ServerFault.TERMINATE : pick(List.of(ServerFault.values()));
            addServerFault(fault, random.nextInt(SERVERS));
        }

        /// The last of the first three servers is never terminated, since it may be the only one with the data. Its
        /// task is killed instead.
        private void addServerFault(ServerFault wanted, int place) {
            boolean isLast = replaced.size() == SERVERS - 1 && !replaced.contains(place);
            ServerFault fault = isLast && FATAL.contains(wanted) ? ServerFault.KILL_TASK : wanted;
            if (FATAL.contains(fault)) {
                replaced.add(place);
            }
            add(fault, place, fault == ServerFault.RETIRE ? PAUSES_FOR_A_LEAVE : PAUSES);
        }

        private void strikeClient() {
            ClientFault fault = pick(List.of(ClientFault.values()));
            List<Integer> pauses = fault == ClientFault.RESTART_CLIENT_THROTTLED ? PAUSES_FOR_A_START : PAUSES;
            add(fault, random.nextInt(CLIENTS), pauses);
        }

        private void strikeClientAndWait() {
            add(pick(List.of(ClientFault.values())), random.nextInt(CLIENTS), PAUSES_FOR_A_START);
        }

        private void add(Event event, int place, List<Integer> pauses) {
            steps.add(new Step(event, place, Duration.ofSeconds(pick(pauses))));
        }

        private void add(TotalLoss phase) {
            steps.add(new Step(phase, 0, Duration.ZERO));
        }

        private void sometimes(Runnable strike) {
            if (random.nextBoolean()) {
                strike.run();
            }
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
