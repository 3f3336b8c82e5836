package consul.launcher.watch;

import consul.launcher.agent.data.DataFiles;
import consul.launcher.common.log.SecretMasker;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.host.container.DataDirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/// The agent's readiness as a file: each poll touches it while the agent is ready, and deletes it otherwise. So a check
/// that runs every few seconds needs no JVM and no request. The file contains the agent's address, because `ready` may
/// be called for another agent. A killed launcher leaves the file behind, so it counts only while the directory is
/// locked.
///
/// @param address `CONSUL_HTTP_ADDR`; empty if it isn't set, and the agent was found in another way
public record ReadyFile(Path directory, String address, InstantSource clock) {

    /// In the data directory, where Consul ignores it.
    public static final String NAME = ".launcher-ready";

    /// The starter script has the same limit.
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    /// The file in `CONSUL_DATA_DIR`, for the agent at `CONSUL_HTTP_ADDR`.
    public static ReadyFile of(Settings settings, InstantSource clock) {
        String address =
                settings.environment().get(Variables.CONSUL_HTTP_ADDR.name()).orElse("");
        return new ReadyFile(settings.container().dataDirectory().value(), SecretMasker.url(address), clock);
    }

    /// Whether a living launcher keeps this file. The starter script can't tell that of a launcher in another
    /// container. A launcher must not call this, see [DataDirectoryLock#heldBy].
    public boolean isKept() {
        var files = new DataFiles(directory);
        try {
            return clock.instant().isBefore(files.writtenAt(NAME).plus(LIFETIME))
                    && (address.isEmpty() || files.read(NAME).equals(Optional.of(address + "\n")))
                    && DataDirectoryLock.heldBy(files.data()).isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    public void set(boolean ready) throws IOException {
        if (ready) {
            touch(directory.resolve(NAME));
        } else {
            delete(directory.resolve(NAME));
        }
    }

    /// Follows no link: the launcher may be root, and the directory belongs to Consul's user.
    private void touch(Path path) throws IOException {
        if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setTimes(FileTime.from(clock.instant()), null, null);
        } else {
            Files.deleteIfExists(path);
            Files.writeString(path, address + "\n", StandardOpenOption.CREATE_NEW);
        }
    }

    private static void delete(Path path) throws IOException {
        // On a read-only file system even the deletion of a missing file fails.
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.deleteIfExists(path);
        }
    }
}
