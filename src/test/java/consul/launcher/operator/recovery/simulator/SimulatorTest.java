package consul.launcher.operator.recovery.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.operator.recovery.simulator.Oracle.Event;
import consul.launcher.operator.recovery.simulator.Oracle.Violation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class SimulatorTest {

    /// As many as a build has the time for. `-Dsimulator.histories=10000` finds more.
    private static final int HISTORIES = Integer.getInteger("simulator.histories", 1000);

    /// Of a thousand histories at least so many have the event. That is about half of how many do.
    private static final Map<Event, Integer> LEAST = Map.of(
            Event.RECOVERY_BY_LAUNCHER, 140,
            Event.RECOVERY_WITH_LOSS, 30,
            Event.RECOVERY_AFTER_STALL, 15,
            Event.RECOVERY_WITH_NOTICE, 20,
            Event.RECOVERY_ABOVE_LIMIT, 30,
            Event.RECOVERY_WITHOUT_LAUNCHER, 30,
            Event.KILL_WITH_CONSUL_STOPPED, 30,
            Event.BOOTSTRAP, 70);

    /// Of a thousand histories at most so many have the gap. That is about twice as many as do.
    private static final Map<Gap, Integer> MOST =
            Map.of(Gap.NO_LAUNCHER, 15, Gap.NO_TAG, 1, Gap.NO_HOOKS, 1, Gap.OLD_DISK, 2, Gap.DEAD_TOO_EARLY, 2);

    @Test
    void findsNoViolationInAThousandHistoriesAndEndsEachWithALeaderOrAKnownGap() {
        List<Oracle> oracles = play(seed -> SimulatedHistory.byChance(seed, Weakness.NONE));

        assertHaveOnlyKnownGaps(oracles);
        LEAST.forEach((event, least) -> {
            long found = perThousand(oracles, oracle -> oracle.countOf(event) > 0);
            assertTrue(found >= least, event + " in " + found + " of 1,000 histories");
        });
    }

    @Test
    void findsNoViolationWithoutHooksAlthoughTagsVanishAndSurvivorsStayAwayForAnHour() {
        assertHaveOnlyKnownGaps(play(SimulatedHistory::withoutHooks));
    }

    /// In the order of their seeds.
    private static List<Oracle> play(LongFunction<SimulatedHistory> ofSeed) {
        List<Oracle> oracles = LongStream.range(0, HISTORIES)
                .parallel()
                .mapToObj(seed -> ofSeed.apply(seed).run())
                .toList();
        printCounts(oracles);
        return oracles;
    }

    private static void assertHaveOnlyKnownGaps(List<Oracle> oracles) {
        List<Violation> violations = oracles.stream()
                .map(Oracle::violation)
                .flatMap(Optional::stream)
                .toList();
        assertEquals(List.of(), violations);
        for (Gap gap : Gap.values()) {
            long found = perThousand(oracles, oracle -> oracle.gaps.contains(gap));
            assertTrue(found <= MOST.getOrDefault(gap, 0), gap + " in " + found + " of 1,000 histories");
        }
    }

    private static void printCounts(List<Oracle> oracles) {
        Map<Object, Long> counts = new LinkedHashMap<>();
        for (Event event : Event.values()) {
            counts.put(
                    event,
                    oracles.stream().filter(oracle -> oracle.countOf(event) > 0).count());
        }
        for (Gap gap : Gap.values()) {
            counts.put(
                    gap,
                    oracles.stream().filter(oracle -> oracle.gaps.contains(gap)).count());
        }
        System.out.println("of " + oracles.size() + " histories: " + counts);
        Map<Set<Gap>, List<Integer>> replaced = IntStream.range(0, oracles.size())
                .filter(seed -> oracles.get(seed).countOf(Event.DATA_REPLACED) > 0)
                .boxed()
                .collect(Collectors.groupingBy(seed -> oracles.get(seed).gaps));
        System.out.println("the seeds that replace data, by gaps: " + replaced);
    }

    private static long perThousand(List<Oracle> oracles, Predicate<Oracle> condition) {
        return oracles.stream().filter(condition).count() * 1000 / oracles.size();
    }

    /// A gate counts only after it was seen to fail. The same history must be sound with the guard.
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE", "STARTS_BESIDE_ANYBODY", "ONE_LOOK"})
    void findsAViolationWhereAGuardIsMissing(Weakness weakness) {
        Optional<Violation> found = LongStream.range(weakness.seed, weakness.seed + HISTORIES)
                .mapToObj(
                        seed -> SimulatedHistory.byChance(seed, weakness).run().violation())
                .flatMap(Optional::stream)
                .filter(violation -> violation.kind() == weakness.shownBy)
                .findFirst();

        assertTrue(found.isPresent(), weakness.name());
        Oracle guarded =
                SimulatedHistory.byChance(found.get().seed(), Weakness.NONE).run();
        assertEquals(Optional.empty(), guarded.violation());
        assertEquals(Set.of(), guarded.gaps);
    }

    /// Chance brings that in about one history of 3,000, and any change of the code moves its seed.
    @Test
    void findsAViolationWhereNothingIsCheckedAgainWithConsulStopped() {
        Optional<Violation> unguarded =
                withOldDiskDuringTheStop(Weakness.ONE_LOOK).violation();

        assertEquals(Optional.of(Oracle.Kind.HOLDER_LEFT_OUT), unguarded.map(Violation::kind));
        assertEquals(Optional.empty(), withOldDiskDuringTheStop(Weakness.NONE).violation());
    }

    /// An instance with a terminated server's disk appears just while the survivor's Consul is stopped for its plan.
    private static Oracle withOldDiskDuringTheStop(Weakness weakness) {
        SimulatedHistory history = SimulatedHistory.calm(0, 3, weakness);
        List<SimulatedServer> old = List.copyOf(history.cloud.servers);
        old.subList(0, 2).forEach(server -> history.story.at(60, () -> history.story.faults.terminate(server)));
        for (long second = 61; second < 300; second++) {
            history.story.at(second, () -> {
                if (!old.getLast().up && history.cloud.servers.size() == old.size()) {
                    SimulatedDisk moved = old.getFirst().disk;
                    old.getFirst().disk = history.cloud.newDisk();
                    history.launch(moved, 0, history.now - SimulatedEc2.BOOT);
                }
            });
        }
        return history.run();
    }

    @ParameterizedTest
    @CsvSource({"3, 0", "3, 5", "3, 15", "3, 20", "5, 0", "5, 15", "7, 0", "7, 10"})
    void endsEveryDrillWithAsManyVotersAsBefore(int size, int apart) {
        int recoveries = 0;
        for (long seed = 0; seed < 25; seed++) {
            SimulatedHistory history = drill(seed, size, apart);
            Oracle oracle = history.run();
            assertEquals(Optional.empty(), oracle.violation());
            assertEquals(0, oracle.countOf(Event.STEP_OF_PERSON), "steps of a person for seed " + seed);
            recoveries += oracle.countOf(Event.RECOVERY_BY_LAUNCHER);
            SimulatedConfig config = history.leaders().getFirst().disk.config();
            assertEquals(size, config.slots().stream().filter(RaftServer::voter).count());
        }
        // Of more than three, autopilot may remove the dead in time, while EC2 still shuts down the others.
        assertTrue(size == 3 ? recoveries == 25 : recoveries > 5 && recoveries <= 25, "recoveries: " + recoveries);
    }

    /// A majority is terminated and replaced, and nothing else happens.
    ///
    /// @param apart how many seconds lie between the losses
    private static SimulatedHistory drill(long seed, int size, int apart) {
        SimulatedHistory history = SimulatedHistory.calm(seed, size, Weakness.NONE);
        Story story = history.story;
        for (int i = 0; i <= size / 2; i++) {
            SimulatedServer server = history.cloud.servers.get(i);
            story.at(60 + (long) i * apart, () -> story.faults.terminate(server));
            story.at(100 + i * (10L + apart), story.faults::launchBlank);
        }
        return history;
    }

    @Test
    void tellsTheSameHistoryFromTheSameSeed() {
        for (long seed = 0; seed < 25; seed++) {
            Oracle one = SimulatedHistory.byChance(seed, Weakness.NONE).run();
            Oracle other = SimulatedHistory.byChance(seed, Weakness.NONE).run();
            for (Event event : Event.values()) {
                assertEquals(one.countOf(event), other.countOf(event), event + " of seed " + seed);
            }
        }
    }
}
