package consul.launcher.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.cli.CommandLine;
import consul.launcher.common.time.Sleeper;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.watch.raftlog.RaftLogStallProbe;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `doctor` at a follower whose log ends at index 100, on a clock that only its pauses move.
final class RaftLogStallExamTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private Instant now = Instant.EPOCH;

    @ParameterizedTest
    @CsvSource({"100, 60, 0, 0", "200, 20, 20, 0", "200, 60, 30, 1"})
    void failsOnlyForALogThatStaysBehindAndDoesNotGrow(
            long leadersIndex, int growsAt, int endsAt, int exitCode, @TempDir Path directory) {
        agent.leader = "10.0.0.2:8300";
        agent.configuration = List.of(agent.asVoter(), new RaftServer("id-2", agent.leader, true));
        agent.lastIndexes.put("id-2", leadersIndex);
        Sleeper sleeper = pause -> {
            now = now.plus(pause);
            agent.index = now.getEpochSecond() < growsAt ? 100 : 101;
        };
        var report = new DoctorReport(new CommandLine().context(directory, directory, ""));

        new RaftLogStallExam(new RaftLogStallProbe(agent.open(), directory), () -> now, sleeper, report).run();

        assertEquals(exitCode, report.exitCode());
        assertEquals(endsAt, now.getEpochSecond());
    }
}
