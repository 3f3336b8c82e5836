package consul.launcher.demo;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The program behind `bin/demo`, as a process.
@Order(7)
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
    void checksWhatItShowsAndEndsByItself() {
        Path launcher = Command.LAUNCHER.resolve("consul-launcher");
        try (Running demo = Command.java(Main.class, launcher, RealConsul.find().binary(), directory, "--check")
                .start()) {
            LocalCluster.until(
                    () -> "the end of " + demo,
                    () -> !demo.isAlive() || demo.stdoutSoFar().contains("Ctrl-C"));

            assertFalse(demo.isAlive(), demo::toString);
            assertTrue(demo.await().exits(0).stdout().endsWith("demo: all checks passed\n"), demo::toString);
        }
    }

    @Test
    void letsTheRunbooksCommandsFindAndRepairADamagedServer() {
        Path launcher = Command.LAUNCHER.resolve("consul-launcher");
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<Object> program = List.of(java, "-cp", System.getProperty("java.class.path"), Main.class.getName());
        try (Running demo = Command.of(
                        "bin/lib/apart",
                        program,
                        launcher,
                        RealConsul.find().binary(),
                        directory,
                        "--secure",
                        "--runbook")
                .start()) {
            String shell = awaitText(demo, "Open a shell +(.+)\n").group(1);
            Command.of(shell, "-c", "cause empty-keyring").run().exits(0);
            String readLog = runbookCommand("aws logs");
            LocalCluster.until(
                    demo::toString,
                    () -> Command.of(shell, "-c", readLog).run().stdout().contains("local.keyring"));

            String repair =
                    "aws ssm start-session --target i-0aa00000000000013 <<<'sudo rm /var/lib/consul/serf/local.keyring'";
            Command.of(shell, "-c", repair).run().exits(0);

            String status =
                    "aws ssm start-session --target i-0aa00000000000013 <<<'sudo docker exec $(%s) consul-launcher status'"
                            .formatted(runbookCommand("sudo docker ps"));
            LocalCluster.until(
                    demo::toString,
                    () -> Command.of(shell, "-c", status).run().stdout().contains("leader       yes"));
            demo.signal("TERM");
            awaitText(demo, "demo: stopped, nothing is left behind");
        }
    }

    /// The first one that begins so, without its comment.
    private static String runbookCommand(String beginning) {
        return Unchecked.read(Path.of("docs/runbook.md"))
                .lines()
                .filter(line -> line.startsWith(beginning))
                .map(line -> line.replaceFirst(" +#.*", ""))
                .findFirst()
                .orElseThrow();
    }

    private static MatchResult awaitText(Running demo, String expression) {
        assertTrue(demo.isAlive(), demo::toString);
        return LocalCluster.value(
                () -> expression + " of " + demo,
                () -> Pattern.compile(expression)
                        .matcher(demo.stdoutSoFar())
                        .results()
                        .findFirst());
    }
}
