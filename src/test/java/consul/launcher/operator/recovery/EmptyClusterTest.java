package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.operator.recovery.Oracle.Event;
import consul.launcher.operator.recovery.Oracle.Kind;
import consul.launcher.operator.recovery.SimulatedEc2.Trouble;
import consul.launcher.operator.recovery.SimulatedEc2.Troubled;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Simulated histories in which two of three servers are lost, and blank ones come while the survivor is away. The
/// tests whose names begin with `still` show the known [Gap]s: whoever closes one turns its test round.
final class EmptyClusterTest {

    /// Late enough for the survivor's log to be longer than what a new cluster writes in two minutes.
    private static final int LOSS = 240;

    /// @param script adds to the story what happens beside the loss
    private static Oracle play(Weakness weakness, Consumer<Cast> script) {
        SimulatedHistory history = SimulatedHistory.calm(0, 3, weakness);
        for (SimulatedServer server : history.cloud.servers.subList(1, 3)) {
            history.story.at(LOSS, () -> server.dies = history.now);
            history.story.at(LOSS, () -> history.story.faults.terminate(server));
        }
        script.accept(new Cast(history));
        return history.run();
    }

    /// What a script can do. Its seconds count from the loss.
    private record Cast(SimulatedHistory history) {

        SimulatedServer survivor() {
            return history.cloud.servers.getFirst();
        }

        void at(int second, Consumer<Faults> what) {
            history.story.at(LOSS + second, () -> what.accept(history.story.faults));
        }

        /// One blank server starts its Consul at each of these seconds.
        void blanksBoot(int... seconds) {
            for (int second : seconds) {
                at(0, _ -> history.launch(history.cloud.newDisk(), 0).boots = (long) LOSS + second);
            }
        }

        void survivorIsDown(int from, int until) {
            at(from, faults -> faults.kill(survivor(), until - from));
        }

        /// Three blank servers found a cluster, and then the survivor starts.
        void foundingWithoutSurvivor(int returns) {
            survivorIsDown(0, returns);
            blanksBoot(20, 30, 40);
        }
    }

    private static void assertKeepsTheData(Oracle oracle) {
        assertEquals(Optional.empty(), oracle.violation());
        assertEquals(Set.of(), oracle.gaps);
        assertEquals(1, oracle.countOf(Event.RECOVERY));
    }

    private static void assertViolates(Kind kind, Oracle oracle) {
        assertEquals(Optional.of(kind), oracle.violation().map(Oracle.Violation::kind));
    }

    private static void assertHasOnly(Gap gap, Oracle oracle) {
        assertEquals(Optional.empty(), oracle.violation());
        assertEquals(Set.of(gap), oracle.gaps);
    }

    /// The first replacement has seen the survivor, and the second makes three servers in its gossip pool. Consul asks
    /// a silent server for the last time after 31 s, so one restart by ECS is long enough.
    @ParameterizedTest
    @CsvSource({"50", "120"})
    void keepsTwoBlankServersFromFoundingAClusterWithTheAbsentSurvivor(int absence) {
        Consumer<Cast> script = cast -> {
            cast.blanksBoot(20, 50);
            cast.survivorIsDown(40, 40 + absence);
        };

        assertKeepsTheData(play(Weakness.NONE, script));
        assertViolates(Kind.DATA_REPLACED, play(Weakness.EMPTY_CLUSTER_UNHINDERED, script));
    }

    /// The recovery stops the survivor's Consul for long enough that gossip calls it failed.
    @Test
    void foundsNothingWhileTheSurvivorRestartsBesideThreeBlankServersThatHaveSeenIt() {
        Oracle oracle = play(Weakness.NONE, cast -> {
            cast.blanksBoot(20, 22, 24);
            cast.survivorIsDown(28, 88);
        });

        assertKeepsTheData(oracle);
        assertEquals(0, oracle.countOf(Event.FOUNDING));
    }

    /// The survivor tries again for minutes, until a person ends the empty cluster.
    @Test
    void keepsTheDataBesideAnEmptyClusterThatOutgrowsItAfterTheFirstRefusal() {
        Consumer<Cast> script = cast -> cast.foundingWithoutSurvivor(90);

        assertKeepsTheData(play(Weakness.NONE, script));
        assertViolates(Kind.DATA_REPLACED, play(Weakness.STARTS_BESIDE_ANYBODY, script));
        assertViolates(Kind.EMPTY_CLUSTER_READY, play(Weakness.READY_AT_ONCE, script));
    }

    @Test
    void stillLosesTheDataOfASurvivorThatRunsCutOffWhileAClusterIsFounded() {
        Oracle oracle = play(Weakness.NONE, cast -> {
            cast.at(0, faults -> faults.cutOff(cast.survivor()));
            cast.blanksBoot(20, 30, 40);
            cast.at(90, Faults::join);
        });

        assertHasOnly(Gap.SURVIVOR_RUNS, oracle);
    }

    @Test
    void stillLosesTheDataOfASurvivorThatFirstStartsWhenTheEmptyClustersLogIsLonger() {
        assertHasOnly(Gap.OUTGROWN, play(Weakness.NONE, cast -> cast.foundingWithoutSurvivor(320)));
    }

    @Test
    void stillLosesTheDataOfASurvivorThatStartsWhileEc2DoesNotAnswer() {
        Oracle oracle = play(Weakness.NONE, cast -> {
            cast.foundingWithoutSurvivor(90);
            cast.history().cloud.troubles.add(new Troubled(Trouble.THROTTLED, LOSS + 88, LOSS + 92, ""));
        });

        assertHasOnly(Gap.UNANSWERED, oracle);
    }

    @Test
    void stillLosesTheDataOfASurvivorWithoutALauncher() {
        Oracle oracle = play(Weakness.NONE, cast -> {
            cast.survivor().hasMetadata = false;
            cast.foundingWithoutSurvivor(90);
        });

        assertHasOnly(Gap.NO_LAUNCHER, oracle);
    }

    @Test
    void stillReportsAServerReadyThatJoinsTheEmptyClusterAfterItsFounding() {
        Oracle oracle = play(Weakness.NONE, cast -> {
            cast.foundingWithoutSurvivor(90);
            cast.blanksBoot(70);
        });

        assertHasOnly(Gap.JOINER_READY, oracle);
    }
}
