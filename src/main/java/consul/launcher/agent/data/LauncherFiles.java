package consul.launcher.agent.data;

import consul.launcher.agent.data.DataFiles.DamagedFileException;
import consul.launcher.common.log.Log;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The files that quorum recovery keeps and changes in Consul's data directory. Consul ignores the directory
/// `launcher`, and files in `raft` whose names it doesn't know.
public final class LauncherFiles {

    public static final String OWNER = "launcher/owner";

    public static final String LEDGER = "launcher/ledger";

    /// A second copy of the ledger's time at which the raft log was complete. Only this copy counts, since the ledger
    /// may come from a release up to 0.2.0, in which that time may be wrong.
    public static final String LEDGER_COMPLETE = LEDGER + ".complete";

    /// The file that releases up to 0.2.0 wrote instead of the [CaughtUpMark].
    private static final String EARLIER_CONTACT = "launcher/complete";

    /// Written before Consul starts with a recovery plan, and kept until the result is verified.
    private static final String JOURNAL = "launcher/journal";

    /// A copy of the planned `peers.json`, to distinguish it from one that an administrator wrote.
    private static final String PLANNED = "launcher/peers.json";

    /// The latest recovery decision, for `recovery status` and `recovery plan`.
    public static final String REPORT = "launcher/report";

    /// The hash of the recovery plan that the user has asked to apply.
    public static final String ORDER = "launcher/order";

    /// Every recovery plan that was applied, and its result.
    public static final String AUDIT = "launcher/audit.log";

    /// The directory with the snapshot from the beginning of the last outage.
    public static final String BEFORE_OUTAGE = "before-outage";

    /// The suffix of that directory, and of a copy of `raft`, while it is written.
    public static final String UNFINISHED = ".part";

    private static final Pattern UNFINISHED_COPY =
            Pattern.compile("(" + BEFORE_OUTAGE + "|" + backup("[0-9a-f]+") + ")" + Pattern.quote(UNFINISHED));

    private static final String PEERS = "raft/peers.json";

    /// Where `peers.json` is written first. It is in `raft`, which may be on another volume.
    private static final String STAGED_PEERS = "raft/peers.json.launcher";

    /// An earlier release also wrote the steps COPY and WRITE, in which Consul wasn't started yet.
    private static final Pattern JOURNAL_LINE = Pattern.compile("consul-launcher recovery (\\w+) (COPY|WRITE|START)\n");

    /// The origin of `raft/peers.json`.
    public enum PeersFile {
        ABSENT,
        /// Its content is what the launcher planned.
        OURS,
        /// Somebody else wrote it. The launcher never changes it.
        STRAY
    }

    /// The data directory's path, its recorded owner, and the state of its `peers.json`.
    public record DataState(String path, Optional<String> owner, PeersFile peersFile) {}

    /// The step that has been reached in applying a recovery plan.
    public record Journal(String hash, String step) {}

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

    // ---- Reading and writing the files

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
    private String readOrEmpty(String name) throws IOException {
        try {
            return files.read(name).orElse("");
        } catch (DamagedFileException e) {
            return "";
        }
    }

    /// Marks the data as this instance's, unless it belongs to an instance already.
    ///
    /// @param instanceId empty for no instance, which marks nothing
    public void adopt(String instanceId) throws IOException {
        if (!instanceId.isEmpty() && read(OWNER).isEmpty()) {
            write(OWNER, instanceId + "\n");
        }
    }

    public DataState state() throws IOException {
        return new DataState(files.data().toString(), read(OWNER), peersFile());
    }

    /// Decides by the file's content alone, since a power failure may have damaged the journal.
    public PeersFile peersFile() throws IOException {
        if (!files.exists(PEERS)) {
            return PeersFile.ABSENT;
        }
        String planned = readOrEmpty(PLANNED);
        return !planned.isEmpty() && planned.equals(readOrEmpty(PEERS)) ? PeersFile.OURS : PeersFile.STRAY;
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

    // ---- Applying a recovery plan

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

    /// Writes `raft/peers.json` for a stopped Consul. After a kill at any point, [#rollBack] restores the old state.
    ///
    /// @throws IOException also if somebody else has written that file, which is never replaced
    public void writePlan(String hash, String peersJson) throws IOException {
        write(PLANNED, peersJson);
        write(STAGED_PEERS, peersJson);
        files.link(STAGED_PEERS, PEERS);
        files.delete(STAGED_PEERS);
        write(JOURNAL, "consul-launcher recovery " + hash + " START\n");
    }

    /// The hash of the recovery plan that Consul was about to start with, or has started with, and that isn't verified
    /// yet.
    public Optional<String> applied() throws IOException {
        return journal().filter(journal -> journal.step().equals("START")).map(Journal::hash);
    }

    /// Empty if the journal is missing or damaged.
    public Optional<Journal> journal() throws IOException {
        Matcher line = JOURNAL_LINE.matcher(readOrEmpty(JOURNAL));
        return line.matches() ? Optional.of(new Journal(line.group(1), line.group(2))) : Optional.empty();
    }

    public Set<String> plannedIds() throws IOException {
        return PeersJson.ids(readOrEmpty(PLANNED));
    }

    /// Restores the old state, however much of the recovery plan was written. The journal is deleted first: otherwise a
    /// kill between the two deletions would look as if Consul had read `peers.json`.
    public void rollBack() throws IOException {
        PeersFile peers = peersFile();
        try {
            files.delete(JOURNAL);
        } finally {
            if (peers == PeersFile.OURS) {
                files.delete(PEERS);
            }
        }
        files.delete(STAGED_PEERS);
        files.delete(PLANNED);
    }

    public void forgetPlan() throws IOException {
        files.delete(JOURNAL);
        files.delete(PLANNED);
    }

    /// Why an administrator must decide before Consul starts; empty if [#cleanUpInterruptedRecovery] can decide.
    public Optional<String> undecidable() throws IOException {
        if (peersFile() != PeersFile.STRAY || !isJournalDamaged()) {
            return Optional.empty();
        }
        return Optional.of(path(JOURNAL) + " is damaged, so it isn't known who wrote " + path(PEERS)
                + ": delete the journal if you wrote that file, or delete that file if you didn't");
    }

    private boolean isJournalDamaged() throws IOException {
        return journal().isEmpty() && files.exists(JOURNAL);
    }

    /// Cleans up after a recovery that was interrupted by a kill, before Consul starts. If Consul hasn't read
    /// `peers.json`, the recovery plan is rolled back, since its facts may be out of date.
    ///
    /// @throws IOException if that fails. Consul must not start then, since it would apply a recovery plan that may
    ///     no longer be valid
    public void cleanUpInterruptedRecovery(Log log) throws IOException {
        Optional<String> undecidable = undecidable();
        if (undecidable.isPresent()) {
            throw new IOException(undecidable.get());
        }
        PeersFile peers = peersFile();
        Optional<Journal> journal = journal();
        if (peers == PeersFile.ABSENT && applied().isPresent()) {
            log.warn("a quorum recovery was interrupted after Consul had read peers.json: the result is verified once"
                    + " Consul runs");
            return;
        }
        if (peers == PeersFile.OURS) {
            applied().ifPresent(new FatalRecoveryPlans(this, log)::recordInterruption);
            log.warn("a quorum recovery was interrupted before Consul had read peers.json: " + path(PEERS)
                    + " is removed, and Consul starts as before");
        } else if (isJournalDamaged()) {
            log.warn("a quorum recovery was interrupted, and " + path(JOURNAL) + " is damaged: there is no "
                    + path(PEERS) + " for Consul to read, so Consul starts with its current data");
        } else {
            log.warn("a quorum recovery was interrupted before it changed anything: Consul starts as before");
        }
        rollBack();
        if (journal.isPresent()) {
            discardBackup(journal.get().hash());
        }
    }
}
