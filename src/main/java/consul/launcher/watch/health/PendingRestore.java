package consul.launcher.watch.health;

import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.ReportLine;
import java.time.Instant;
import java.util.Optional;

/// The restore for which a new server waits before its first election, as the [BootstrapReport] has it. The report may
/// outlast the election for a moment, so it counts only while the server names no leader.
///
/// @param isBlocked whether the restore needs a person, or something that this server can't provide
/// @param line the cause, and for a blocked restore the next step
public record PendingRestore(boolean isBlocked, ReportLine line) {

    /// The step for a restore that is under way.
    public static final String WAIT = "keep the servers running, and ask again in a minute";

    /// @param now by the system's clock, since it is compared with the time of a file
    public static Optional<PendingRestore> read(LauncherFiles files, Instant now) {
        return new BootstrapReport(files)
                .read(now)
                .filter(BootstrapReport.Wait::isForRestore)
                .map(wait -> new PendingRestore(wait.cause() == BootstrapReport.Cause.BLOCKED_RESTORE, wait.line()));
    }

    /// Such a restore restarts Consul, whose API is closed until it has loaded the snapshot.
    public boolean isUnderWay() {
        return !isBlocked;
    }
}
