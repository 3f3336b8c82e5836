package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.raft.OutageSnapshot;
import consul.launcher.testkit.Answers;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A plan's way onto the disk of a real Consul, by a process that gets a real SIGKILL after each single change.
@Tag("slow")
final class LauncherFilesConsulIT {

    private static final String ADDRESS = Subnet.reserve().address(1);
    private static final String HASH = "0123456789ab";
    private static final String INSTANCE = "i-0000000a";
    private static final int CHANGES = 7;

    @TempDir
    private Path home;

    private final RealConsul consul = RealConsul.find();
    private final Log log = new RecordedLog().log();
    private String peers = "";

    /// Applies the plan to the data directory, and kills itself after so many changes.
    static final class Applying {

        private Applying() {}

        public static void main(String[] args) throws IOException {
            int[] left = {Integer.parseInt(args[1])};
            Runnable changed = () -> {
                if (--left[0] == 0) {
                    Running.send("KILL", Long.toString(ProcessHandle.current().pid()));
                    throw new AssertionError("still alive");
                }
            };
            new LauncherFilesTest.SteppedFiles(Path.of(args[0]), changed).apply(args[2]);
        }
    }

    /// A server that holds a key, and was killed.
    @BeforeEach
    void fill() throws IOException {
        Path data = Files.createDirectories(home.resolve("data"));
        try (Running running = agent(data)) {
            awaitLeader(running);
            assertEquals(0, consul.run(ADDRESS, "kv", "put", "kept", "yes").exitCode());
            running.signal("KILL");
            running.await();
        }
        peers = "[\n  {\"id\": \"" + Files.readString(data.resolve("node-id")).strip() + "\", \"address\": \"" + ADDRESS
                + ":8300\", \"non_voter\": false}\n]\n";
    }

    @Test
    void leavesAStateThatConsulStartsWithWhereverItIsKilled() throws IOException {
        for (int changes = 1; changes <= CHANGES; changes++) {
            LauncherFiles place = copied("killed-" + changes);
            String what = "killed after change " + changes;
            assertEquals(137, apply(place, changes), what);

            place.journal().cleanUpInterruptedRecovery(log);

            assertEquals(PeersFile.ABSENT, place.journal().peersFile(), what);
            try (Running running = agent(place.data())) {
                awaitLeader(running);
                awaitWhatWasKept(what);
                assertFalse(running.stdoutSoFar().contains("found peers.json file, recovering"), what);
                running.signal("KILL");
                running.await();
            }
        }
    }

    @Test
    void isTakenInByConsulAndThenToBeVerified() throws IOException {
        LauncherFiles place = copied("whole");
        assertEquals(0, apply(place, CHANGES + 1));
        assertEquals(PeersFile.OURS, place.journal().peersFile());

        try (Running running = agent(place.data())) {
            awaitLeader(running);
            awaitWhatWasKept("whole");
            Eventually.until(
                    "a word about it", () -> running.stdoutSoFar().contains("found peers.json file, recovering"));
            running.signal("KILL");
            running.await();
        }

        place.journal().cleanUpInterruptedRecovery(log);
        assertEquals(Optional.of(HASH), place.journal().applied(), "to be verified");
    }

    @Test
    void isTakenInWithALargeValueInTheLogAfterASnapshot() throws IOException {
        LauncherFiles place = copied("large");
        Path value = Files.writeString(home.resolve("value"), "x".repeat(512 * 1024));
        try (Running running = agent(place.data())) {
            awaitLeader(running);
            consul.run(ADDRESS, "kv", "put", "large", "@" + value).exits(0);
            assertInstanceOf(ApiAnswer.Ok.class, agents().takeSnapshot(OutageSnapshot.NOWHERE));
        }
        place.journal().writePlan(HASH, peers);

        try (Running running = agent(place.data())) {
            awaitLeader(running);
            String kept = consul.run(ADDRESS, "kv", "get", "large").stdout();
            assertEquals(Files.readString(value), kept.strip());
        }
    }

    @Test
    void findsTheInstanceOfAServerInTheCatalog() throws IOException {
        try (Running running = agent(home.resolve("data"))) {
            awaitLeader(running);
            Agents agents = agents();
            Member server = Answers.value(agents.members()).getFirst();

            assertEquals(INSTANCE, Eventually.value(() -> "its metadata", () -> agents.registeredInstance(server)));
        }
    }

    private static Agents agents() throws IOException {
        ConsulApiSettings settings = ConsulApiSettings.from(new Environment(Map.of()));
        var address = new ConsulApiSettings.Address.Tcp(false, ADDRESS, 8500);
        ConsulClient own = new ConsulClient(address, settings, Eventually.PATIENCE);
        return new ConsulAgents(own, own::at);
    }

    /// A leader that has just been elected may not have read its whole log yet.
    private void awaitWhatWasKept(String what) {
        Eventually.until(
                "the key that was kept; " + what,
                () -> consul.run(ADDRESS, "kv", "get", "kept").stdout().strip().equals("yes"));
    }

    /// In a JVM of its own.
    private int apply(LauncherFiles place, int changes) {
        return Command.java(Applying.class, place.data(), changes, peers).run().exitCode();
    }

    private LauncherFiles copied(String name) {
        Path to = home.resolve(name);
        assertEquals(0, Command.of("cp", "-r", home.resolve("data"), to).run().exitCode());
        return new LauncherFiles(to);
    }

    private Running agent(Path data) {
        List<String> server = List.of("-server", "-bootstrap-expect=1", "-hcl=performance { raft_multiplier = 1 }");
        String meta = "-node-meta=instance-id:" + INSTANCE;
        return consul.command("agent", server, meta, "-bind=" + ADDRESS, "-client=" + ADDRESS, "-data-dir=" + data)
                .start();
    }

    private void awaitLeader(Running running) {
        Eventually.until(
                () -> "a leader; " + running,
                () -> consul.run(ADDRESS, "operator", "raft", "list-peers")
                        .stdout()
                        .contains("leader"));
    }
}
