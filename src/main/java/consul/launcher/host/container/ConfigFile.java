package consul.launcher.host.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;

/// The files that the launcher writes into the configuration directory: `local.json`, and those with secrets.
///
/// The launcher removes a `local.json` only if it wrote that file itself and the file is unchanged. To recognise the
/// file, it stores a checksum of the content in the microseconds of the modification time. A marker file wouldn't work:
/// with `-config-format` Consul reads every file in that directory, and any other directory may belong to another
/// volume, or not exist. On a file system without microseconds the file counts as the user's, and stays.
public final class ConfigFile {

    static final String OWNER_ONLY = "rw-------";

    private ConfigFile() {}

    /// Whether the launcher wrote the file and it is unchanged since.
    public static boolean isOwn(Path file) {
        try {
            Instant modified = Files.getLastModifiedTime(file).toInstant();
            byte[] content = Files.readAllBytes(file);
            return modified.get(ChronoField.MICRO_OF_SECOND) == checksum(content)
                    || LegacyMarker.matches(file, content);
        } catch (IOException e) {
            return false;
        }
    }

    static boolean holds(Path file, String localConfig) {
        try {
            return Arrays.equals(Files.readAllBytes(file), bytes(localConfig));
        } catch (IOException e) {
            return false;
        }
    }

    /// Writes a file that only the user with these privileges can read.
    public static void writeSecret(Path file, String content, Privileges reader) throws IOException {
        Optional<FileOwner> owner = reader instanceof Privileges.Dropped dropped
                ? Optional.of(new FileOwner(dropped.uid(), dropped.gid()))
                : Optional.empty();
        write(file, content, owner, OWNER_ONLY);
    }

    /// Replaces the file atomically. Until the new file has its final mode, only its owner can read it.
    static void write(Path file, String content, Optional<FileOwner> owner, String mode) throws IOException {
        byte[] bytes = bytes(content);
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(OWNER_ONLY));
        Path temporary = Files.createTempFile(file.resolveSibling(""), file.getFileName() + ".", ".tmp", ownerOnly);
        try {
            // Never write through a link that Consul's user may have put there meanwhile.
            Files.write(temporary, bytes, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(
                    temporary, "posix:permissions", PosixFilePermissions.fromString(mode), LinkOption.NOFOLLOW_LINKS);
            // Set the time before the owner: on another user's file that needs the capability FOWNER.
            FileTime time = FileTime.from(Instant.now().with(ChronoField.MICRO_OF_SECOND, checksum(bytes)));
            Files.setAttribute(temporary, "lastModifiedTime", time, LinkOption.NOFOLLOW_LINKS);
            if (owner.isPresent()) {
                owner.get().chown(temporary);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
        LegacyMarker.remove(file);
    }

    static void remove(Path file) throws IOException {
        Files.deleteIfExists(file);
        LegacyMarker.remove(file);
    }

    /// With a line break at its end, as the official entrypoint script writes it.
    private static byte[] bytes(String content) {
        return (content + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /// Detects edits, not attacks.
    private static int checksum(byte[] bytes) {
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return (int) (crc.getValue() % 1_000_000);
    }
}
