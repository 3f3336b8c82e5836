package consul.launcher.demo;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The program behind `bin/demo`, as a process.
@Order(7)
@Tag("slow")
@Needs(Needs.NAMESPACES)
final class DemoConsulIT {

    @TempDir
    private Path directory;

    @Test
    void printsCommandsThatWorkAndReplacesAServerWhoseConsulIsKilled() {
        try (Running demo = Command.java(
                        Main.class,
                        Command.LAUNCHER.resolve("consul-launcher"),
                        RealConsul.find().binary(),
                        directory)
                .start()) {
            MatchResult command = awaitText(demo, "Lose a server +kill -9 (\\d+)\n");

            String plan = awaitText(demo, "Flags and origins +(.+)\n").group(1);
            Command.of("sh", "-c", plan).run().exits(0);

            Running.send("KILL", command.group(1));

            awaitText(demo, "i-0aa00000000000013 .* is terminated");
            awaitText(demo, "i-0aa00000000000014 .* takes its place");
            awaitText(demo, "3 of 3 servers are voters");
            demo.signal("TERM");
            awaitText(demo, "demo: stopped, nothing is left behind");
        }
    }

    @Test
    void printsNewAddressesAndProcessesAfterTheLossOfAllServers() {
        Path launcher = Command.LAUNCHER.resolve("consul-launcher");
        try (Running demo = Command.java(Main.class, launcher, RealConsul.find().binary(), directory)
                .start()) {
            String loseAll =
                    awaitText(demo, "Lose all +(kill -9 \\d+ \\d+ \\d+) ").group(1);

            Command.of("sh", "-c", loseAll).run().exits(0);

            MatchResult again =
                    awaitText(demo, "(?s)Web UI +http://127.0.0.14:8500/ui.*Lose all +kill -9 (\\d+ \\d+ \\d+) ");
            Command.of("sh", "-c", "kill -0 " + again.group(1)).run().exits(0);
            demo.signal("TERM");
            awaitText(demo, "demo: stopped, nothing is left behind");
        }
    }

    @Test
    void showsItsProgressChecksTheClusterAndEndsByItself() {
        Path launcher = Command.LAUNCHER.resolve("consul-launcher");
        try (Running demo = Command.java(Main.class, launcher, RealConsul.find().binary(), directory, "--check")
                .start()) {
            LocalCluster.until(
                    () -> "the end of " + demo,
                    () -> !demo.isAlive() || demo.stdoutSoFar().contains("Ctrl-C"));

            assertFalse(demo.isAlive(), demo::toString);
            assertTrue(demo.stdoutSoFar().contains("waiting for a leader"), demo::toString);
            assertTrue(demo.await().exits(0).stdout().endsWith("demo: all checks passed\n"), demo::toString);
        }
    }

    @Test
    void logsNoWarningInTheFirstStartAndADeploymentOfASecureCluster() {
        Path launcher = Command.LAUNCHER.resolve("consul-launcher");
        try (Running demo = Command.java(
                        Main.class, launcher, RealConsul.find().binary(), directory, "--secure", "--check")
                .start()) {
            for (String stage : List.of("an error in the first start", "an error in the deployment", "demo: stopped")) {
                LocalCluster.until(
                        () -> stage + " of " + demo,
                        () -> !demo.isAlive() || demo.stdoutSoFar().contains(stage));
            }

            String output = demo.await().exits(0).stdout();
            assertTrue(output.contains("ok  no launcher has logged a warning or an error in the deployment"), output);
        }
    }

    static MatchResult awaitText(Running demo, String expression) {
        assertTrue(demo.isAlive(), demo::toString);
        return LocalCluster.value(
                () -> expression + " of " + demo,
                () -> Pattern.compile(expression)
                        .matcher(demo.stdoutSoFar())
                        .results()
                        .findFirst());
    }
}
