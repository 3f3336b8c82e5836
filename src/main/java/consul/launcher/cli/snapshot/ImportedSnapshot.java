package consul.launcher.cli.snapshot;

import consul.launcher.common.log.ShellWords;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.common.settings.SnapshotSettings.Location;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.start.context.LaunchException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A snapshot without a [SnapshotName], such as a file from `consul snapshot save`. The launcher reads the time, the
/// datacenter and the checksum from that name. So only `export` takes such a file, and the other commands point to
/// Consul's own.
final class ImportedSnapshot {

    private ImportedSnapshot() {}

    /// Throws, with the command to use instead, if no stored snapshot can have this name.
    ///
    /// @param command `restore` or `inspect`
    static void refuse(String name, String command, SnapshotSettings settings) {
        Optional<Path> file = file(name, "consul snapshot " + command, settings);
        if (file.isPresent()) {
            String instead = ShellWords.command(
                    "consul", "snapshot", command, file.get().toAbsolutePath().toString());
            throw new LaunchException(
                    LaunchException.FAILED,
                    name + " is a file, not a name from consul-launcher snapshot list; run: " + instead);
        }
    }

    /// The file that a name stands for; empty for the name of a stored snapshot. Throws if it is neither.
    ///
    /// @param command what takes such a file
    static Optional<Path> file(String name, String command, SnapshotSettings settings) {
        if (name.equals(SnapshotAccess.LATEST) || SnapshotName.parse(name).isPresent()) {
            return Optional.empty();
        }
        Optional<Path> file = findFile(name, settings);
        if (file.isEmpty()) {
            throw new LaunchException(
                    LaunchException.FAILED,
                    "there is no snapshot " + name
                            + ": consul-launcher snapshot list shows those that the launcher took;"
                            + " if it is a file elsewhere, copy it here and run: " + command + " FILE");
        }
        return file;
    }

    /// Looks in the working directory, then in the store's directory.
    private static Optional<Path> findFile(String name, SnapshotSettings settings) {
        Path file = Path.of(name);
        if (!Files.isRegularFile(file) && settings.location().orElse(null) instanceof Location.Directory(Path store)) {
            file = store.resolve(name);
        }
        return Files.isRegularFile(file) ? Optional.of(file) : Optional.empty();
    }
}
