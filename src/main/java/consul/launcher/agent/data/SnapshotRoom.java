package consul.launcher.agent.data;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The size of a server's next raft snapshot, and whether there is room for it. Consul writes a snapshot to
/// `raft/snapshots`, and then a compressed copy to its `TMPDIR`. If the disk fills up meanwhile, raft never deletes the
/// part that it has written.
///
/// @param lastSnapshotBytes the size of the largest finished snapshot; 0 if there is none
/// @param logBytes the size of the raft log
public record SnapshotRoom(Path raft, long lastSnapshotBytes, long logBytes) {

    private static final long MIB = 1 << 20;

    public static SnapshotRoom measure(Path data) {
        Path raft = data.resolve("raft");
        long finished = ConsulFiles.entries(raft.resolve("snapshots")).stream()
                .filter(snapshot -> !snapshot.toString().endsWith(".tmp"))
                .mapToLong(snapshot -> snapshot.resolve("state.bin").toFile().length())
                .max()
                .orElse(0);
        return new SnapshotRoom(raft, finished, new RaftStores(data).logBytes());
    }

    /// Whether a server has used the data directory.
    public boolean isOfServer() {
        return Files.isDirectory(raft);
    }

    /// An upper bound of the next snapshot's size. The state is far smaller if the log overwrites the same keys.
    public long mostBytes() {
        return lastSnapshotBytes + logBytes;
    }

    /// Why the snapshot may not fit; empty if it does. Twice its size must be free, since the copy is often on the
    /// same disk.
    public Optional<String> lackInData() {
        return lackFor("a snapshot needs", 2 * mostBytes());
    }

    /// As above, if a state of that size is restored next. Consul unpacks it in its `TMPDIR`, so it counts twice too.
    public Optional<String> lackInDataBeside(long restoredBytes) {
        long needed = 2 * (mostBytes() + restoredBytes) + RaftStores.newSegmentBytes(raft);
        return lackFor("a snapshot and the restore need", needed);
    }

    private Optional<String> lackFor(String whoNeeds, long needed) {
        long free = raft.toFile().getUsableSpace();
        if (free >= needed) {
            return Optional.empty();
        }
        return Optional.of(whoNeeds + " up to " + Math.ceilDiv(needed, MIB) + " MiB in " + raft + ", free are "
                + free / MIB + " MiB");
    }
}
