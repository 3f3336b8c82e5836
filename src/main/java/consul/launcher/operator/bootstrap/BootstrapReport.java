package consul.launcher.operator.bootstrap;

import consul.launcher.agent.data.LauncherFiles;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// The log line that says what a server's bootstrap waits for: the file `launcher/bootstrap`, which `doctor` reads.
/// The operator writes or deletes it at each decision.
public record BootstrapReport(LauncherFiles files) {

    private static final String FILE = "launcher/bootstrap";

    /// Longer than the pause between two decisions and the slowest gathering of their facts. An older file was left by
    /// an operator that no longer decides.
    private static final Duration LIFETIME = Duration.ofSeconds(90);

    /// Empty if the bootstrap waits for nothing, or if that isn't known.
    public Optional<String> read(Instant now) {
        try {
            boolean isCurrent = files.files().writtenAt(FILE).plus(LIFETIME).isAfter(now);
            return isCurrent ? files.read(FILE) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    void write(String line) {
        try {
            files.write(FILE, line + "\n");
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
