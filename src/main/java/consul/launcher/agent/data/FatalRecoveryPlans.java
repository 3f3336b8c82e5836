package consul.launcher.agent.data;

import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.common.log.Log;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The recovery plans that made Consul crash, which aren't applied again. Each has a file `launcher/fatal-HASH` that
/// describes what happened. The user can delete that file to allow another attempt. Safe for several threads.
public final class FatalRecoveryPlans {

    /// The file with the hash of the last recovery plan that was interrupted because the launcher itself ended while
    /// Consul was starting with that plan.
    private static final String INTERRUPTED = "launcher/cut-off";

    private final LauncherFiles files;
    private final Log log;

    /// The incidents that couldn't be written to a file, by hash. A full disk also makes Consul exit.
    private final Map<String, String> unwritten = new ConcurrentHashMap<>();

    public FatalRecoveryPlans(LauncherFiles files, Log log) {
        this.files = files;
        this.log = log;
    }

    private static String file(String hash) {
        return "launcher/fatal-" + hash;
    }

    /// What happened when this recovery plan made Consul crash; empty if it didn't.
    public Optional<String> incident(String hash) throws IOException {
        Optional<String> recorded = recordedIncident(files, hash);
        return recorded.isPresent() ? recorded : Optional.ofNullable(unwritten.get(hash));
    }

    /// As [#incident], but only what is recorded in the data directory.
    public static Optional<String> recordedIncident(LauncherFiles files, String hash) throws IOException {
        return files.read(file(hash));
    }

    /// The file that the user deletes to allow another attempt.
    public Path marker(String hash) {
        return files.path(file(hash));
    }

    /// Rolls a recovery plan back if Consul has exited before it had read `peers.json`.
    ///
    /// @return whether the plan was rolled back, so that Consul may start again with its old state
    public boolean rollBackAfterExit(String hash, int exitCode) {
        try {
            if (files.journal().peersFile() != PeersFile.OURS) {
                return false;
            }
            String what = "Consul ended with exit code " + exitCode + " while it applied recovery plan " + hash;
            remember(hash, what);
            files.journal().rollBack();
            log.error(what + ": the plan is rolled back, and Consul starts without it");
            return true;
        } catch (IOException e) {
            log.error("Consul has ended, and recovery plan " + hash + " can't be rolled back: " + e.getMessage());
            return false;
        }
    }

    /// Records that Consul and the launcher ended together while a recovery plan was being applied. The first time, any
    /// kill may be the cause. The second time, the plan counts as the cause: it may need more memory than the
    /// container has.
    void recordInterruption(String hash) {
        try {
            if (files.read(INTERRUPTED).equals(Optional.of(hash))) {
                remember(hash, "the container ended twice while Consul applied recovery plan " + hash);
            } else {
                files.write(INTERRUPTED, hash + "\n");
            }
        } catch (IOException e) {
            log.warn("can't record that recovery plan " + hash + " was interrupted: " + e.getMessage());
        }
    }

    private void remember(String hash, String what) {
        try {
            files.write(file(hash), what + "\n");
        } catch (IOException e) {
            unwritten.put(hash, what);
            log.warn("can't record that recovery plan " + hash + " made Consul crash, so it may be applied again after"
                    + " a restart: " + e.getMessage());
        }
    }
}
