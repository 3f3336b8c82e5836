package consul.launcher.host.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/// A file that the launcher writes for Consul. It ends with a line break, as the official entrypoint script writes it.
record ConfigFile(Path path) {

    boolean holds(String content) {
        try {
            return Files.readString(path).equals(content + "\n");
        } catch (IOException e) {
            return false;
        }
    }

    /// Replaces the file atomically. Until the new file has its final mode, only its owner can read it.
    void write(String content, Optional<FileOwner> owner, int mode) throws IOException {
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        Path temporary = Files.createTempFile(path.resolveSibling(""), path.getFileName() + ".", ".tmp", ownerOnly);
        try {
            // Never write through a link that Consul's user may have put there meanwhile.
            Files.writeString(temporary, content + "\n", StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(temporary, "unix:mode", mode, LinkOption.NOFOLLOW_LINKS);
            if (owner.isPresent()) {
                owner.get().chown(temporary);
            }
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
