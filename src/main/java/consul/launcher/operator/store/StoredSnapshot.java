package consul.launcher.operator.store;

import java.util.Comparator;
import java.util.Optional;

/// A snapshot in a store.
///
/// @param size of the archive, in bytes
public record StoredSnapshot(SnapshotName name, long size) {

    static final Comparator<StoredSnapshot> NEWEST_FIRST =
            Comparator.comparing(StoredSnapshot::name).reversed();

    /// Empty for any other file, and for a state that a restore has replaced.
    static Optional<StoredSnapshot> listed(String file, long size) {
        return SnapshotName.parse(file).filter(name -> !name.isReplaced()).map(name -> new StoredSnapshot(name, size));
    }
}
