package consul.launcher.cli.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.operator.schedule.SnapshotReport;
import consul.launcher.testkit.RecordedFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// What each format keeps about snapshots in the data directory opens whole.
final class SnapshotStateFormatsTest {

    @ParameterizedTest
    @CsvSource({
        "2/new-server, 2026-12-25T01:27:54.052Z, 2026-12-25T01:28:09.746Z",
        "3/new-server, 2026-12-25T22:48:44.226Z, 2026-12-25T22:49:15.022Z"
    })
    void readsSinceWhenAServerIsNewAndWhenASnapshotIsDue(String state, Instant since, Instant due, @TempDir Path data)
            throws IOException {
        RecordedFormat.copy(state, data);

        SnapshotReport report = SnapshotReport.read(new LauncherFiles(data));

        assertEquals(new SnapshotReport(Optional.of(due), ""), report);
        assertEquals(Optional.of(since), new NewServerMark(data).read());
    }

    @ParameterizedTest
    @MethodSource(RecordedFormat.SINCE_4)
    void readsWhenARecordedLeadersSnapshotIsDue(int format, @TempDir Path data) throws IOException {
        RecordedFormat.copy(format + "/leader", data);
        Instant due = Instant.parse(
                Files.readString(data.resolve("launcher/snapshots")).strip());

        assertEquals(new SnapshotReport(Optional.of(due), ""), SnapshotReport.read(new LauncherFiles(data)));
    }
}
