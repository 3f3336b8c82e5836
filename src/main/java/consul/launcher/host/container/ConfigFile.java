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
import java.util.function.Consumer;
import java.util.zip.CRC32;

/// A file that the launcher writes into the configuration directory, such as `local.json` or one with secrets.
///
/// The launcher removes a `local.json` only if it wrote that file itself and the file is unchanged. To recognise the
/// file, it stores a checksum of the content in the microseconds of the modification time. A marker file wouldn't work:
/// with `-config-format` Consul reads every file in that directory, and any other directory may belong to another
/// volume, or not exist. On a file system without microseconds the file counts as the user's, and stays.
///
/// @param writer this agent, which removes no file that another agent has written
public record ConfigFile(Path path, ConfigWriter writer) {

    static final String OWNER_ONLY = "rw-------";

    private static final String REMEDY = "give each agent a CONSUL_CONFIG_DIR of its own";

    /// Whether a launcher wrote the file and it is unchanged since.
    public static boolean isUnchanged(Path file) {
        try {
            Instant modified = Files.getLastModifiedTime(file).toInstant();
            byte[] content = Files.readAllBytes(file);
            return modified.get(ChronoField.MICRO_OF_SECOND) == checksum(content)
                    || LegacyMarker.matches(file, content);
        } catch (IOException e) {
            return false;
        }
    }

    /// False if another agent has written the file.
    public boolean isOwn() {
        return writer.otherWriterOf(path).isEmpty();
    }

    boolean holds(String content) {
        try {
            return Arrays.equals(Files.readAllBytes(path), bytes(content));
        } catch (IOException e) {
            return false;
        }
    }

    /// A warning if another agent has written the file, which this agent doesn't need.
    public Optional<String> warningIfKept() {
        return writer.otherWriterOf(path)
                .map(other -> isFrom(other) + ", so it stays, and configures every agent that reads this directory: "
                        + REMEDY + ", or remove the file if that agent is gone");
    }

    /// A warning if another agent has written the file, and needs other contents in it than this agent. None for a
    /// wrapper's file, since that wrapper may have changed the variable and started this agent.
    Optional<String> warningIfReplacedBy(String content) {
        return writer.otherWriterOf(path)
                .filter(other -> !other.equals(ConfigWriter.WRAPPER) && !holds(content))
                .map(other -> isFrom(other) + ", and this agent needs other contents there, so each overwrites what"
                        + " the other needs: " + REMEDY);
    }

    private String isFrom(String otherWriter) {
        return path + " is from another agent (" + otherWriter + ")";
    }

    /// Writes a file that only the user with these privileges can read.
    public void writeSecret(String content, Privileges reader, Consumer<String> warnings) throws IOException {
        Optional<FileOwner> owner = reader instanceof Privileges.Dropped dropped
                ? Optional.of(new FileOwner(dropped.uid(), dropped.gid()))
                : Optional.empty();
        write(content, owner, OWNER_ONLY, warnings);
    }

    /// Replaces the file atomically. Until the new file has its final mode, only its owner can read it.
    void write(String content, Optional<FileOwner> owner, String mode, Consumer<String> warnings) throws IOException {
        byte[] bytes = bytes(content);
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(OWNER_ONLY));
        Path temporary = Files.createTempFile(path.resolveSibling(""), path.getFileName() + ".", ".tmp", ownerOnly);
        try {
            // Never write through a link that Consul's user may have put there meanwhile.
            Files.write(temporary, bytes, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            writer.mark(temporary);
            Files.setAttribute(
                    temporary, "posix:permissions", PosixFilePermissions.fromString(mode), LinkOption.NOFOLLOW_LINKS);
            // Set the time before the owner: on another user's file that needs the capability FOWNER.
            FileTime time = FileTime.from(Instant.now().with(ChronoField.MICRO_OF_SECOND, checksum(bytes)));
            Files.setAttribute(temporary, "lastModifiedTime", time, LinkOption.NOFOLLOW_LINKS);
            if (owner.isPresent()) {
                owner.get().chown(temporary);
            }
            // Look as late as possible: an agent that starts together with this one writes at about the same time.
            warningIfReplacedBy(content).ifPresent(warnings);
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
        LegacyMarker.remove(path);
    }

    void removeIfOwn() throws IOException {
        if (isOwn()) {
            Files.deleteIfExists(path);
            LegacyMarker.remove(path);
        }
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
