package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.time.Sleeper;
import consul.launcher.operator.recovery.ApplyProgress.Stage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Kills the operator, or the launcher with it and Consul, before each file operation and request of a recovery.
final class KilledRecoveryTest {

    enum Victim {
        OPERATOR,
        LAUNCHER
    }

    /// One recovery with one kill.
    private static final class Trial {
        final Outage it = new Outage();
        InProcessLauncher launcher;
        String killedBefore = "";
        int operations;

        Trial(RecoveryMode mode) {
            it.mode = mode;
            it.starting = Duration.ofSeconds(2);
            launcher = it.calm(it.launcher());
            it.lose();
        }

        void killBefore(int number, Victim victim) {
            launcher.beforeOperation = operation -> {
                operations++;
                if (operations == number) {
                    killedBefore = operation;
                    kill(victim);
                }
            };
        }

        void kill(Victim victim) {
            launcher.killOperator();
            if (victim == Victim.LAUNCHER) {
                launcher.kill();
                it.runs = false;
            }
        }

        void passSecond() throws IOException {
            it.poll(launcher, 1);
            if (!launcher.isAlive()) {
                launcher = it.launcher();
                launcher.settle();
                it.resume();
            }
            assertTrue(it.runs, this::toString);
        }

        void passUntil(BooleanSupplier condition) throws IOException {
            for (int second = 0; !condition.getAsBoolean(); second++) {
                assertTrue(second < 120, this::toString);
                passSecond();
            }
        }

        Stage order() throws Exception {
            Sleeper sleeper = _ -> assertDoesNotThrow(this::passSecond);
            return new ApplyOrderHandler(it.files, it, sleeper, () -> true)
                    .give(new ApplyOrder(it.planned().orElseThrow(), Duration.ZERO), _ -> {})
                    .stage();
        }

        void assertEndsRecovered() throws IOException {
            passUntil(() -> it.hasLeader()
                    && it.read("launcher/report").isEmpty()
                    && it.read("launcher/journal").isEmpty());
            assertEquals(
                    1,
                    it.did.stream().filter(what -> what.startsWith("took in")).count(),
                    this::toString);
            List<String> raftFiles = it.disk.texts.keySet().stream()
                    .filter(name -> name.startsWith("raft"))
                    .toList();
            assertEquals(List.of("raft-before-b8ff16ce997b"), raftFiles, this::toString);
            assertTrue(it.read("launcher/audit.log").contains("verified"), this::toString);
            assertFalse(it.said.has("[ERROR]"), this::toString);
        }

        @Override
        public String toString() {
            return "killed before " + killedBefore + "\n" + it.said;
        }
    }

    private final Set<String> killPoints = new HashSet<>();

    @ParameterizedTest
    @EnumSource(Victim.class)
    void recoversByItselfExactlyOnce(Victim victim) throws IOException {
        for (int number = 1; !ranWithoutKill(); number++) {
            Trial trial = new Trial(RecoveryMode.AUTO);
            trial.killBefore(number, victim);

            trial.assertEndsRecovered();

            killPoints.add(trial.killedBefore);
        }
        assertKilledAtEachStep();
    }

    @ParameterizedTest
    @EnumSource(Victim.class)
    void tellsAPersonSoonAndTrulyWhetherThePlanWasApplied(Victim victim) throws Exception {
        for (int number = 1; !ranWithoutKill(); number++) {
            Trial trial = new Trial(RecoveryMode.ADVISE);
            Outage it = trial.it;
            trial.passUntil(() -> it.planned().isPresent());
            trial.killBefore(number, victim);
            Instant aMinuteLater = it.now.plusSeconds(60);

            Stage result = trial.order();

            assertTrue(it.now.isBefore(aMinuteLater), trial::toString);
            if (result == Stage.FAILED) {
                trial.passUntil(() -> it.now.isAfter(aMinuteLater));
                assertFalse(it.hasLeader(), trial::toString);
                result = trial.order();
            }
            assertEquals(Stage.VERIFIED, result, trial::toString);
            trial.assertEndsRecovered();
            killPoints.add(trial.killedBefore);
        }
        assertKilledAtEachStep();
    }

    private boolean ranWithoutKill() {
        return killPoints.contains("");
    }

    private void assertKilledAtEachStep() {
        Set<String> steps = Set.of(
                "tagged",
                "update",
                "stop",
                "last update",
                "link raft/peers.json.launcher",
                "startWithPlan",
                "resume",
                "delete launcher/journal");
        assertTrue(killPoints.containsAll(steps), killPoints::toString);
    }
}
