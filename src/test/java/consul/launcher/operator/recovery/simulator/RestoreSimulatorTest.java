package consul.launcher.operator.recovery.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.data.RestoredSnapshot.State;
import consul.launcher.operator.recovery.simulator.Oracle.Event;
import consul.launcher.operator.recovery.simulator.Oracle.Kind;
import consul.launcher.operator.recovery.simulator.Oracle.Violation;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RestoreSimulatorTest {

    /// As many as a build has the time for. `-Dsimulator.histories=10000` finds more.
    private static final int HISTORIES = Integer.getInteger("simulator.histories", 100);

    /// Of a hundred histories at least so many have the event. That is about half of how many do.
    private static final Map<Event, Integer> LEAST = Map.of(
            Event.RESTORE, 45,
            Event.SECOND_RESTORE, 8,
            Event.COMPETING_PLANS, 10,
            Event.SNAPSHOT_TAKEN_OUT, 4,
            Event.DEATH_BY_SNAPSHOT, 3,
            Event.KILL_WITH_CONSUL_STOPPED, 10,
            Event.BLOCKED_RESTORE, 3);

    @Test
    void endsEachTotalLossWithOneRestoredStateOrWithAStepThatIsNeeded() {
        List<Oracle> oracles = LongStream.range(0, HISTORIES)
                .parallel()
                .mapToObj(seed -> play(seed, RestoreWeakness.NONE))
                .toList();
        Map<Event, Long> counts = new EnumMap<>(Event.class);
        for (Event event : Event.values()) {
            counts.put(
                    event, oracles.stream().filter(it -> it.countOf(event) > 0).count());
        }
        System.out.println("of " + HISTORIES + " total losses: " + counts);

        assertEquals(
                List.of(),
                oracles.stream().flatMap(it -> it.violation().stream()).toList());
        assertEquals(List.of(), oracles.stream().flatMap(it -> it.gaps.stream()).toList());
        LEAST.forEach((event, least) ->
                assertTrue(counts.getOrDefault(event, 0L) * 100 / HISTORIES >= least, event + " in " + counts));
    }

    /// A gate counts only after it was seen to fail. The same history must be sound with the guard.
    ///
    /// @param firstSeed of a history that is known to show it, which saves the time to look for one
    @ParameterizedTest
    @CsvSource({
        "OVERLOOKS_DISSENT, VOTER_WITHOUT_SNAPSHOT, 4",
        "NOT_HELD_BACK, VOTER_WITHOUT_SNAPSHOT, 0",
        "ONE_CHECKSUM, TWO_STATES, 27"
    })
    void findsAViolationWhereAGuardIsMissing(RestoreWeakness weakness, Kind shownBy, long firstSeed) {
        Optional<Violation> found = LongStream.range(firstSeed, firstSeed + HISTORIES)
                .mapToObj(seed -> play(seed, weakness).violation())
                .flatMap(Optional::stream)
                .filter(violation -> violation.kind() == shownBy)
                .findFirst();

        assertTrue(found.isPresent(), weakness.name());
        assertEquals(
                Optional.empty(), play(found.get().seed(), RestoreWeakness.NONE).violation());
    }

    @Test
    void findsAViolationWhereAStoreThatFailsCountsAsEmpty() {
        Oracle oracle = withFailingStore(0, RestoreWeakness.FAILURE_IS_EMPTY);

        assertEquals(Optional.of(Kind.SNAPSHOTS_IGNORED), oracle.violation().map(Violation::kind));
    }

    @Test
    void findsAViolationWhereASnapshotThatConsulDiesOfStaysInPlace() {
        Oracle unguarded = withDeadlySnapshot(RestoreWeakness.NO_ROLLBACK);

        assertEquals(Optional.of(Kind.NEEDLESS_WAIT), unguarded.violation().map(Violation::kind));
        assertEquals(1, withDeadlySnapshot(RestoreWeakness.NONE).countOf(Event.BLOCKED_RESTORE));
    }

    private static Oracle withDeadlySnapshot(RestoreWeakness weakness) {
        SimulatedHistory history = calmLoss(0, weakness);
        SimulatedRestore restore = history.restore.orElseThrow();
        history.after(40, () -> restore.deadly.put(restore.snapshots.getFirst().name(), 1));
        return run(history);
    }

    @Test
    void restoresBesideTheNotesOfServersThatEc2HasForgotten() {
        SimulatedHistory history = calmLoss(0, RestoreWeakness.NONE);
        Faults faults = history.story.faults;
        history.restore.orElseThrow().ambushes.put(20, _ -> {
            history.cloud.servers.forEach(faults::terminate);
            history.after(62, history::sleep);
            // At addresses of their own, so that they replace no note.
            history.after(64, () -> launchThree(history).forEach(it -> it.address = history.cloud.unusedAddress()));
        });

        assertRestoresByItself(run(history));
    }

    @Test
    void givesUpAPlanWhoseVoterReturnsAtAnotherAddressWithoutKnowingOfIt() {
        SimulatedHistory history = calmLoss(0, RestoreWeakness.NONE);
        // Each server has written its first note, and one is about to propose.
        history.restore.orElseThrow().ambushes.put(3, proposer -> {
            SimulatedServer voter = history.cloud.servers.reversed().stream()
                    .filter(server -> server != proposer.server)
                    .findFirst()
                    .orElseThrow();
            history.story.faults.kill(voter, 60);
            voter.address = history.cloud.unusedAddress();
        });

        assertRestoresByItself(run(history));
    }

    @Test
    void tellsTheOthersOfAFailureThatTheStoreDidNotTakeAtFirst() {
        SimulatedHistory history = calmLoss(0, RestoreWeakness.NONE);
        SimulatedRestore restore = history.restore.orElseThrow();
        restore.isBehindCut = true;
        atFirstMove(restore, server -> server.disk.restored == State.HELD_BACK, launcher -> {
            history.after(0, () -> launcher.endConsul(1));
            // Its journal has the failure, and the store is about to get it.
            Predicate<SimulatedServer> hasFailed = server ->
                    server == launcher.server && restore.planOf(server).isEmpty();
            atFirstMove(restore, hasFailed, _ -> history.story.faults.cutOff(launcher.server));
            // By then the others have loaded the snapshot.
            history.after(
                    100, () -> restore.deadly.put(restore.snapshots.getFirst().name(), 1));
            history.after(100, history.story.faults::join);
        });

        Oracle oracle = run(history);

        assertEquals(Optional.empty(), oracle.violation());
        assertEquals(1, oracle.countOf(Event.BLOCKED_RESTORE));
    }

    private static void atFirstMove(
            SimulatedRestore restore, Predicate<SimulatedServer> by, Consumer<SimulatedLauncher> fault) {
        for (int move = 0; move < 100; move++) {
            restore.ambushes.put(move, launcher -> {
                if (by.test(launcher.server)) {
                    restore.ambushes.clear();
                    fault.accept(launcher);
                }
            });
        }
    }

    @Test
    void takesBackTheNoteThatAServerWroteJustAsItJoinedTheRestoredCluster() {
        assertEquals(Optional.empty(), play(9031, RestoreWeakness.NONE).violation());
    }

    @Test
    void restoresFromAStoreThatTakesSecondsForEachRequest() {
        SimulatedHistory history = calmLoss(0, RestoreWeakness.NONE);
        history.after(30, () -> history.restore.orElseThrow().secondsOfCall = 4);

        assertRestoresByItself(run(history));
    }

    @Test
    void repeatsNoWarningWhileTheStoreFailsEveryOtherRequest() {
        for (long seed = 0; seed < 3; seed++) {
            assertRestoresByItself(withFailingStore(seed, RestoreWeakness.NONE));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {2579, 3291})
    void alternatesNoLinesWhileTheStoreFailsAndTheOtherServersAreBehind(long seed) {
        assertEquals(Optional.empty(), play(seed, RestoreWeakness.NONE).violation());
    }

    private static Oracle withFailingStore(long seed, RestoreWeakness weakness) {
        SimulatedHistory history = calmLoss(seed, weakness);
        history.after(50, () -> history.restore.orElseThrow().failsUntil = 450);
        return run(history);
    }

    private static SimulatedHistory calmLoss(long seed, RestoreWeakness weakness) {
        SimulatedHistory history = SimulatedHistory.calm(seed, 3, Weakness.NONE);
        var _ = history.addStore(weakness);
        history.after(30, () -> history.cloud.servers.forEach(history.story.faults::terminate));
        history.after(40, () -> launchThree(history));
        return history;
    }

    private static List<SimulatedServer> launchThree(SimulatedHistory history) {
        return Stream.generate(() -> history.launch(history.cloud.newDisk(), 0))
                .limit(3)
                .toList();
    }

    private static void assertRestoresByItself(Oracle oracle) {
        assertEquals(Optional.empty(), oracle.violation());
        assertEquals(1, oracle.countOf(Event.RESTORE));
        assertEquals(0, oracle.countOf(Event.STEP_OF_PERSON));
    }

    @Test
    void tellsTheSameHistoryFromTheSameSeed() {
        for (long seed = 0; seed < 5; seed++) {
            Oracle one = play(seed, RestoreWeakness.NONE);
            Oracle other = play(seed, RestoreWeakness.NONE);
            for (Event event : Event.values()) {
                assertEquals(one.countOf(event), other.countOf(event), event + " of seed " + seed);
            }
        }
    }

    static Oracle play(long seed, RestoreWeakness weakness) {
        return run(SimulatedHistory.ofTotalLoss(seed, weakness));
    }

    /// On a virtual thread, to which the [Interleaving] hands over much faster.
    private static Oracle run(SimulatedHistory history) {
        return CompletableFuture.supplyAsync(history::run, Thread::startVirtualThread)
                .join();
    }
}
