package consul.launcher.watch.raftlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.testkit.AgentReports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The starting server has seen index 100 committed.
final class ServerStartRuleTest {

    private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");

    private final LauncherFiles files;
    private final ServerStartRule gate;

    ServerStartRuleTest(@TempDir Path data) throws IOException {
        this.files = new LauncherFiles(data);
        this.gate = new ServerStartRule(files, InstantSource.fixed(NOW));
        recordCommitted();
    }

    @ParameterizedTest
    @CsvSource({"Leader, 99, true", "Leader, 100, false", "Follower, 10, false"})
    void refusesToStartBesideALeaderWithAShorterLog(String state, long index, boolean refuses) throws IOException {
        assertEquals(refuses, refusesBeside(server("x", state, index, "x", "y", "z")));
    }

    @Test
    void asksNobodyAfterAShortAbsence() throws IOException {
        new CaughtUpMark(NOW.minusSeconds(59), 100).write(files);

        assertEquals(Optional.empty(), gate.refusal(() -> fail("asked")));
    }

    @ParameterizedTest
    @CsvSource({"Leader, 500", "Follower, 10"})
    void goesOnRefusingTheSameClusterWhenItGrowsOrHasNoLeader(String state, long index) throws IOException {
        assertTrue(refusesBeside(server("x", "Leader", 10, "x", "y", "z")));

        assertTrue(refusesBeside(server("y", state, index, "x", "y", "z")));
    }

    @Test
    void forgetsTheOtherClusterWhenTheDataIsGivenUp() throws IOException {
        assertTrue(refusesBeside(server("x", "Leader", 10, "x", "y", "z")));

        gate.forgetEarlierLog();
        recordCommitted();

        assertFalse(refusesBeside(server("x", "Leader", 120, "x", "y", "z")));
    }

    @Test
    void goesOnRefusingTheSameClusterWhileItsServersAreReplaced() throws IOException {
        List<AgentReport> founders =
                List.of(server("x", "Leader", 10, "x", "y"), server("y", "Follower", 10, "x", "y"));
        assertTrue(gate.refusal(() -> founders).isPresent());

        assertTrue(refusesBeside(server("z", "Leader", 500, "y", "z")));
        assertTrue(refusesBeside(server("w", "Leader", 600, "z", "w")));
    }

    @Test
    void startsBesideItsOwnClusterOnceTheOtherIsGoneAndForgetsThatOne() throws IOException {
        assertTrue(refusesBeside(server("x", "Leader", 10, "x", "y", "z")));

        assertFalse(refusesBeside(server("b", "Leader", 120, "a", "b", "c")));
        assertFalse(refusesBeside(server("b", "Leader", 130, "a", "b", "x")));
    }

    @Test
    void refusesAlsoIfItCannotRecordThat() throws IOException {
        var full = new DataFiles(files.data()) {
            @Override
            public void write(String name, String text) throws IOException {
                throw new IOException("no space for " + name);
            }
        };
        var onFullDisk = new ServerStartRule(new LauncherFiles(full), gate.clock());

        assertTrue(onFullDisk
                .refusal(() -> List.of(server("x", "Leader", 10, "x")))
                .isPresent());
    }

    @Test
    void forgetsTheMarksOfALogThatIsGivenUp() throws IOException {
        MarkFile.diverged(files).write();

        gate.forgetEarlierLog();

        assertEquals(Optional.empty(), CaughtUpMark.read(files));
        assertFalse(MarkFile.diverged(files).exists());
    }

    @Test
    void recallsARefusedStartAndADivergedLogWhileTheRaftDataExists() throws IOException {
        Path raftStore = Files.createDirectories(files.data().resolve("raft")).resolve("raft.db");
        Files.writeString(raftStore, "entries");
        assertEquals(0, gate.recordedProblems().size());

        assertTrue(refusesBeside(server("x", "Leader", 10, "x", "y", "z")));
        assertEquals(1, gate.recordedProblems().size());

        MarkFile.diverged(files).write();
        assertEquals(2, gate.recordedProblems().size());

        Files.delete(raftStore);
        Files.delete(raftStore.getParent());
        assertEquals(0, gate.recordedProblems().size());
    }

    private void recordCommitted() throws IOException {
        new CaughtUpMark(NOW.minusSeconds(60), 100).write(files);
    }

    private boolean refusesBeside(AgentReport server) throws IOException {
        return gate.refusal(() -> List.of(server)).isPresent();
    }

    private static AgentReport server(String id, String state, long index, String... voters) {
        List<RaftServer> configuration = Stream.of(voters)
                .map(voter -> new RaftServer(voter, "10.0.0.1:8300", true))
                .toList();
        var raft = new RaftStats(state, 2, index, index, index, Optional.empty(), configuration);
        return AgentReports.of(id, id, "10.0.0.1:8300", raft, "");
    }
}
