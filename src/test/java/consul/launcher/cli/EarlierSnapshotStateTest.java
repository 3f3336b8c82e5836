package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.config.Environment;
import consul.launcher.config.Settings;
import consul.launcher.launch.NewServer;
import consul.launcher.operator.snapshot.SnapshotRound.Report;
import consul.launcher.testkit.EarlierRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an earlier release kept about snapshots in the data directory opens whole.
final class EarlierSnapshotStateTest {

    @Test
    void readsSinceWhenAServerIsNewAndWhenASnapshotIsDue(@TempDir Path data) throws IOException {
        EarlierRelease.copy("f3ecaa7/new-server", data);

        Report report = new SnapshotProcess(Settings.read(new Environment(Map.of())), data).report();

        assertEquals(new Report(Optional.of(Instant.parse("2026-12-25T01:28:09.746Z")), ""), report);
        assertEquals(Optional.of(Instant.parse("2026-12-25T01:27:54.052Z")), NewServer.marked(data));
    }
}
