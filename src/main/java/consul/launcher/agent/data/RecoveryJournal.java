package consul.launcher.agent.data;

import consul.launcher.common.log.Log;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The journal of a quorum recovery. It writes a recovery plan to `raft/peers.json` in steps that can be rolled back
/// after a kill, and knows how far that got.
public final class RecoveryJournal {

    /// Written before Consul starts with a recovery plan, and kept until the result is verified.
    private static final String JOURNAL = "launcher/journal";

    /// A copy of the planned `peers.json`, to distinguish it from one that an administrator wrote.
    private static final String PLANNED = "launcher/peers.json";

    private static final String PEERS = "raft/peers.json";

    /// Where `peers.json` is written first. It is in `raft`, which may be on another volume.
    private static final String STAGED_PEERS = "raft/peers.json.launcher";

    /// Format 1 also has the steps COPY and WRITE, in which Consul wasn't started yet.
    private static final Pattern JOURNAL_LINE = Pattern.compile("consul-launcher recovery (\\w+) (COPY|WRITE|START)\n");

    /// The origin of `raft/peers.json`.
    public enum PeersFile {
        ABSENT,
        /// Its content is what the launcher planned.
        OURS,
        /// Somebody else wrote it. The launcher never changes it.
        STRAY
    }

    /// The step that has been reached in applying a recovery plan.
    public record Entry(String hash, String step) {}

    private final LauncherFiles files;

    RecoveryJournal(LauncherFiles files) {
        this.files = files;
    }

    /// Decides by the file's content alone, since a power failure may have damaged the journal.
    public PeersFile peersFile() throws IOException {
        if (!files.files().exists(PEERS)) {
            return PeersFile.ABSENT;
        }
        String planned = files.readOrEmpty(PLANNED);
        return !planned.isEmpty() && planned.equals(files.readOrEmpty(PEERS)) ? PeersFile.OURS : PeersFile.STRAY;
    }

    /// Writes `raft/peers.json` for a stopped Consul. After a kill at any point, [#rollBack] restores the old state.
    ///
    /// @throws IOException also if somebody else has written that file, which is never replaced
    public void writePlan(String hash, String peersJson) throws IOException {
        files.write(PLANNED, peersJson);
        files.write(STAGED_PEERS, peersJson);
        files.files().link(STAGED_PEERS, PEERS);
        files.delete(STAGED_PEERS);
        files.write(JOURNAL, "consul-launcher recovery " + hash + " START\n");
    }

    /// The hash of the recovery plan that Consul was about to start with, or has started with, and that isn't verified
    /// yet.
    public Optional<String> applied() throws IOException {
        return entry().filter(entry -> entry.step().equals("START")).map(Entry::hash);
    }

    /// Empty if the journal is missing or damaged.
    public Optional<Entry> entry() throws IOException {
        Matcher line = JOURNAL_LINE.matcher(files.readOrEmpty(JOURNAL));
        return line.matches() ? Optional.of(new Entry(line.group(1), line.group(2))) : Optional.empty();
    }

    public Set<String> plannedIds() throws IOException {
        return PeersJson.ids(files.readOrEmpty(PLANNED));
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
        return Optional.of(files.path(JOURNAL) + " is damaged, so it isn't known who wrote " + files.path(PEERS)
                + ": delete the journal if you wrote that file, or delete that file if you didn't");
    }

    private boolean isJournalDamaged() throws IOException {
        return entry().isEmpty() && files.files().exists(JOURNAL);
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
        Optional<Entry> entry = entry();
        if (peers == PeersFile.ABSENT && applied().isPresent()) {
            log.warn("a quorum recovery was interrupted after Consul had read peers.json: the result is verified once"
                    + " Consul runs");
            return;
        }
        if (peers == PeersFile.OURS) {
            applied().ifPresent(new FatalRecoveryPlans(files, log)::recordInterruption);
            log.warn("a quorum recovery was interrupted before Consul had read peers.json: " + files.path(PEERS)
                    + " is removed, and Consul starts as before");
        } else if (isJournalDamaged()) {
            log.warn("a quorum recovery was interrupted, and " + files.path(JOURNAL) + " is damaged: there is no "
                    + files.path(PEERS) + " for Consul to read, so Consul starts with its current data");
        } else {
            log.warn("a quorum recovery was interrupted before it changed anything: Consul starts as before");
        }
        rollBack();
        if (entry.isPresent()) {
            files.discardBackup(entry.get().hash());
        }
    }
}
