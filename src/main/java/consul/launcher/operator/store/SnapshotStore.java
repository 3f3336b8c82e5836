package consul.launcher.operator.store;

import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.SnapshotSettings.Location;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Keeps snapshots, and small text files beside them. Other files in the same place are never touched.
/// Archives are copied between files through a small buffer, whatever their size.
public interface SnapshotStore {

    /// So many fit into the heap several times. It is over five years of hourly snapshots.
    int MOST_LISTED = 50_000;

    interface Visitor {
        /// Returns whether to go on.
        boolean visit(String name, long size);
    }

    static SnapshotStore open(Settings settings) throws SnapshotException {
        return open(settings, (_, _) -> {});
    }

    static SnapshotStore open(Settings settings, TransferProgress progress) throws SnapshotException {
        Location location = settings.snapshot()
                .location()
                .orElseThrow(() -> new SnapshotException("no place for snapshots is known: set CONSUL_SNAPSHOT_URL"
                        + " to s3://bucket/prefix or to file:///path"));
        return switch (location) {
            case Location.Directory(Path path) -> new FileSnapshotStore(path);
            case Location.Bucket bucket -> new S3SnapshotStore(bucket, settings, progress);
        };
    }

    /// A store that fails instead of hanging, for those who must say why a cluster has no leader.
    static SnapshotStore openWithTimeLimit(Settings settings) {
        Location location = settings.snapshot().location().orElseThrow();
        return switch (location) {
            case Location.Directory(Path path) -> new StallLimitedStore(path);
            case Location.Bucket bucket -> new S3SnapshotStore(bucket, settings, (_, _) -> {});
        };
    }

    /// The newest [#MOST_LISTED] snapshots of all datacenters, the newest first. States that a restore has replaced
    /// are left out, so that they never expire, and are restored only by name.
    default List<StoredSnapshot> list() throws SnapshotException {
        NavigableSet<StoredSnapshot> newest = new TreeSet<>(StoredSnapshot.NEWEST_FIRST);
        visitFiles((name, size) -> {
            StoredSnapshot.listed(name, size).ifPresent(newest::add);
            if (newest.size() > MOST_LISTED) {
                newest.pollLast();
            }
            return true;
        });
        return List.copyOf(newest);
    }

    /// As [#list], but throws as soon as there are more.
    default List<StoredSnapshot> listAll() throws SnapshotException {
        NavigableSet<StoredSnapshot> all = new TreeSet<>(StoredSnapshot.NEWEST_FIRST);
        visitFiles((name, size) -> {
            StoredSnapshot.listed(name, size).ifPresent(all::add);
            return all.size() <= MOST_LISTED;
        });
        if (all.size() > MOST_LISTED) {
            throw new SnapshotException("the store has more than " + MOST_LISTED + " snapshots, which is too many to"
                    + " list: lower CONSUL_SNAPSHOT_RETAIN, or move old snapshots away. Saving and restoring go on");
        }
        return List.copyOf(all);
    }

    /// The sizes of the files with these names.
    default Map<String, Long> find(Predicate<String> isWanted) throws SnapshotException {
        Map<String, Long> sizes = new TreeMap<>();
        visitFiles((name, size) -> {
            if (isWanted.test(name)) {
                sizes.put(name, size);
            }
            return true;
        });
        return sizes;
    }

    /// Shows the visitor all files, whatever they are, in no order.
    void visitFiles(Visitor visitor) throws SnapshotException;

    /// Adds a snapshot. It appears as a whole or not at all.
    StoredSnapshot put(SnapshotName name, Path archive) throws SnapshotException;

    /// Copies a snapshot, or another archive in the store, to a file.
    void copy(String name, Path to) throws SnapshotException;

    /// Copies a snapshot to a file, and verifies it there.
    default SnapshotArchive get(SnapshotName name, Path to) throws SnapshotException {
        copy(name.toString(), to);
        String why;
        try {
            SnapshotArchive archive = SnapshotArchive.read(to);
            if (archive.sha256().startsWith(name.digest())) {
                return archive;
            }
            why = "its SHA-256 is " + archive.sha256();
        } catch (SnapshotException e) {
            if (!e.isDamaged()) {
                throw e;
            }
            why = e.getMessage();
        }
        throw SnapshotException.damaged("snapshot " + name + " is damaged: " + why
                + "; use an older one ('consul-launcher snapshot list'), and delete this one");
    }

    /// Deletes a snapshot or a text, if it exists.
    void delete(String name) throws SnapshotException;

    /// Reads a small text; empty if there is none with this name.
    Optional<String> readText(String name) throws SnapshotException;

    /// Writes a small text file, and replaces an earlier one of the same name.
    void writeText(String name, String text) throws SnapshotException;
}
