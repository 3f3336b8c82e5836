package consul.launcher.operator.recovery;

import consul.launcher.config.Log;
import consul.launcher.operator.recovery.DataFiles.DamagedFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// What recovery keeps and changes in Consul's data directory. Consul ignores the directory `launcher`, and other names
/// than its own in `raft`.
public final class RecoveryFiles {

    /// Limit of the last copy, with Consul stopped. With the 20 s of the second check it stays below 63 s, after which
    /// servers without raft state may form a cluster of their own.
    private static final Duration MAX_COPY_TIME = Duration.ofSeconds(30);

    /// The first copy, while Consul runs.
    private static final Duration MAX_PREPARATION_TIME = Duration.ofMinutes(10);

    static final String OWNER = "launcher/owner";

    static final String LEDGER = "launcher/ledger";

    /// Until when the own log was complete, while all is well; later than the ledger says.
    private static final String COMPLETE = "launcher/complete";

    /// Kept from before Consul starts with a plan until that is verified.
    private static final String JOURNAL = "launcher/journal";

    /// The content of peers.json that was planned, to know it again.
    private static final String PLANNED = "launcher/peers.json";

    /// What was decided last, as [OperatorOrders] reads it.
    static final String REPORT = "launcher/report";

    /// The hash of the plan that a person wants applied.
    static final String ORDER = "launcher/order";

    /// Every plan that was applied, and how it ended.
    static final String AUDIT = "launcher/audit.log";

    private static final String NODE_ID = "node-id";

    private static final String PEERS = "raft/peers.json";

    /// The file before it has its name: beside its place, since `raft` may be on another volume.
    private static final String UNNAMED_PEERS = "raft/peers.json.launcher";

    /// An earlier release also wrote the steps COPY and WRITE, in which Consul wasn't started yet.
    private static final Pattern JOURNAL_LINE = Pattern.compile("consul-launcher recovery (\\w+) (COPY|WRITE|START)\n");

    private static final Pattern PEER_ID = Pattern.compile("\"id\": \"([^\"]+)\"");

    /// The origin of `raft/peers.json`.
    enum PeersFile {
        ABSENT,
        /// Its content is what the launcher planned.
        OURS,
        /// Any other: never touched.
        STRAY
    }

    /// What the data directory says about itself.
    record DataState(String path, Optional<String> owner, PeersFile peersFile) {}

    /// The step that the application of a plan has reached.
    record Journal(String hash, String step) {}

    private final DataFiles files;

    public RecoveryFiles(Path data) {
        this(new DataFiles(data));
    }

    RecoveryFiles(DataFiles files) {
        this.files = files;
    }

    public Path data() {
        return files.data;
    }

    private Path path(String name) {
        return files.data.resolve(name);
    }

    // ---- what is known

    public Optional<String> read(String name) throws IOException {
        return files.read(name).map(String::strip).filter(text -> !text.isEmpty());
    }

    public void write(String name, String text) throws IOException {
        files.write(name, text, true);
    }

    public void delete(String name) throws IOException {
        files.delete(name);
    }

    /// The ledger as it was written last.
    ///
    /// @throws DamagedFileException if it can't be read as one
    RecoveryLedger ledger() throws IOException {
        Optional<String> text = files.read(LEDGER);
        return text.isEmpty() ? RecoveryLedger.EMPTY : RecoveryLedger.read(text.get());
    }

    /// The ledger as far as it can be believed now. One that can't be read is set aside, and all is proven again.
    RecoveryLedger loadLedger(Instant now, Log log) throws IOException {
        RecoveryLedger ledger = RecoveryLedger.EMPTY;
        try {
            ledger = ledger().asOf(now);
        } catch (DamagedFileException e) {
            files.rename(LEDGER, LEDGER + ".unreadable");
            log.warn("the proofs of death in " + path(LEDGER) + " can't be read (" + e.getMessage()
                    + "): they are set aside as " + path(LEDGER + ".unreadable") + " and gathered anew");
        }
        Optional<Instant> complete = completeAt().filter(at -> !at.isAfter(now));
        if (complete.isPresent()) {
            return ledger.complete(complete.get());
        }
        // One of a clock that was ahead must not come true some day.
        files.delete(COMPLETE);
        return ledger;
    }

    /// As [#writeComplete] kept it; empty if there is none, or a damaged one.
    Optional<Instant> completeAt() throws IOException {
        try {
            return Optional.of(Instant.parse(intact(COMPLETE).strip()));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /// Doesn't wait for the disk: after a power failure a loss looks larger than it is.
    void writeComplete(Instant at) throws IOException {
        files.write(COMPLETE, at + "\n", false);
    }

    private String intact(String name) throws IOException {
        try {
            return files.read(name).orElse("");
        } catch (DamagedFileException e) {
            return "";
        }
    }

    /// When this raft id was made up: Consul writes the file once. Empty if the id isn't from there, as with
    /// `-node-id`.
    Optional<Instant> idMadeAt(String raftId) throws IOException {
        return intact(NODE_ID).strip().equalsIgnoreCase(raftId)
                ? Optional.of(files.writtenAt(NODE_ID))
                : Optional.empty();
    }

    DataState state() throws IOException {
        return new DataState(files.data.toString(), read(OWNER), peersFile());
    }

    /// The launcher's peers.json has exactly the content that was planned; that is enough, since a power failure
    /// may have damaged the journal.
    PeersFile peersFile() throws IOException {
        if (!files.exists(PEERS)) {
            return PeersFile.ABSENT;
        }
        String planned = intact(PLANNED);
        return !planned.isEmpty() && planned.equals(intact(PEERS)) ? PeersFile.OURS : PeersFile.STRAY;
    }

    /// One that is too long gets another name, and a new one is begun.
    public void appendAudit(String text) throws IOException {
        String before = "";
        try {
            before = files.read(AUDIT).orElse("");
        } catch (DamagedFileException e) {
            files.rename(AUDIT, AUDIT + ".old");
        }
        write(AUDIT, before + text);
    }

    // ---- applying a plan

    static String backup(String hash) {
        return "raft-before-" + hash;
    }

    private static String unfinishedBackup(String hash) {
        return backup(hash) + ".part";
    }

    /// What can be done while Consul still runs: makes sure of the space, and copies the raft directory. What
    /// Consul wrote to meanwhile is copied a second time, as it will be once Consul is stopped. If that takes too
    /// long, Consul isn't to be stopped at all.
    void prepareBackup(String hash, InstantSource clock) throws IOException {
        if (files.exists(backup(hash))) {
            return;
        }
        discardBackup(hash);
        files.copyRaft(unfinishedBackup(hash), false, within(MAX_PREPARATION_TIME, clock));
        try {
            files.copyRaft(unfinishedBackup(hash), false, within(MAX_COPY_TIME, clock));
        } catch (IOException e) {
            throw new IOException(
                    "what Consul still writes to can't be copied in " + MAX_COPY_TIME.toSeconds() + " s: "
                            + e.getMessage(),
                    e);
        }
    }

    void discardBackup(String hash) throws IOException {
        files.delete(unfinishedBackup(hash));
    }

    private static BooleanSupplier within(Duration limit, InstantSource clock) {
        Instant end = clock.instant().plus(limit);
        return () -> clock.instant().isAfter(end);
    }

    /// Writes a plan for a stopped Consul. A kill at any point leaves the old state, or one that [#settleInterrupted]
    /// goes on from (I9). If it fails, [#takeBack] clears away what was written.
    ///
    /// @throws IOException also if there is a peers.json already, whenever it appeared: it is the operator's (I8)
    void apply(String hash, String peersJson, InstantSource clock) throws IOException {
        if (peersFile() != PeersFile.ABSENT) {
            throw new IOException("there is a " + path(PEERS) + " already");
        }
        if (!files.exists(backup(hash))) {
            files.copyRaft(unfinishedBackup(hash), true, within(MAX_COPY_TIME, clock));
            files.rename(unfinishedBackup(hash), backup(hash));
        }
        write(PLANNED, peersJson);
        write(UNNAMED_PEERS, peersJson);
        files.link(UNNAMED_PEERS, PEERS);
        files.delete(UNNAMED_PEERS);
        write(JOURNAL, "consul-launcher recovery " + hash + " START\n");
    }

    /// The hash of the plan that Consul was about to start with, or has started with, and that isn't verified yet.
    Optional<String> applied() throws IOException {
        return journal().filter(journal -> journal.step().equals("START")).map(Journal::hash);
    }

    /// Empty if there is none, or a damaged one.
    Optional<Journal> journal() throws IOException {
        Matcher line = JOURNAL_LINE.matcher(intact(JOURNAL));
        return line.matches() ? Optional.of(new Journal(line.group(1), line.group(2))) : Optional.empty();
    }

    Set<String> plannedIds() throws IOException {
        return PEER_ID.matcher(intact(PLANNED)).results().map(it -> it.group(1)).collect(Collectors.toSet());
    }

    /// Leaves the old state, whatever was written. The journal goes first: otherwise a kill in between would look
    /// as if Consul had taken the file in.
    void takeBack() throws IOException {
        PeersFile peers = peersFile();
        try {
            files.delete(JOURNAL);
        } finally {
            if (peers == PeersFile.OURS) {
                files.delete(PEERS);
            }
        }
        files.delete(UNNAMED_PEERS);
        files.delete(PLANNED);
    }

    void forgetPlan() throws IOException {
        files.delete(JOURNAL);
        files.delete(PLANNED);
    }

    /// Why an operator must decide before Consul starts; empty if [#settleInterrupted] can.
    public Optional<String> undecidable() throws IOException {
        return peersFile() == PeersFile.STRAY && journal().isEmpty() && files.exists(JOURNAL)
                ? Optional.of(path(JOURNAL) + " is damaged, so it isn't known who wrote " + path(PEERS)
                        + ": delete the journal if you wrote that file, or the file if you didn't")
                : Optional.empty();
    }

    /// Settles, before Consul starts, a plan whose application a kill cut off. A peers.json of ours that Consul
    /// didn't take in yet is taken back: time has passed, and what was proven about the living may no longer be so.
    ///
    /// @throws IOException if that can't be done; then Consul must not start, since it would take in a plan that
    ///     may no longer hold
    public void settleInterrupted(Log log) throws IOException {
        Optional<String> undecidable = undecidable();
        if (undecidable.isPresent()) {
            throw new IOException(undecidable.get());
        }
        PeersFile peers = peersFile();
        boolean applied = applied().isPresent();
        Optional<Journal> journal = journal();
        boolean damaged = journal.isEmpty() && files.exists(JOURNAL);
        if (peers == PeersFile.ABSENT && applied) {
            log.warn("a quorum recovery was cut off after Consul took it in: it is verified once Consul runs");
            return;
        }
        if (peers == PeersFile.OURS) {
            applied().ifPresent(new FatalPlans(this, log)::noteCutOff);
            log.warn("a quorum recovery was cut off before Consul took it in: " + path(PEERS)
                    + " is taken back, Consul starts as before");
        } else if (damaged) {
            log.warn("a quorum recovery was cut off, and " + path(JOURNAL) + " is damaged: there is no " + path(PEERS)
                    + " that Consul could take in, Consul starts as it is");
        } else {
            log.warn("a quorum recovery was cut off before it changed anything: Consul starts as before");
        }
        takeBack();
        if (journal.isPresent()) {
            discardBackup(journal.get().hash());
        }
    }
}
