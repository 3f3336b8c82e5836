package consul.launcher.operator.recovery.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import consul.launcher.operator.recovery.simulator.Oracle.Event;
import consul.launcher.operator.recovery.simulator.Oracle.Kind;
import consul.launcher.operator.recovery.simulator.SimulatedEc2.Trouble;
import consul.launcher.operator.recovery.simulator.SimulatedEc2.Troubled;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Simulated histories in which two of three servers are lost, and replaced while the survivor is away. The
/// tests whose names begin with `still` show the known [Gap]s: whoever closes one turns its test round.
final class EmptyClusterTest {

    /// Late enough for the survivor's log to be longer than what a new cluster writes in a minute.
    private static final int LOSS = 140;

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

    /// Three replacements boot, and nothing tells them that their group holds only servers.
    private static Oracle playWithoutHooks(Consumer<Cast> script) {
        return play(Weakness.NONE, cast -> {
            cast.history().hasHooks = false;
            script.accept(cast);
            cast.replacementsBoot(20, 30, 40);
        });
    }

    /// What a script can do. Its seconds count from the loss.
    private record Cast(SimulatedHistory history) {

        SimulatedServer survivor() {
            return history.cloud.servers.getFirst();
        }

        void at(int second, Consumer<Faults> what) {
            history.story.at(LOSS + second, () -> what.accept(history.story.faults));
        }

        /// One server without raft data starts its Consul at each of these seconds.
        void replacementsBoot(int... seconds) {
            for (int second : seconds) {
                at(0, _ -> history.launch(history.cloud.newDisk(), 0).boots = (long) LOSS + second);
            }
        }

        /// Its instance runs a minute before its Consul does.
        void survivorIsStarted(int second) {
            at(second, faults -> faults.start(survivor()));
            at(second, _ -> survivor().boots = history.now + 60);
        }

        void survivorIsDown(int from, int until) {
            at(from, faults -> faults.kill(survivor(), until - from));
        }
    }

    private static void assertKeepsTheData(Oracle oracle) {
        assertEquals(Optional.empty(), oracle.violation());
        assertEquals(Set.of(), oracle.gaps);
        assertEquals(0, oracle.countOf(Event.BOOTSTRAP));
        assertEquals(1, oracle.countOf(Event.RECOVERY));
    }

    private static void assertViolates(Kind kind, Oracle oracle) {
        assertEquals(Optional.of(kind), oracle.violation().map(Oracle.Violation::kind));
    }

    private static void assertHasOnly(Gap gap, Oracle oracle) {
        assertEquals(Optional.empty(), oracle.violation());
        assertEquals(Set.of(gap), oracle.gaps);
    }

    /// Consul alone takes a server that it can't reach for 63 s for one without raft data.
    @ParameterizedTest
    @EnumSource
    void bootstrapsNothingWhileTheSurvivorIsCutOff(SimulatedNetwork.Cut cut) {
        Consumer<Cast> script = cast -> {
            cast.at(0, faults -> faults.changeCut(cut));
            cast.at(0, faults -> faults.cutOff(cast.survivor()));
            cast.replacementsBoot(20, 30, 40);
            cast.at(200, Faults::join);
        };

        assertKeepsTheData(play(Weakness.NONE, script));
        assertViolates(Kind.EMPTY_CLUSTER, play(Weakness.BOOTSTRAPS_AT_ONCE, script));
    }

    @ParameterizedTest
    @CsvSource({"0, 90", "0, 320", "35, 160"})
    void bootstrapsNothingWhileTheSurvivorIsDown(int from, int until) {
        assertKeepsTheData(play(Weakness.NONE, cast -> {
            cast.survivorIsDown(from, until);
            cast.replacementsBoot(20, 30, 40);
        }));
    }

    @ParameterizedTest
    @EnumSource(names = {"DENIED", "THROTTLED", "FOREIGN"})
    void bootstrapsNothingWhileEc2FailsForMinutes(Trouble trouble) {
        assertKeepsTheData(play(Weakness.NONE, cast -> {
            cast.history().cloud.troubles.add(new Troubled(trouble, LOSS, LOSS + 200, ""));
            cast.survivorIsDown(0, 220);
            cast.replacementsBoot(20, 30, 40);
        }));
    }

    @Test
    void bootstrapsNothingWithoutHooksWhileTheSurvivorIsCutOffForMinutes() {
        assertKeepsTheData(playWithoutHooks(cast -> {
            cast.at(0, faults -> faults.cutOff(cast.survivor()));
            cast.at(220, Faults::join);
        }));
    }

    @Test
    void bootstrapsNothingWithoutHooksWhileTheSurvivorIsDownForMinutes() {
        assertKeepsTheData(playWithoutHooks(cast -> cast.survivorIsDown(0, 200)));
    }

    @Test
    void bootstrapsNothingWithoutHooksWhileAStoppedSurvivorBoots() {
        assertKeepsTheData(playWithoutHooks(cast -> {
            cast.at(0, faults -> faults.stop(cast.survivor()));
            cast.survivorIsStarted(220);
        }));
    }

    /// EC2 has forgotten the terminated instances by then, so only a person can recover.
    @Test
    void bootstrapsNothingWithoutHooksWhenAStoppedSurvivorIsStartedAfterAnHour() {
        Oracle oracle = playWithoutHooks(cast -> {
            cast.at(0, faults -> faults.stop(cast.survivor()));
            cast.at(200, _ -> cast.history().sleep());
            cast.survivorIsStarted(220);
        });

        assertEquals(Optional.empty(), oracle.violation());
        assertEquals(0, oracle.countOf(Event.BOOTSTRAP));
    }

    @Test
    void bootstrapsNothingWithoutHooksBesideASurvivorThatIsSilentForAnHour() {
        Oracle oracle = playWithoutHooks(cast -> {
            cast.at(0, faults -> faults.cutOff(cast.survivor()));
            cast.at(200, _ -> cast.history().sleep());
        });

        assertKeepsTheData(oracle);
    }

    @Test
    void bootstrapsNothingWithoutHooksIfTheTerminatedInstancesHaveLostTheirTags() {
        assertKeepsTheData(playWithoutHooks(cast -> {
            cast.history().cloud.tagSeconds = 0;
            cast.survivorIsDown(0, 200);
        }));
    }

    @Test
    void bootstrapsANewClusterWithoutAPersonOnceTheSurvivorIsTerminatedToo() {
        Oracle oracle = play(Weakness.NONE, cast -> {
            cast.survivorIsDown(0, 1000);
            cast.replacementsBoot(20, 30, 40);
            cast.at(120, faults -> faults.terminate(cast.survivor()));
        });

        assertEquals(Optional.empty(), oracle.violation());
        assertNotEquals(0, oracle.countOf(Event.BOOTSTRAP));
        assertEquals(0, oracle.countOf(Event.STEP_OF_PERSON));
    }

    @Test
    void stillBootstrapsOnAServerWithoutALauncherAndThenKeepsTheSurvivorFromStarting() {
        Consumer<Cast> script = cast -> {
            cast.survivorIsDown(0, 90);
            cast.replacementsBoot(20, 30, 40);
            cast.at(0, _ -> cast.history().cloud.servers.getLast().hasMetadata = false);
        };

        Oracle oracle = play(Weakness.NONE, script);

        assertHasOnly(Gap.NO_LAUNCHER, oracle);
        assertEquals(0, oracle.countOf(Event.DATA_REPLACED));
        assertEquals(1, play(Weakness.STARTS_BESIDE_ANYBODY, script).countOf(Event.DATA_REPLACED));
    }

    /// A fourth server has joined 100 s before the loss of the three others.
    @Test
    void stillBootstrapsWithoutHooksBesideASurvivorThatIsHardlyOlderThanTheNewServers() {
        Oracle oracle = playWithoutHooks(cast -> {
            cast.at(-100, Faults::launchBlank);
            cast.at(0, faults -> faults.terminate(cast.survivor()));
            cast.at(0, faults -> faults.kill(cast.history().cloud.servers.get(3), 300));
        });

        assertHasOnly(Gap.NO_HOOKS, oracle);
    }

    @Test
    void stillBootstrapsBesideASurvivorWithoutTheTag() {
        Oracle oracle = play(Weakness.NONE, cast -> {
            cast.survivor().tagged = false;
            cast.survivorIsDown(0, 200);
            cast.replacementsBoot(20, 30, 40);
        });

        assertHasOnly(Gap.NO_TAG, oracle);
    }

    @Test
    void stillBootstrapsIfEc2NeverAnswers() {
        Oracle oracle = play(Weakness.NONE, cast -> {
            cast.history().cloud.troubles.add(new Troubled(Trouble.UNREACHABLE, LOSS, LOSS + 1000, ""));
            cast.survivorIsDown(0, 340);
            cast.replacementsBoot(20, 30, 40);
        });

        assertHasOnly(Gap.NO_EC2, oracle);
    }

    @Test
    void stillReplacesTheDataOfADiskThatComesAfterTheBootstrap() {
        Oracle oracle = play(Weakness.NONE, cast -> {
            cast.at(0, faults -> faults.terminate(cast.survivor()));
            cast.replacementsBoot(20, 30, 40);
            cast.at(200, _ -> cast.history().launch(cast.survivor().disk, 0));
        });

        assertHasOnly(Gap.OLD_DISK, oracle);
    }
}
