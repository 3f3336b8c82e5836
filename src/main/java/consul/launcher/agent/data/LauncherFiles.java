package consul.launcher.agent.data;

import consul.launcher.agent.data.DataFiles.DamagedFileException;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/// The files that quorum recovery keeps and changes in Consul's data directory. Consul ignores the directory
/// `launcher`, and files in `raft` whose names it doesn't know.
public final class LauncherFiles {

    public static final String OWNER = "launcher/owner";

    public static final String LEDGER = "launcher/ledger";

    /// A second copy of the ledger's time at which the raft log was complete. Only this copy counts, since the ledger
    /// may be of format 3 or earlier, in which that time may be wrong.
    public static final String LEDGER_COMPLETE = LEDGER + ".complete";

    /// The file that formats 2 and 3 have instead of the [CaughtUpMark].
    private static final String EARLIER_CONTACT = "launcher/complete";

    /// The latest recovery decision, for `recovery status` and `recovery plan`.
    public static final String REPORT = "launcher/report";

    /// The hash of the recovery plan that the user has asked to apply.
    public static final String ORDER = "launcher/order";

    /// Every recovery plan that was applied, and its result.
    public static final String AUDIT = "launcher/audit.log";

    /// The outcome of this leader's last round of snapshots.
    public static final String SNAPSHOT_REPORT = "launcher/snapshots";

    /// The directory with the snapshot from the beginning of the last outage.
    public static final String BEFORE_OUTAGE = "before-outage";

    /// The suffix of that directory, and of a copy of `raft`, while it is written.
    public static final String UNFINISHED = ".part";

    private static final Pattern UNFINISHED_COPY =
            Pattern.compile("(" + BEFORE_OUTAGE + "|" + backup("[0-9a-f]+") + ")" + Pattern.quote(UNFINISHED));

    /// The data directory's path, its recorded owner, and the state of its `peers.json`.
    public record DataState(String path, Optional<String> owner, PeersFile peersFile) {}

    private final DataFiles files;

    public LauncherFiles(Path data) {
        this(new DataFiles(data));
    }

    public LauncherFiles(DataFiles files) {
        this.files = files;
    }

    public DataFiles files() {
        return files;
    }

    public Path data() {
        return files.data();
    }

    public Path path(String name) {
        return files.data().resolve(name);
    }

    public RecoveryJournal journal() {
        return new RecoveryJournal(this);
    }

    public Optional<String> read(String name) throws IOException {
        return files.read(name).map(String::strip).filter(text -> !text.isEmpty());
    }

    public void write(String name, String text) throws IOException {
        files.write(name, text);
    }

    public void delete(String name) throws IOException {
        files.delete(name);
    }

    /// The last recorded contact with a leader, for display only; empty if there is none.
    public Optional<Instant> lastContact() throws IOException {
        Optional<CaughtUpMark> mark = CaughtUpMark.read(this);
        if (mark.isPresent()) {
            return mark.map(CaughtUpMark::at);
        }
        return time(EARLIER_CONTACT);
    }

    /// The time that a file holds; empty if it is missing or damaged.
    public Optional<Instant> time(String name) throws IOException {
        try {
            return Optional.of(Instant.parse(readOrEmpty(name).strip()));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /// An empty string if the file is missing or damaged.
    String readOrEmpty(String name) throws IOException {
        try {
            return files.read(name).orElse("");
        } catch (DamagedFileException e) {
            return "";
        }
    }

    /// Marks the data as this instance's, unless it belongs to an instance already.
    public void adopt(String instanceId) throws IOException {
        if (read(OWNER).isEmpty()) {
            write(OWNER, instanceId + "\n");
        }
    }

    public DataState state() throws IOException {
        return new DataState(files.data().toString(), read(OWNER), journal().peersFile());
    }

    /// A log that has grown too large is renamed to `audit.log.old`.
    public void appendAudit(String text) throws IOException {
        String before = "";
        try {
            before = files.read(AUDIT).orElse("");
        } catch (DamagedFileException e) {
            files.rename(AUDIT, AUDIT + ".old");
        }
        write(AUDIT, before + text);
    }

    public static String backup(String hash) {
        return "raft-before-" + hash;
    }

    public static String unfinishedBackup(String hash) {
        return backup(hash) + UNFINISHED;
    }

    public void discardBackup(String hash) throws IOException {
        files.delete(unfinishedBackup(hash));
    }

    /// Deletes the copies that an operator was writing when it was killed. No operator may be running.
    public void discardUnfinishedCopies() throws IOException {
        for (Path entry : ConsulFiles.entries(files.data())) {
            String name = entry.getFileName().toString();
            if (UNFINISHED_COPY.matcher(name).matches()) {
                files.delete(name);
            }
        }
    }
}
