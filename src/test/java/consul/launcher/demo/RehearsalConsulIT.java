package consul.launcher.demo;

import static consul.launcher.demo.DemoConsulIT.awaitText;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of docs/runbook.md in the shell of `bin/demo --runbook`. The tests share one cluster, so each repairs
/// what it has caused.
@Tag("nightly")
@Order(7)
@Needs(Needs.NAMESPACES)
final class RehearsalConsulIT {

    /// The server that `cause` damages.
    private static final String NEWEST = "i-0aa00000000000013";

    @TempDir
    private static Path directory;

    private static Running demo;
    private static String shell;

    @BeforeAll
    static void startTheDemo() {
        Path launcher = Command.LAUNCHER.resolve("consul-launcher");
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<Object> program = List.of(java, "-cp", System.getProperty("java.class.path"), Main.class.getName());
        Path consul = RealConsul.find().binary();
        demo = Command.of("bin/lib/apart", program, launcher, consul, directory, "--secure", "--runbook")
                .start();
        shell = awaitText(demo, "Open a shell +(.+)\n").group(1);
    }

    @AfterAll
    static void stopTheDemo() {
        try (Running stopped = demo) {
            stopped.signal("TERM");
            stopped.await();
            assertTrue(stopped.stdoutSoFar().contains("demo: stopped, nothing is left behind"), stopped::toString);
        }
    }

    @Test
    void saysWhatItWaitsForWhileTheClusterForms() {
        String output = demo.stdoutSoFar();

        assertTrue(output.matches("(?s).*waiting for a leader.*waiting for the client.*Open a shell.*"), output);
    }

    @Test
    void agentsJoinOnlyAddressesThatServersHave() {
        for (String instance : List.of("i-0aa00000000000010", "i-0aa00000000000011", NEWEST)) {
            String configuration = Unchecked.read(directory.resolve(instance + "/config/local.json"));

            List<String> joined = Pattern.compile("127[.\\d]+")
                    .matcher(configuration)
                    .results()
                    .map(MatchResult::group)
                    .toList();

            assertEquals(List.of("127.0.0.11", "127.0.0.12", "127.0.0.13"), joined);
        }
    }

    @Test
    void theLogLeadsToTheDamagedServerWhichIsRepairedThere() {
        run("cause empty-keyring").exits(0);

        String warning = LocalCluster.value(demo::toString, () -> logLineWith("local.keyring"));
        String instance = instanceThatLogged(warning);

        assertEquals(NEWEST, instance);
        runOn(instance, "sudo rm /var/lib/consul/serf/local.keyring").exits(0);
        awaitStatus();
    }

    @Test
    void aFullDiskShowsInTheStatusUntilTheCopiesAreDeleted() {
        run("cause disk").exits(0);

        String full = awaitStatus();
        runOn(NEWEST, runbookCommand("sudo sh -c 'rm -rf")).exits(0);
        String cleaned = awaitStatus();

        assertTrue(full.contains("the disk is nearly full"), full);
        assertFalse(cleaned.contains("the disk is nearly full"), cleaned);
    }

    private static Optional<String> logLineWith(String text) {
        return run(runbookCommand("aws logs"))
                .stdout()
                .lines()
                .filter(line -> line.contains(text))
                .findFirst();
    }

    private static String instanceThatLogged(String line) {
        String stream = line.split("\t")[0];
        assertTrue(stream.startsWith("server/consul/"), line);
        String task = stream.substring("server/consul/".length());
        String lookUp = runbookCommand("host=$(aws ecs describe-tasks").replace("TASK", task) + "\n"
                + runbookCommand("aws ecs describe-container-instances");
        return run(lookUp).exits(0).stdout().strip();
    }

    /// Returns the newest server's status, as soon as it shows a leader.
    private static String awaitStatus() {
        String status = "sudo docker exec $(%s) consul-launcher status".formatted(runbookCommand("sudo docker ps"));
        return LocalCluster.value(
                demo::toString,
                () -> Optional.of(runOn(NEWEST, status).stdout())
                        .filter(output -> output.contains("leader       yes")));
    }

    private static Running.Finished runOn(String instance, String command) {
        return run("aws ssm start-session --target " + instance + " <<<" + Agents.quoted(command));
    }

    private static Running.Finished run(String command) {
        return Command.of(shell, "-c", command).run();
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
}
