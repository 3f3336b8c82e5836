package consul.launcher.agent.data;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// What a new server's cluster waits for before its first election: the file `launcher/bootstrap`. The operator writes
/// or deletes it at each decision.
public record BootstrapReport(LauncherFiles files) {

    private static final String FILE = "launcher/bootstrap";

    /// Longer than the pause between two decisions and the slowest gathering of their facts. An older file was left by
    /// an operator that no longer decides.
    private static final Duration LIFETIME = Duration.ofSeconds(90);

    public enum Cause {
        /// An earlier cluster isn't ruled out yet, such as one that this server has failed to join.
        EARLIER_CLUSTER,
        /// A restore is under way, and needs nobody.
        RESTORE,
        /// The servers could elect a leader, but a restore is blocked or waits for a person. Replacing this server
        /// wouldn't help.
        BLOCKED_RESTORE
    }

    /// @param line as in the log
    public record Wait(Cause cause, ReportLine line) {

        public boolean isForRestore() {
            return cause != Cause.EARLIER_CLUSTER;
        }
    }

    /// Empty if the bootstrap waits for nothing, or if that isn't known.
    public Optional<Wait> read(Instant now) {
        try {
            boolean isCurrent = files.files().writtenAt(FILE).plus(LIFETIME).isAfter(now);
            return isCurrent ? files.read(FILE).map(BootstrapReport::parse) : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /// The cause follows the line. A file of format 9 has none.
    private static Wait parse(String text) {
        List<String> lines = text.lines().toList();
        Cause cause = lines.size() > 1 ? Cause.valueOf(lines.getLast()) : Cause.EARLIER_CLUSTER;
        return new Wait(cause, ReportLine.parse(lines.getFirst()));
    }

    public void write(Wait wait) {
        try {
            files.write(FILE, wait.line().text().replace('\n', ' ') + "\n" + wait.cause() + "\n");
        } catch (IOException e) {
            // The log has the line too, and the ledger warns of the directory.
        }
    }

    public void delete() {
        try {
            files.delete(FILE);
        } catch (IOException e) {
            // It expires.
        }
    }
}
