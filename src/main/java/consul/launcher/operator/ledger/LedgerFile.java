package consul.launcher.operator.ledger;

import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.DataFiles.DamagedFileException;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.log.Log;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/// The current [RecoveryLedger], written to the data directory at each change.
public final class LedgerFile {

    private static final String SET_ASIDE = LauncherFiles.LEDGER + ".unreadable";

    private final LauncherFiles files;
    private final Log log;

    private RecoveryLedger ledger = RecoveryLedger.EMPTY;
    private boolean saved = true;

    public LedgerFile(LauncherFiles files, Log log) {
        this.files = files;
        this.log = log.withoutRepetitions();
    }

    /// @throws DamagedFileException if the file is no ledger
    public static RecoveryLedger read(LauncherFiles files) throws IOException {
        Optional<String> text = files.files().read(LauncherFiles.LEDGER);
        return text.isEmpty() ? RecoveryLedger.EMPTY : LedgerFormat.read(text.get());
    }

    /// Reads the file. A damaged one is set aside, and everything is proven again.
    public void load(Instant now) throws IOException {
        try {
            ledger = read(files);
            set(ledger.withCompleteAt(files.time(LauncherFiles.LEDGER_COMPLETE)).asOf(now));
        } catch (DamagedFileException e) {
            files.files().rename(LauncherFiles.LEDGER, SET_ASIDE);
            log.warn("the proofs of death in " + files.path(LauncherFiles.LEDGER) + " can't be read (" + e.getMessage()
                    + "): they are set aside as " + files.path(SET_ASIDE) + " and gathered anew");
        }
    }

    public RecoveryLedger get() {
        return ledger;
    }

    /// If the file can't be written, that is tried again at each call.
    public void set(RecoveryLedger changed) {
        if (saved && changed.equals(ledger)) {
            return;
        }
        ledger = changed;
        try {
            String text = changed.text();
            if (text.length() > DataFiles.LARGEST) {
                throw new IOException("the ledger would have more than " + DataFiles.LARGEST + " bytes");
            }
            files.write(LauncherFiles.LEDGER, text);
            saveCompleteAt();
            saved = true;
        } catch (IOException e) {
            saved = false;
            log.warn("the proofs of death can't be kept: " + e.getMessage());
        }
    }

    private void saveCompleteAt() throws IOException {
        Optional<Instant> time = ledger.completeAt();
        if (time.isEmpty()) {
            files.delete(LauncherFiles.LEDGER_COMPLETE);
        } else if (!time.equals(files.time(LauncherFiles.LEDGER_COMPLETE))) {
            files.write(LauncherFiles.LEDGER_COMPLETE, time.get() + "\n");
        }
    }

    /// False while the end of this process would lose something.
    public boolean isSaved() {
        return saved;
    }
}
