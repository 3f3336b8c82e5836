package consul.launcher.cli.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.cli.CommandLine;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.SnapshotFile;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The room that a confirmed restore takes for its copy of the present state. The agent here gives no snapshot.
final class ManualRestoreTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final CommandLine line = new CommandLine();

    @TempDir
    private Path home;

    @BeforeEach
    void storeSnapshot() throws IOException {
        Path store = Files.createDirectory(home.resolve("store"));
        Path file = SnapshotFile.write(home.resolve("stored"), 10, SnapshotFile.state());
        new FileSnapshotStore(store)
                .put(SnapshotName.of(SnapshotArchive.read(file), Instant.now(), "dc1", "1.8.7"), file);
        line.variables.put("CONSUL_HTTP_ADDR", agent.url());
        line.variables.put("CONSUL_SNAPSHOT_URL", "file://" + store);
        line.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        line.variables.put("TMPDIR", Files.createDirectory(home.resolve("tmp")).toString());
    }

    private void outgrowDisk() throws IOException {
        Path snapshot = Files.createDirectories(home.resolve("data/raft/snapshots/2-100-1798222185000"));
        try (var sparse = new RandomAccessFile(snapshot.resolve("state.bin").toFile(), "rw")) {
            sparse.setLength(home.toFile().getUsableSpace());
        }
    }

    private void stallDisk() throws IOException {
        Path thread = Files.createDirectories(home.resolve("proc/7/task/8"));
        Files.writeString(home.resolve("proc/7/cmdline"), "consul\0agent\0-data-dir=" + home.resolve("data") + "\0");
        Files.writeString(thread.resolve("status"), "State:\tD (disk sleep)\nvoluntary_ctxt_switches:\t7\n");
    }

    private void assertAsksForNoSnapshot(String why) {
        assertEquals(1, line.run(home, "dc1\n", "snapshot", "restore"));

        line.out.assertHas("can't be saved: " + why);
        assertEquals(0, agent.asked("/v1/snapshot"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Follower", "Leader"})
    void asksForNoSnapshotThatMayFillTheDisk(String state) throws IOException {
        agent.state = state;
        outgrowDisk();

        assertAsksForNoSnapshot("it may not fit");
    }

    @Test
    void countsWhatWasWrittenWhileTheQuestionWasOpen() throws IOException {
        Files.createDirectories(home.resolve("data/raft"));
        line.beforeTyping = this::outgrowDisk;

        assertAsksForNoSnapshot("it may not fit");
    }

    @Test
    void asksAgainIfTheDiskBeganToStallWhileTheQuestionWasOpen() throws IOException {
        Files.createDirectories(home.resolve("data/raft"));
        line.beforeTyping = this::stallDisk;

        assertAsksForNoSnapshot("this server's disk doesn't answer");
    }

    @Test
    void makesAFollowersCopyOnTheDiskThatItHasMeasured() throws IOException {
        followLeaderAt(agent.applied);

        line.run(home, "dc1\n", "snapshot", "restore");

        assertEquals(1, agent.asked("/v1/snapshot"));
        assertEquals(1, agent.asked("/v1/snapshot?stale"));
    }

    @Test
    void makesNoCopyOfAFollowerThatLacksWrites() throws IOException {
        followLeaderAt(agent.applied + 1);

        assertAsksForNoSnapshot("this server may lack the latest writes");
    }

    @Test
    void awaitsAWriteThatAutopilotHasNotSeenYet() throws IOException {
        followLeaderAt(agent.applied);
        agent.index = agent.applied + 1;

        assertAsksForNoSnapshot("this server may lack the latest writes");
    }

    @Test
    void sparesTheLeadersDiskAndWarnsIfTheTokenMayNotReadAutopilot() throws IOException {
        followLeaderAt(agent.applied);
        agent.denied.add("/v1/operator/");

        line.run(home, "dc1\n", "snapshot", "restore");

        line.out.assertHas("can't see whether this server has the latest writes");
        assertEquals(1, agent.asked("/v1/snapshot"));
        assertEquals(1, agent.asked("/v1/snapshot?stale"));
    }

    @Test
    void asksAgainIfALeaderHasBecomeAFollowerThatCannotCheckItsState() throws IOException {
        followLeaderAt(agent.applied);
        agent.denied.add("/v1/operator/");
        agent.state = "Leader";
        line.beforeTyping = () -> agent.state = "Follower";

        assertAsksForNoSnapshot("this server may lack the latest writes");
    }

    private void followLeaderAt(long index) throws IOException {
        Files.createDirectories(home.resolve("data/raft"));
        agent.leader = "10.0.0.2:8300";
        agent.configuration = List.of(agent.asVoter(), new RaftServer("id-2", agent.leader, true));
        agent.lastIndexes.put("id-2", index);
    }

    @Test
    void warnsBeforeTheQuestionIfItCannotSeeAServersDisk() {
        line.run(home, "no\n", "snapshot", "restore");

        line.out.assertHas("nearly full, run it on the leader");
    }

    @Test
    void leavesTheRaftFilesAloneWhileConsulWaitsForItsDisk() throws IOException {
        Files.createDirectories(home.resolve("data/raft"));
        stallDisk();

        line.run(home, "no\n", "snapshot", "restore");

        line.out.assertHas("see whether that fits");
    }

    @Test
    void takesAnErrorOfTheStoreForNoSignOfAnotherCluster() throws IOException {
        Files.createDirectory(home.resolve("store/cluster"));
        agent.keys.put("/v1/snapshot", "");

        assertEquals(0, line.run(home, "", "snapshot", "restore", "--yes"), line.err::toString);

        assertFalse(line.out.has("delete the file 'cluster'"), line.out::toString);
        line.out.assertHas("It isn't known whose store this is");
        assertFalse(Files.exists(home.resolve("store/restored-index")));
    }

    @Test
    void advisesTheRestartOfASecondaryAlthoughTheRestoreHasReplacedTheToken() {
        agent.primaryDatacenter = "primary";
        agent.keys.put("/v1/snapshot", "");
        agent.onAsked = question -> {
            if (question.equals("PUT /v1/snapshot")) {
                agent.denied.add("/v1/agent/");
            }
        };

        assertEquals(0, line.run(home, "", "snapshot", "restore", "--yes"), line.err::toString);

        line.err.assertHas("restart this datacenter's servers");
    }

    @Test
    void keepsOnlyWhatItSendsWhileItSavesThePresentState() {
        List<Integer> files = new CopyOnWriteArrayList<>();
        agent.onAsked = question -> {
            if (question.equals("/v1/snapshot")) {
                files.add(Unchecked.list(home.resolve("tmp")).size());
            }
        };

        line.run(home, "dc1\n", "snapshot", "restore");

        assertEquals(List.of(2), files, "the changed copy, and the file for the present state");
    }
}
