package consul.launcher.operator.raft;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.operator.raft.RaftCopier.Pass;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;

/// The copy of the raft directory from before a plan. Most of it is made while Consul still runs.
public record RaftBackup(LauncherFiles files, RaftCopier copier, String hash, InstantSource clock) {

    private static final Duration LONGEST_FIRST_COPY = Duration.ofMinutes(10);

    /// Together with the 20 s of the second check, this keeps Consul's stop below the 63 s after which new servers may
    /// bootstrap a second cluster.
    private static final Duration LONGEST_LAST_COPY = Duration.ofSeconds(30);

    /// Checks the space and copies everything. Then it rehearses the last copy, so that Consul isn't stopped if that
    /// would take too long.
    ///
    /// @param meanwhile is called repeatedly
    public void prepare(Runnable meanwhile) throws IOException {
        if (isFinished()) {
            return;
        }
        discardUnfinished();
        copier.update(unfinished(), Pass.EARLY, timeout(LONGEST_FIRST_COPY, meanwhile));
        try {
            copier.update(unfinished(), Pass.EARLY, timeout(LONGEST_LAST_COPY, meanwhile));
        } catch (IOException e) {
            throw new IOException(
                    "what Consul still writes to can't be copied in " + LONGEST_LAST_COPY.toSeconds() + " s: "
                            + e.getMessage(),
                    e);
        }
    }

    /// With Consul stopped: copies what has changed, and gives the copy its final name.
    public void finish() throws IOException {
        if (!isFinished()) {
            copier.update(unfinished(), Pass.LAST, timeout(LONGEST_LAST_COPY, () -> {}));
            files.files().rename(unfinished(), LauncherFiles.backup(hash));
        }
    }

    public void discardUnfinished() throws IOException {
        files.discardBackup(hash);
    }

    private boolean isFinished() throws IOException {
        return files.files().exists(LauncherFiles.backup(hash));
    }

    private String unfinished() {
        return LauncherFiles.unfinishedBackup(hash);
    }

    private BooleanSupplier timeout(Duration limit, Runnable meanwhile) {
        Instant end = clock.instant().plus(limit);
        return () -> {
            meanwhile.run();
            return clock.instant().isAfter(end);
        };
    }
}
