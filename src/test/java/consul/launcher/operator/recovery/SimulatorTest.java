package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.consul.RaftServer;
import consul.launcher.operator.recovery.Oracle.Violation;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SimulatorTest {

    /// Each takes some 10 ms of a processor, so a build plays a thousand. `-Dsimulator.histories=10000` finds more.
    private static final int HISTORIES = Integer.getInteger("simulator.histories", 1000);

    @Test
    void findsNoWrongRecoveryInAThousandHistories() {
        List<Oracle> oracles = LongStream.range(0, HISTORIES)
                .parallel()
                .mapToObj(seed -> new SimulatedHistory(seed, Weakness.NONE).run())
                .toList();
        List<Violation> violations = oracles.stream()
                .map(Oracle::violation)
                .flatMap(Optional::stream)
                .toList();
        assertEquals(List.of(), violations);
        // They are not empty: there is much to do wrong in them.
        assertAtLeast(HISTORIES / 7, oracles, oracle -> oracle.recoveries);
        assertAtLeast(HISTORIES / 10, oracles, oracle -> oracle.byLauncher);
        assertAtLeast(HISTORIES / 70, oracles, oracle -> oracle.withLoss);
        assertAtLeast(HISTORIES / 70, oracles, oracle -> oracle.killsWithConsulStopped);
    }

    private static void assertAtLeast(int least, List<Oracle> oracles, ToIntFunction<Oracle> count) {
        int sum = oracles.stream().mapToInt(count).sum();
        assertTrue(sum >= least, sum + " instead of " + least);
    }

    /// A gate counts only after it was seen to fail.
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void findsAWrongRecoveryWhereAGuardIsMissing(Weakness weakness) {
        Optional<Violation> found = LongStream.range(weakness.seed, weakness.seed + HISTORIES)
                .mapToObj(seed -> new SimulatedHistory(seed, weakness).run().violation())
                .flatMap(Optional::stream)
                .filter(violation -> violation.kind() != Oracle.Kind.REPEATED_LOG)
                .findAny();
        assertTrue(found.isPresent(), weakness.name());
    }

    @ParameterizedTest
    @CsvSource({"3, 0", "3, 5", "3, 15", "3, 20", "5, 0", "5, 15", "7, 0", "7, 10"})
    void endsEveryDrillWithAsManyVotersAsBefore(int size, int apart) {
        int recoveries = 0;
        for (long seed = 0; seed < 25; seed++) {
            SimulatedHistory history = SimulatedHistory.drill(seed, size, apart);
            Oracle oracle = history.run();
            assertEquals(Optional.empty(), oracle.violation());
            recoveries += oracle.byLauncher;
            List<SimulatedServer> leaders = history.cloud.servers.stream()
                    .filter(server -> server.leader)
                    .toList();
            assertEquals(1, leaders.size(), "leaders of seed " + seed);
            assertEquals(
                    size,
                    leaders.getFirst().disk.config().slots().stream()
                            .filter(RaftServer::voter)
                            .count());
        }
        // Of more than three, autopilot may remove the dead in time, while EC2 still shuts down the others.
        assertTrue(size == 3 ? recoveries == 25 : recoveries > 5 && recoveries <= 25, "recoveries: " + recoveries);
    }

    @Test
    void tellsTheSameHistoryFromTheSameSeed() {
        for (long seed = 0; seed < 25; seed++) {
            Oracle one = new SimulatedHistory(seed, Weakness.NONE).run();
            Oracle other = new SimulatedHistory(seed, Weakness.NONE).run();
            assertEquals(one.acknowledged, other.acknowledged);
            assertEquals(one.recoveries, other.recoveries);
            assertEquals(one.lost, other.lost);
        }
    }
}
