package consul.launcher.agent.data;

import consul.launcher.common.files.FileErrors;
import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.files.NoFollow;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/// Reads and changes small files in Consul's data directory. Names are relative to it, such as `launcher/owner`. Each
/// operation holds the file's directory open and follows no link; see [HeldDirectory]. Tests override the operations.
public class DataFiles {

    /// The most bytes that are read of a file, since the heap is small.
    public static final int LARGEST = 1 << 20;

    private static final int ROOT = 0;

    /// The file isn't a regular file, is too large, or has the wrong content.
    public static final class DamagedFileException extends IOException {
        private static final long serialVersionUID = 1;

        public DamagedFileException(String message) {
            super(message);
        }
    }

    /// An operation on a file. The path is valid only during the call.
    private interface Access<T> {
        T to(HeldDirectory directory, Path file) throws IOException;
    }

    private interface Change {
        void of(Path file) throws IOException;
    }

    private final Path data;

    public DataFiles(Path data) {
        this.data = data;
    }

    public Path data() {
        return data;
    }

    public RestoredSnapshot restoredSnapshot() {
        return new RestoredSnapshot(this);
    }

    /// Empty if the file is missing.
    public Optional<String> read(String name) throws IOException {
        // A shortcut: each poll checks for files that are usually missing.
        if (Files.notExists(data.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try {
            return Optional.of(access(name, (_, file) -> readText(name, file)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    public Instant writtenAt(String name) throws IOException {
        return attributes(name).lastModifiedTime().toInstant();
    }

    /// Whether the name exists, even as a dangling link.
    ///
    /// @throws IOException if that can't be checked
    public boolean exists(String name) throws IOException {
        try {
            attributes(name);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /// Replaces a file atomically, and syncs it to disk.
    public void write(String name, String text) throws IOException {
        createDirectory(directoryOf(name));
        change(name, file -> replace(file, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC));
    }

    /// Replaces a file atomically, without a sync. After a power failure the file may have its old content, or be
    /// empty.
    public void writeUnsynced(String name, String text) throws IOException {
        createDirectory(directoryOf(name));
        access(name, (_, file) -> replace(file, text, StandardOpenOption.CREATE_NEW));
    }

    /// Replaces one of Consul's files atomically. The file keeps its owner and its mode.
    void rewrite(String name, String text) throws IOException {
        change(name, file -> {
            Path partial = writePartial(file, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            NoFollow.copyAttributes(NoFollow.attributes(file), partial);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        });
    }

    /// Renames a file or directory atomically, within its directory.
    public void rename(String from, String to) throws IOException {
        change(from, file -> Files.move(file, sibling(file, to), StandardCopyOption.ATOMIC_MOVE));
    }

    /// Creates a hard link to a file in the same directory, and makes the file readable for all users.
    ///
    /// @throws IOException also if `to` exists
    public void link(String from, String to) throws IOException {
        change(from, file -> {
            NoFollow.makeReadable(file);
            Files.createLink(sibling(file, to), file);
        });
    }

    void sync(HeldDirectory directory) throws IOException {
        directory.sync();
    }

    /// Deletes a file or a whole directory, if it exists.
    public void delete(String name) throws IOException {
        if (exists(name)) {
            change(name, NoFollow::deleteTree);
        }
    }

    /// Opens a file for a lock, and creates it if it is missing.
    FileChannel openForLock(String name) throws IOException {
        Set<OpenOption> options = Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        return access(name, (_, file) -> FileChannel.open(file, options));
    }

    /// Links in the path to the data directory are part of the configuration, and are followed. A link `raft` to
    /// another volume is followed only if it was made by root, by this process's user, or by the owner of its
    /// target. Otherwise Consul's user could trick root into reading and writing other files.
    ///
    /// @param name an empty string for the data directory itself
    public HeldDirectory openDirectory(String name) throws IOException {
        Path directory = data.toRealPath().resolve(name);
        if (!name.equals("raft") || !Files.isSymbolicLink(directory)) {
            return HeldDirectory.open(directory);
        }
        int self = NoFollow.uid(Path.of("/proc/self/fd"));
        HeldDirectory raft = HeldDirectory.open(directory.toRealPath());
        int maker = NoFollow.uid(directory);
        int owner = NoFollow.uid(raft.path().resolve("."));
        if (maker != ROOT && maker != self && maker != owner) {
            raft.close();
            throw new IOException(
                    directory + " is a link that user " + maker + " made to a directory of user " + owner);
        }
        return raft;
    }

    private <T> T access(String name, Access<T> access) throws IOException {
        Path file = data.resolve(name);
        try (HeldDirectory directory = openDirectory(directoryOf(name))) {
            return access.to(directory, directory.path().resolve(file.getFileName()));
        } catch (NoSuchFileException e) {
            throw e;
        } catch (FileSystemException e) {
            // The exception's own message has a path below /proc.
            throw new IOException(file + ": " + FileErrors.describe(e), e);
        }
    }

    /// Makes a change, and syncs the directory to disk.
    private void change(String name, Change change) throws IOException {
        access(name, (directory, file) -> {
            change.of(file);
            sync(directory);
            return file;
        });
    }

    private PosixFileAttributes attributes(String name) throws IOException {
        return access(name, (_, file) -> NoFollow.attributes(file));
    }

    private String readText(String name, Path file) throws IOException {
        if (!NoFollow.attributes(file).isRegularFile()) {
            throw new DamagedFileException(data.resolve(name) + " is no file");
        }
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            byte[] bytes = in.readNBytes(LARGEST + 1);
            if (bytes.length > LARGEST) {
                throw new DamagedFileException(data.resolve(name) + " is damaged: it has " + Files.size(file)
                        + " bytes, and the launcher writes " + LARGEST + " at most");
            }
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    private static Path replace(Path file, String text, OpenOption... options) throws IOException {
        return Files.move(writePartial(file, text, options), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path writePartial(Path file, String text, OpenOption... options) throws IOException {
        Path partial = file.resolveSibling(file.getFileName() + ".part");
        Files.deleteIfExists(partial);
        try (OutputStream out = Files.newOutputStream(partial, options)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return partial;
    }

    /// The new directory gets the data directory's owner, so that a later launcher that isn't root can write there.
    void createDirectory(String name) throws IOException {
        Path directory = data.resolve(name);
        if (Files.notExists(directory)) {
            Files.createDirectories(directory);
            NoFollow.copyOwner(NoFollow.attributes(data.resolve(".")), directory);
        }
    }

    private static String directoryOf(String name) {
        return name.contains("/") ? name.substring(0, name.indexOf('/')) : "";
    }

    private static Path sibling(Path file, String name) {
        return file.resolveSibling(Path.of(name).getFileName());
    }
}
