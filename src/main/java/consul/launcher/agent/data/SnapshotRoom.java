package consul.launcher.agent.data;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Whether there is room for a server's next raft snapshot. Consul writes a snapshot to `raft/snapshots`, and then a
/// compressed copy to its `TMPDIR`. If the disk fills up meanwhile, raft never deletes the part that it has written.
///
/// @param stateBytes an upper bound of the snapshot's size
public record SnapshotRoom(Path raft, long stateBytes) {

    private static final long MIB = 1 << 20;

    /// The state is no larger than the last snapshot and the log that it is made of.
    public static SnapshotRoom measure(Path data) {
        Path raft = data.resolve("raft");
        long largestSnapshot = ConsulFiles.entries(raft.resolve("snapshots")).stream()
                .mapToLong(snapshot -> snapshot.resolve("state.bin").toFile().length())
                .max()
                .orElse(0);
        return new SnapshotRoom(raft, largestSnapshot + new RaftStores(data).logBytes());
    }

    /// Why the snapshot may not fit; empty if it does. Twice its size must be free, since the copy is often on the
    /// same disk.
    public Optional<String> lackInData() {
        return lack(raft, 2 * stateBytes);
    }

    /// Why the copy may not fit; empty if it does. Where Consul can't write at all, it fills nothing, and still takes
    /// the snapshot.
    public Optional<String> lackIn(Path temporaryDirectory) {
        return Files.isWritable(temporaryDirectory) ? lack(temporaryDirectory, stateBytes) : Optional.empty();
    }

    private static Optional<String> lack(Path directory, long needed) {
        long free = directory.toFile().getUsableSpace();
        if (free >= needed) {
            return Optional.empty();
        }
        return Optional.of("a snapshot needs up to " + Math.ceilDiv(needed, MIB) + " MiB in " + directory
                + ", free are " + free / MIB + " MiB");
    }
}
