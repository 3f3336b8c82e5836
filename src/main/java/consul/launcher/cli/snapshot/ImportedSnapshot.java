package consul.launcher.cli.snapshot;

import consul.launcher.common.log.UrlMasker;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.common.settings.SnapshotSettings.Location;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.plan.LaunchPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Refuses a snapshot that the launcher didn't name, such as a file from `consul snapshot save`. The launcher reads the
/// time, the datacenter and the checksum from a snapshot's name, so for such a file it points to Consul's own command.
final class ImportedSnapshot {

    private ImportedSnapshot() {}

    /// Throws, with the command to use instead, if no stored snapshot can have this name.
    ///
    /// @param command `restore` or `inspect`
    static void refuse(String name, String command, SnapshotSettings settings) {
        if (name.equals(SnapshotAccess.LATEST) || SnapshotName.parse(name).isPresent()) {
            return;
        }
        Optional<Path> file = findFile(name, settings);
        if (file.isPresent()) {
            String instead = LaunchPlan.shown(
                    List.of("consul", "snapshot", command, file.get().toString()));
            throw new LaunchException(
                    LaunchException.FAILED,
                    name + " is a file, not a name from consul-launcher snapshot list; run: " + instead);
        }
        throw new LaunchException(
                LaunchException.FAILED,
                "there is no snapshot " + UrlMasker.inText(name)
                        + ": consul-launcher snapshot list shows those that the launcher took;"
                        + " if consul snapshot save made it, copy it here and run: consul snapshot " + command
                        + " FILE");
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
