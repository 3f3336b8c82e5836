package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `ready` and `wait` asked about a real agent in every state that it can be in. No launcher supervises these agents,
/// so each answer is the JVM's own.
final class ReadyConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final String ADDRESS = SUBNET.address(21);
    private static final Map<String, String> HERE = Map.of("CONSUL_HTTP_ADDR", ADDRESS + ":8500");

    private final RealConsul consul = RealConsul.find();
    private final List<Running> agents = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        agents.forEach(Running::close);
    }

    /// Held in the first moments of its start, and later as one that is out of memory or whose disk hangs.
    @Test
    void isNotReadyWhenTheAgentHangs() {
        assertNotReady("no answer from http://" + ADDRESS + ":8500", ready());
        Running agent = agent("server", ADDRESS, "-dev");
        for (int i = 0; i < 2; i++) {
            agent.signal("STOP");
            assertNotReady("no answer from http://" + ADDRESS + ":8500", ready());
            agent.signal("CONT");
            awaitReady();
        }
    }

    @Test
    void isNotReadyWithoutALeader() {
        start("-server", "-bootstrap-expect=3");
        LocalCluster.until("an answer", () -> ready().stdout().contains("knows no leader"));

        assertNotReady("knows no leader", ready());
        assertNotReady("knows no leader", ask(HERE, "ready", "--voter"));
    }

    @Test
    void tellsAVoterFromAClient() {
        start("-server", "-bootstrap-expect=1");
        awaitReady();
        // Autopilot looks every 10 s for the servers that are stable.
        await(HERE, "ready", "--voter");
        Running client = agent("client", SUBNET.address(22), "-retry-join=" + ADDRESS, "-retry-interval=1s");
        assertTrue(client.isAlive());
        Map<String, String> environment = Map.of("CONSUL_HTTP_ADDR", SUBNET.address(22) + ":8500");
        await(environment, "ready");

        assertNotReady("not a server in the raft configuration", ask(environment, "ready", "--voter"));
    }

    @Test
    void waitsAndBecomesTheCommand() {
        try (Running waiting = launch(
                HERE, "wait", "--timeout", "90s", "--", "sh", "-c", "printf '%s|' $$ \"$@\"", "sh", "a b", "", "--")) {
            start("-dev");

            assertEquals(waiting.pid() + "|a b||--|", waiting.await().stdout());
        }
    }

    @Test
    void givesUpWaiting() {
        Running.Finished finished =
                ask(HERE, "wait", "--timeout", "1s", "--", "echo", "started").exits(1);

        assertEquals("", finished.stdout());
        assertTrue(finished.stderr().contains("not ready after 1 s: no answer from"), finished::stderr);
    }

    private void assertNotReady(String why, Running.Finished finished) {
        finished.exits(1);
        assertTrue(
                finished.stdout().startsWith("not ready: ") && finished.stdout().contains(why), finished::toString);
        assertEquals(1, finished.stdout().lines().count(), finished::toString);
    }

    private Running.Finished ready() {
        return ask(HERE, "ready");
    }

    private void awaitReady() {
        await(HERE, "ready");
    }

    private void await(Map<String, String> environment, String... question) {
        LocalCluster.until(
                String.join(" ", question), () -> ask(environment, question).exitCode() == 0);
    }

    private Running.Finished ask(Map<String, String> environment, String... arguments) {
        try (Running running = launch(environment, arguments)) {
            return running.await();
        }
    }

    private Running launch(Map<String, String> environment, String... arguments) {
        return Command.launcher(List.of(arguments))
                .with("CONSUL_DATA_DIR", directory.resolve("nowhere"))
                .with(environment)
                .start();
    }

    private void start(String... arguments) {
        agent("server", ADDRESS, arguments);
    }

    private Running agent(String name, String address, String... arguments) {
        List<String> own = List.of(
                "-node=" + name,
                "-bind=" + address,
                "-advertise=" + address,
                "-client=" + address,
                "-data-dir=" + directory.resolve(name),
                "-hcl=performance { raft_multiplier = 1 }");
        agents.add(consul.command("agent", own, arguments).start());
        return agents.getLast();
    }
}
