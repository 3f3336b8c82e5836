package consul.launcher.cli.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.operator.schedule.SnapshotReport;
import consul.launcher.testkit.EarlierRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// What an earlier release kept about snapshots in the data directory opens whole.
final class EarlierSnapshotStateTest {

    @ParameterizedTest
    @CsvSource({
        "f3ecaa7/new-server, 2026-12-25T01:27:54.052Z, 2026-12-25T01:28:09.746Z",
        "b7f0af3/new-server, 2026-12-25T22:48:44.226Z, 2026-12-25T22:49:15.022Z"
    })
    void readsSinceWhenAServerIsNewAndWhenASnapshotIsDue(String state, Instant since, Instant due, @TempDir Path data)
            throws IOException {
        EarlierRelease.copy(state, data);

        SnapshotReport report = SnapshotReport.read(new LauncherFiles(data));

        assertEquals(new SnapshotReport(Optional.of(due), ""), report);
        assertEquals(Optional.of(since), new NewServerMark(data).read());
    }

    @ParameterizedTest
    @MethodSource(EarlierRelease.RECORDED)
    void readsWhenARecordedLeadersSnapshotIsDue(String release, @TempDir Path data) throws IOException {
        EarlierRelease.copy(release + "/leader", data);
        Instant due = Instant.parse(
                Files.readString(data.resolve("launcher/snapshots")).strip());

        assertEquals(new SnapshotReport(Optional.of(due), ""), SnapshotReport.read(new LauncherFiles(data)));
    }
}
