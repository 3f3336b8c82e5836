package consul.launcher.drill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.drill.scenario.Replacement;
import consul.launcher.drill.stage.Run;
import consul.launcher.drill.stage.Scenario;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.RealConsul;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The parts of the drill that a change is most likely to break, and would be worst.
@Tag("nightly")
@Order(2)
@Execution(ExecutionMode.CONCURRENT)
@Needs({"nft", Needs.NAMESPACES})
final class DrillConsulIT {

    private static final Path LAUNCHER = Command.LAUNCHER.resolve("consul-launcher");

    @TempDir
    private Path directory;

    /// One of three servers, since all take minutes. Not the leader, which leaves later.
    @Test
    void letsAnAutoscalingGroupWaitUntilANewServerIsAVoter() {
        PrintStream out = System.out;
        try (Stage stage = new Stage(LAUNCHER, RealConsul.find(), directory, Run.quick(Scenario.REFRESH), out)) {
            stage.form(3);
            LocalAgent follower = stage.instances().follower();

            new Replacement(stage).replace(List.of(follower), 1, Replacement.Order.TERMINATE);

            // The group ends the instance as soon as the hook is completed, perhaps before that is logged.
            follower.awaitLog("leaving the cluster: the instance is going away");
            stage.servers().getLast().awaitLog("launch hook launch completed: this server is a healthy voter of 3");
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Scenario.class,
            names = {
                "FIVE",
                "STOPPED",
                "PARTITION",
                "STALLED",
                "STALLED_DISK",
                "EMPTIED",
                "IPV6",
                "RESTORED",
                "TORN_SNAPSHOT"
            })
    void comesOutAsTheDecisionTableSays(Scenario scenario) {
        String result = Main.play(Run.quick(scenario), LAUNCHER, RealConsul.find(), directory, System.out);

        assertTrue(result.startsWith("ok"), result);
    }

    @ParameterizedTest
    @CsvSource({"FIVE, DUAL_STACK", "COPIED_DISK, HALF_IPV4"})
    void comesOutTheSameOnDualStack(Scenario scenario, Run.Network network) {
        Run run = Run.quick(scenario).in(network);

        String result = Main.play(run, LAUNCHER, RealConsul.find(), directory, System.out);

        assertTrue(result.startsWith("ok"), result);
    }
}
