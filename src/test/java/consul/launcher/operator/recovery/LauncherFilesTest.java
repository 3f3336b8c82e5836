package consul.launcher.operator.recovery;

import static consul.launcher.testkit.Unchecked.io;
import static consul.launcher.testkit.Unchecked.list;
import static consul.launcher.testkit.Unchecked.tree;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.log.Log;
import consul.launcher.contract.NeedsRoot;
import consul.launcher.operator.ledger.LedgerFile;
import consul.launcher.operator.ledger.RecoveryLedger;
import consul.launcher.operator.raft.DiskRaftCopier;
import consul.launcher.operator.raft.OutageSnapshot;
import consul.launcher.operator.raft.RaftBackup;
import consul.launcher.operator.raft.RaftCopier;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Unchecked;
import consul.launcher.watch.duty.AgentStateTracker;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A person's file stays, and a kill at any point leaves the old state, or one from which the next
/// start goes on.
final class LauncherFilesTest {

    private static final String HASH = "0123456789ab";
    private static final String BACKUP = "raft-before-" + HASH;
    private static final String PEERS =
            "[\n  {\"id\": \"a\", \"address\": \"10.0.0.1:8300\", \"non_voter\": false}\n]\n";
    private static final InstantSource CLOCK = InstantSource.system();
    private static final int CONSUL = 100;

    /// What a kill -9 is to the code: nothing after it runs.
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    /// The files on the disk, with something that happens after every single change.
    static final class SteppedFiles extends DataFiles {

        private final Runnable changed;

        SteppedFiles(Path data, Runnable changed) {
            super(data);
            this.changed = changed;
        }

        @Override
        public void write(String name, String text) throws IOException {
            super.write(name, text);
            changed.run();
        }

        @Override
        public void rename(String from, String to) throws IOException {
            super.rename(from, to);
            changed.run();
        }

        @Override
        public void link(String from, String to) throws IOException {
            super.link(from, to);
            changed.run();
        }

        @Override
        public void delete(String name) throws IOException {
            super.delete(name);
            changed.run();
        }

        /// Copies the raft directory and writes the plan.
        void apply(String peers) throws IOException {
            DiskRaftCopier disk = new DiskRaftCopier(this);
            RaftCopier stepped = new RaftCopier() {
                @Override
                public ApiAnswer<?> keepSnapshot(Agents agents) {
                    return agents.takeSnapshot(OutageSnapshot.NOWHERE);
                }

                @Override
                public void requireRoomForConsul() {}

                @Override
                public void update(String copy, Pass pass, BooleanSupplier isLate) throws IOException {
                    disk.update(copy, pass, isLate);
                    changed.run();
                }
            };
            LauncherFiles files = new LauncherFiles(this);
            new RaftBackup(files, stepped, HASH, CLOCK).finish();
            files.journal().writePlan(HASH, peers);
        }
    }

    @TempDir
    private Path root;

    private Path data;
    private LauncherFiles files;
    private RaftCopier copier;
    private final RecordedLog said = new RecordedLog();
    private final Log log = said.log();

    @BeforeEach
    void fill() throws IOException {
        data = Files.createDirectory(root.resolve("data"));
        files = new LauncherFiles(data);
        copier = new DiskRaftCopier(files.files());
        write("raft/raft.db", "log");
        write("raft/peers.info", "info");
        write("raft/snapshots/2-6-1/state.bin", "state");
    }

    private Path write(String name, String text) throws IOException {
        Path file = data.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }

    private String read(String name) {
        return Unchecked.read(data.resolve(name));
    }

    private Map<String, String> contents(String directory) {
        Path top = data.resolve(directory);
        return tree(top).stream()
                .filter(Files::isRegularFile)
                .collect(Collectors.toMap(file -> top.relativize(file).toString(), Unchecked::read));
    }

    // ---- a plan's way onto the disk

    @Test
    void copiesTheRaftDirectoryAsideAndPutsThePeersInPlace() throws IOException {
        Map<String, String> before = contents("raft");

        apply(CLOCK);

        assertEquals(before, contents(BACKUP));
        assertEquals(PEERS, read("raft/peers.json"));
        assertEquals(PeersFile.OURS, files.journal().peersFile());
        assertEquals(Optional.of(HASH), files.journal().applied());
        assertEquals(Set.of("a"), files.journal().plannedIds());
        assertEquals(
                "rw-r--r--",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve("raft/peers.json"))));
    }

    @Test
    void leavesTheOldStateWhereverItIsKilledBeforeConsulStarts() throws IOException {
        Map<String, String> raft = contents("raft");
        int deaths = 0;
        for (int after = 1; diesAfter(after); after++) {
            deaths++;
            files.journal().cleanUpInterruptedRecovery(log);
            assertEquals(raft, contents("raft"), "after " + after);
            assertEquals("", read("launcher/journal") + read("launcher/peers.json"), "after " + after);
            // And the next attempt goes through.
            apply(CLOCK);
            assertEquals(PEERS, read("raft/peers.json"), "after " + after);
            assertEquals(raft, contents(BACKUP), "after " + after);
            files.journal().rollBack();
            new DataFiles(data).delete(BACKUP);
        }
        assertEquals(7, deaths, "changes on the disk");
    }

    /// Applies the plan and dies after so many changes; false if there are not so many.
    private boolean diesAfter(int changes) throws IOException {
        int[] left = {changes};
        Runnable changed = () -> {
            assertTrue(--left[0] >= 0, "something was changed after the kill");
            if (left[0] == 0) {
                throw new Killed();
            }
        };
        try {
            new SteppedFiles(data, changed).apply(PEERS);
            return false;
        } catch (Killed e) {
            return true;
        }
    }

    /// What a start finds: the journal, the content of raft/peers.json where `ours` is what was planned, and what
    /// remains.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            START   | ours  |       | is removed, and Consul starts as before
            none    | ours  |       | is removed, and Consul starts as before
            damaged | ours  |       | is removed, and Consul starts as before
            none    |       |       | was interrupted before it changed anything
            START   | stray | stray | was interrupted before it changed anything
            START   |       |       | the result is verified once Consul runs
            damaged |       |       | is damaged: there is no
            """)
    void settlesWhatAKillCutOff(String journal, String peers, String left, String saidOfIt) throws IOException {
        write("launcher/peers.json", "ours");
        if (peers != null) {
            write("raft/peers.json", peers);
        }
        if (!journal.equals("none")) {
            write(
                    "launcher/journal",
                    journal.equals("START") ? "consul-launcher recovery " + HASH + " START\n" : "\0\0");
        }

        files.journal().cleanUpInterruptedRecovery(log);

        assertEquals(left == null ? "" : left, read("raft/peers.json"));
        said.assertHas(saidOfIt);
        boolean verified = saidOfIt.startsWith("the result is verified");
        assertEquals(verified, files.journal().applied().isPresent(), "the journal is needed for the verification");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "["})
    @DisplayName("with a damaged journal, a peers.json that may be anybody's stops the start")
    void startsWithNoDoubtfulPeersJson(String planned) throws IOException {
        apply(CLOCK);
        write("launcher/journal", "");
        write("launcher/peers.json", planned);

        IOException e = assertThrows(IOException.class, () -> files.journal().cleanUpInterruptedRecovery(log));

        assertEquals(
                data.resolve("launcher/journal") + " is damaged, so it isn't known who wrote "
                        + data.resolve("raft/peers.json")
                        + ": delete the journal if you wrote that file, or delete that file if you didn't",
                e.getMessage());
        assertEquals(PEERS, read("raft/peers.json"));
    }

    @Test
    void neverTouchesAPeersJsonThatItDidNotWrite() throws IOException {
        write("raft/peers.json", "[]");

        assertThrows(IOException.class, () -> apply(CLOCK));
        files.journal().rollBack();

        assertEquals("[]", read("raft/peers.json"));
    }

    @Test
    void neverOverwritesAPeersJsonThatAppearsMeanwhile() throws IOException {
        SteppedFiles interrupted = new SteppedFiles(data, () -> {
            if (Files.exists(data.resolve("raft/peers.json.launcher"))) {
                io(() -> write("raft/peers.json", "[]"));
            }
        });

        assertThrows(IOException.class, () -> interrupted.apply(PEERS));
        files.journal().rollBack();

        assertEquals("[]", read("raft/peers.json"));
        assertEquals("", read("launcher/journal"));
    }

    // ---- the copy

    @Test
    @DisplayName("with Consul stopped, only what it still wrote to is copied")
    void copiesTheBulkBeforehand() throws IOException {
        for (Path path : tree(data.resolve("raft"))) {
            Files.setLastModifiedTime(path, FileTime.from(Instant.EPOCH));
        }
        prepareBackup(CLOCK);
        assertEquals(contents("raft"), contents(BACKUP + ".part"));
        // A mark on what isn't copied again.
        Path copied = write(BACKUP + ".part/snapshots/2-6-1/state.bin", "COPY!");
        Files.setLastModifiedTime(copied, FileTime.from(Instant.EPOCH));
        write("raft/raft.db", "another log");
        Files.delete(data.resolve("raft/peers.info"));
        write("raft/snapshots/2-9-1/state.bin", "new state");

        apply(CLOCK);

        assertEquals(
                Map.of(
                        "raft.db", "another log",
                        "snapshots/2-6-1/state.bin", "COPY!",
                        "snapshots/2-9-1/state.bin", "new state"),
                contents(BACKUP));
    }

    @Test
    @DisplayName("a file that was changed within a tick of the clock is copied again")
    void copiesAgainWhatMayHaveChanged() throws IOException {
        prepareBackup(CLOCK);
        FileTime modified = Files.getLastModifiedTime(data.resolve("raft/raft.db"));
        Files.setLastModifiedTime(write("raft/raft.db", "gol"), modified);

        apply(CLOCK);

        assertEquals("gol", read(BACKUP + "/raft.db"));
    }

    @Test
    @DisplayName("a copy that takes too long is given up, before Consul is stopped if that can be told")
    void givesACopyUpThatTakesTooLong() throws IOException {
        AtomicLong asked = new AtomicLong();
        InstantSource slow = () -> Instant.EPOCH.plusSeconds(20 * asked.getAndIncrement());

        IOException stopped = assertThrows(IOException.class, () -> apply(slow));
        assertTrue(String.valueOf(stopped.getMessage()).endsWith(" takes too long"), stopped::toString);
        IOException running = assertThrows(IOException.class, () -> prepareBackup(slow));
        assertTrue(
                String.valueOf(running.getMessage())
                        .startsWith("what Consul still writes to can't be copied in 30 s: "),
                running::toString);

        files.discardBackup(HASH);
        assertEquals(List.of(data.resolve("raft")), list(data));
    }

    @Test
    @DisplayName("without space for it, no copy is begun")
    void copiesNothingWithoutSpace() throws IOException {
        try (RandomAccessFile segment =
                new RandomAccessFile(data.resolve("raft/1-0.wal").toFile(), "rw")) {
            segment.setLength(1L << 43);
        }
        IOException e = assertThrows(IOException.class, () -> prepareBackup(CLOCK));
        assertTrue(
                String.valueOf(e.getMessage()).startsWith("a copy of " + data.resolve("raft") + " needs "),
                e::toString);
        assertFalse(Files.exists(data.resolve(BACKUP + ".part")));
    }

    @Test
    void keepsTheOldStateOfASurvivorThatHasFollowedAnotherCluster() throws IOException {
        Path saved = Files.createDirectory(data.resolve("before-outage")).resolve("state.snap");
        Files.writeString(saved, "the old state");
        MarkFile.diverged(new LauncherFiles(data)).write();

        copier.keepSnapshot(new Outage());

        assertEquals("the old state", Files.readString(saved));
    }

    @Test
    void asksForNoSnapshotThatCouldFillTheDisk() throws IOException {
        try (var raftLog = new RandomAccessFile(data.resolve("raft/raft.db").toFile(), "rw")) {
            raftLog.setLength(1L << 43);
        }
        var outage = new Outage();
        outage.hasSplitEntry = true;

        ApiAnswer<?> answer = copier.keepSnapshot(outage);

        assertTrue(outage.hasSplitEntry, "no snapshot covers it");
        assertTrue(answer.isRefusedWith(RaftCopier.NO_ROOM), answer::describe);
    }

    @Test
    @DisplayName("a write-ahead log, whose segments are long before they are full, is copied byte for byte")
    void copiesAWriteAheadLog() throws IOException {
        try (RandomAccessFile segment =
                new RandomAccessFile(data.resolve("raft/1-0.wal").toFile(), "rw")) {
            segment.setLength(64 << 20);
            segment.writeBytes("first");
            segment.seek(40_000_001);
            segment.writeBytes("last");
        }
        Files.write(data.resolve("raft/2-0.wal"), new byte[100_000]);

        apply(CLOCK);

        for (String each : List.of("1-0.wal", "2-0.wal")) {
            assertEquals(-1, Files.mismatch(data.resolve("raft/" + each), data.resolve(BACKUP + "/" + each)), each);
        }
        Path copy = data.resolve(BACKUP + "/1-0.wal");
        String blocks = Command.of("stat", "-c", "%b", copy).run().stdout().strip();
        assertTrue(Long.parseLong(blocks) <= 512, "without holes: " + blocks);
    }

    @Test
    @NeedsRoot
    void leavesTheCopyToTheOwnerOfTheRaftDirectory() throws IOException {
        Path file = data.resolve("raft/snapshots/2-6-1/state.bin");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        give(file);
        give(data.resolve("raft"));

        apply(CLOCK);

        Path copied = data.resolve(BACKUP + "/snapshots/2-6-1/state.bin");
        assertEquals(CONSUL, Files.getAttribute(data.resolve(BACKUP), "unix:uid"));
        assertEquals(CONSUL, Files.getAttribute(copied, "unix:uid"));
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(copied)));
        assertEquals(Files.getLastModifiedTime(file), Files.getLastModifiedTime(copied));
    }

    /// A launcher that isn't root any more must be able to write there.
    @Test
    @NeedsRoot
    void leavesItsDirectoryToTheOwnerOfTheDataDirectory() throws IOException {
        Path own = Files.createDirectory(root.resolve("own"));
        give(own);

        new LauncherFiles(own).write("launcher/owner", "i-0a\n");

        assertEquals(CONSUL, Files.getAttribute(own.resolve("launcher"), "unix:uid"));
    }

    /// What the kernel does for its owner.
    private static void give(Path path) throws IOException {
        Files.setAttribute(path, "unix:uid", CONSUL, LinkOption.NOFOLLOW_LINKS);
    }

    // ---- what Consul's user can put into its data directory, to have root write, read or give away another file

    private Path victim() throws IOException {
        Path victim = Files.writeString(
                Files.createDirectories(root.resolve("elsewhere")).resolve("owner"), "secret");
        Files.setPosixFilePermissions(victim, PosixFilePermissions.fromString("rw-------"));
        return victim;
    }

    private void assertUntouched(Path victim) throws IOException {
        assertEquals("secret", Files.readString(victim));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(victim)));
        assertEquals(1, list(victim.resolveSibling("")).size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"launcher/owner", "launcher/owner.part", "launcher"})
    void writesAndReadsThroughNoLink(String planted) throws IOException {
        Path victim = victim();
        if (planted.equals("launcher")) {
            Files.createSymbolicLink(data.resolve(planted), victim.resolveSibling(""));
            assertThrows(IOException.class, () -> files.write(LauncherFiles.OWNER, "i-0000000a"));
            assertThrows(IOException.class, () -> files.read(LauncherFiles.OWNER));
        } else {
            write("launcher/x", "");
            Files.createSymbolicLink(data.resolve(planted), victim);
            if (planted.equals("launcher/owner")) {
                assertThrows(IOException.class, () -> files.read(LauncherFiles.OWNER));
            }
            files.write(LauncherFiles.OWNER, "i-0000000a");
            assertEquals(Optional.of("i-0000000a"), files.read(LauncherFiles.OWNER));
        }
        assertUntouched(victim);
    }

    @Test
    void staysInADirectoryThoughALinkTakesItsName() throws IOException {
        Path victim = victim();
        Path own = write("launcher/x", "").resolveSibling("");
        try (HeldDirectory held = HeldDirectory.open(own)) {
            Files.move(own, root.resolve("moved away"));
            Files.createSymbolicLink(own, victim.resolveSibling(""));

            Files.writeString(held.path().resolve("y"), "text");
            assertFalse(Files.deleteIfExists(held.path().resolve("owner")));
        }
        assertUntouched(victim);
        assertEquals("text", Files.readString(root.resolve("moved away/y")));
    }

    @Test
    void copiesNoLinkAndClearsAwayNothingBehindOne() throws IOException {
        Path victim = victim();
        Path link = Files.createSymbolicLink(data.resolve("raft/snapshots/planted"), victim);
        assertThrows(IOException.class, () -> prepareBackup(CLOCK));

        Files.delete(link);
        files.discardBackup(HASH);
        Files.createSymbolicLink(data.resolve(BACKUP + ".part"), victim.resolveSibling(""));
        prepareBackup(CLOCK);

        assertUntouched(victim);
        assertTrue(Files.isDirectory(data.resolve(BACKUP + ".part"), LinkOption.NOFOLLOW_LINKS));
    }

    @Test
    @NeedsRoot
    void followsALinkInThePlaceOfTheRaftDirectoryOnlyIfItsMakerOwnsWhatItLeadsTo() throws IOException {
        Path elsewhere = root.resolve("volume");
        Files.move(data.resolve("raft"), elsewhere);
        Path link = Files.createSymbolicLink(data.resolve("raft"), elsewhere);
        apply(CLOCK); // root made it
        assertEquals("log", read(BACKUP + "/raft.db"));
        files.journal().rollBack();

        give(link);
        assertThrows(IOException.class, files::state);
        give(elsewhere);
        apply(CLOCK);
    }

    // ---- damaged files

    @Test
    void takesALinkToNowhereForSomebodysPeersJson() throws IOException {
        Files.createSymbolicLink(data.resolve("raft/peers.json"), data.resolve("nowhere"));
        assertEquals(PeersFile.STRAY, files.state().peersFile());
    }

    @Test
    void doesNotTakeForAbsentWhatItCanNotSee() throws IOException {
        LauncherFiles other = new LauncherFiles(Files.createDirectory(data.resolve("other")));
        Files.createSymbolicLink(data.resolve("other/raft"), data.resolve("other/raft"));
        assertThrows(IOException.class, other.journal()::peersFile);
    }

    @ParameterizedTest
    @ValueSource(strings = {"journal", "ledger", "complete", "peers.json", "audit.log"})
    @DisplayName("a file of 27 MB is damaged")
    void goesOnWithoutAFileThatIsTooLarge(String name) throws IOException {
        try (RandomAccessFile large =
                new RandomAccessFile(write("launcher/" + name, "").toFile(), "rw")) {
            large.setLength(27_000_000);
        }
        write("raft/peers.json", PEERS);

        assertEquals(Optional.empty(), files.journal().applied());
        assertEquals(PeersFile.STRAY, files.journal().peersFile());
        assertEquals(RecoveryLedger.EMPTY, loadLedger(Instant.EPOCH));
        files.appendAudit("more");
        assertEquals(Optional.of("more"), files.read(LauncherFiles.AUDIT));
        assertEquals(
                name.equals("ledger"),
                said.has("ledger is damaged: it has 27000000 bytes, and the launcher writes 1048576 at most"));
    }

    /// As after a power failure, or by a clock that was wrong.
    @ParameterizedTest
    @CsvSource({
        "'', 10",
        "1970-01-01T, 10",
        "1970-01-01T00:00:20Z, 20",
        "1970-01-01T00:00:40Z, 10",
        "1970-01-01T00:00:05Z, 10"
    })
    void believesTheLedgerWhereUntilWhenTheLogWasCompleteIsNotKnownBetter(String kept, int second) throws IOException {
        new LedgerFile(files, log).set(RecoveryLedger.EMPTY.complete(Instant.ofEpochSecond(10)));
        write(CaughtUpMark.FILE, kept.strip() + " 7");

        Instant now = Instant.ofEpochSecond(30);
        assertEquals(Optional.of(Instant.ofEpochSecond(second)), loadLedger(now).completeAt());
        // Nor does it come true when that time has come.
        Instant later = now.plus(Duration.ofDays(1));
        assertEquals(
                Optional.of(Instant.ofEpochSecond(second)), loadLedger(later).completeAt());
    }

    @Test
    void setsALedgerAsideThatCanNotBeRead() throws IOException {
        write("launcher/ledger", "nonsense");
        assertEquals(RecoveryLedger.EMPTY, loadLedger(Instant.EPOCH));
        assertEquals("nonsense", read("launcher/ledger.unreadable"));
    }

    @Test
    void forgetsForGoodATimeInTheLedgerThatIsYetToCome() throws IOException {
        files.write(
                LauncherFiles.LEDGER,
                RecoveryLedger.EMPTY.complete(Instant.ofEpochSecond(10)).text());

        assertEquals(RecoveryLedger.EMPTY, loadLedger(Instant.EPOCH));
        assertEquals(RecoveryLedger.EMPTY, loadLedger(Instant.ofEpochSecond(20)));
    }

    /// As when the poll reads the report while another thread takes a plan back.
    @Test
    void staysInADirectoryThatAnotherHolderCloses() throws IOException {
        HeldDirectory other = HeldDirectory.open(data.resolve("raft"));
        try (HeldDirectory held = HeldDirectory.open(data.resolve("raft"))) {
            other.close();

            assertEquals("log", Files.readString(held.path().resolve("raft.db")));
        }
    }

    private void prepareBackup(InstantSource clock) throws IOException {
        new RaftBackup(files, copier, HASH, clock).prepare(() -> {});
    }

    private void apply(InstantSource clock) throws IOException {
        new RaftBackup(files, copier, HASH, clock).finish();
        files.journal().writePlan(HASH, PEERS);
    }

    /// The operator's ledger, with what a new launcher tells it of the own log.
    private RecoveryLedger loadLedger(Instant now) throws IOException {
        LedgerFile ledger = new LedgerFile(files, log);
        ledger.load(now);
        AgentStateTracker tracker = new AgentStateTracker(OwnLogTest.SERVER, new Outage(), files, () -> now, log);
        return OwnLogTest.completeAt(tracker).map(ledger.get()::complete).orElse(ledger.get());
    }
}
