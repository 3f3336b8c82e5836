package consul.launcher.agent.data;

import consul.launcher.common.log.Log;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// How far a new server has got in the restore of a lost cluster. The operator writes it. The launcher takes the
/// [RestoredSnapshot] out again if Consul dies of it, or if that restore is no longer wanted.
public record RestoreJournal(LauncherFiles files) {

    /// Two lines: the store's URL, and this server's note in that store. Exists until the server has a cluster.
    private static final String FILE = "launcher/restore";

    /// Exists while Consul loads the snapshot for the first time. It is empty until that was interrupted once.
    private static final String TRIAL = "launcher/restore-trial";

    /// Why the launcher has taken the snapshot out.
    private static final String INCIDENT = "launcher/restore-incident";

    /// A higher exit code stands for a signal.
    private static final int HIGHEST_OWN_EXIT_CODE = 127;

    public boolean exists() throws IOException {
        return note().isPresent();
    }

    public Optional<String> note() throws IOException {
        return lines().stream().skip(1).findFirst();
    }

    public void write(String store, String note) throws IOException {
        files.write(FILE, store + "\n" + note + "\n");
    }

    public void delete() throws IOException {
        endTrial();
        files.delete(FILE);
    }

    public void beginTrial() throws IOException {
        files.write(TRIAL, "");
    }

    public void endTrial() throws IOException {
        files.delete(TRIAL);
        files.delete(INCIDENT);
    }

    /// What happened, if Consul has died of the snapshot since the trial began.
    public Optional<String> incident() throws IOException {
        return files.read(INCIDENT);
    }

    /// Takes the snapshot out if Consul has given up loading it. Returns whether Consul should be started again.
    public boolean rollBackAfterExit(int exitCode, Log log) {
        try {
            boolean hasGivenUp = exitCode > 0 && exitCode <= HIGHEST_OWN_EXIT_CODE;
            return hasGivenUp && isOnTrial() && giveUp("Consul ended with exit code " + exitCode, log);
        } catch (IOException e) {
            log.error("Consul has ended, and the restored snapshot can't be taken out: " + e.getMessage());
            return false;
        }
    }

    /// Call before Consul starts.
    ///
    /// @param store the URL from which this start may restore; empty if it restores nothing
    public void cleanUpInterruptedRestore(Optional<String> store, Log log) throws IOException {
        if (!exists()) {
            return;
        }
        if (!store.equals(lines().stream().findFirst())) {
            abandon(log);
        } else if (isOnTrial()) {
            recordInterruption(log);
        }
    }

    /// The first time, any kill may be the cause. The second time, the snapshot counts as the cause: it may need more
    /// memory than the container has.
    private void recordInterruption(Log log) throws IOException {
        if (files.read(TRIAL).isEmpty()) {
            files.write(TRIAL, "interrupted\n");
        } else {
            var _ = giveUp("the container ended twice, as it does with too little memory,", log);
        }
    }

    private boolean giveUp(String what, Log log) throws IOException {
        if (snapshot().hasOtherData()) {
            return false;
        }
        String incident = what + " while the snapshot was loaded";
        files.write(INCIDENT, incident + "\n");
        snapshot().takeOut();
        log.error(incident + ": it is taken out again, and Consul starts without it");
        return true;
    }

    /// A server that has got entries from the restored cluster's leader stays a part of that cluster.
    private void abandon(Log log) throws IOException {
        if (snapshot().state() == RestoredSnapshot.State.HELD_BACK) {
            if (snapshot().hasOtherData()) {
                snapshot().promote();
            } else {
                snapshot().takeOut();
                log.warn(
                        "the restore that this server had begun is given up, since the snapshot settings have changed");
            }
        }
        snapshot().discardStaged();
        delete();
    }

    private boolean isOnTrial() throws IOException {
        return files.files().exists(TRIAL) && snapshot().state() == RestoredSnapshot.State.HELD_BACK;
    }

    private RestoredSnapshot snapshot() {
        return files.files().restoredSnapshot();
    }

    private List<String> lines() throws IOException {
        return files.readOrEmpty(FILE).lines().toList();
    }
}
