package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.datadir.NewServerMark;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.operator.snapshot.SnapshotReport;
import consul.launcher.testkit.EarlierRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an earlier release kept about snapshots in the data directory opens whole.
final class EarlierSnapshotStateTest {

    @Test
    void readsSinceWhenAServerIsNewAndWhenASnapshotIsDue(@TempDir Path data) throws IOException {
        EarlierRelease.copy("f3ecaa7/new-server", data);

        SnapshotReport report = SnapshotReport.read(new RecoveryFiles(data));

        assertEquals(new SnapshotReport(Optional.of(Instant.parse("2026-12-25T01:28:09.746Z")), ""), report);
        assertEquals(Optional.of(Instant.parse("2026-12-25T01:27:54.052Z")), new NewServerMark(data).read());
    }
}
