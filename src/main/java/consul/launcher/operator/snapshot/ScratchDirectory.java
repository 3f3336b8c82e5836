package consul.launcher.operator.snapshot;

import consul.launcher.common.files.FileErrors;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.archive.SnapshotException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A private directory for the temporary snapshot files of one round.
///
/// A killed operator can't delete its files, which are large and hold the cluster's secrets. So each directory has a
/// file lock, which the kernel releases when its process ends, and the next operator deletes the unlocked ones. A
/// process id wouldn't do, since containers may share `TMPDIR`.
public final class ScratchDirectory implements AutoCloseable {

    private static final String DIRECTORY_PREFIX = "consul-launcher-operator-";
    private static final String LOCK_FILE = "consul-launcher.lock";

    /// Files with other names are never deleted.
    private static final String FILE_PREFIX = "consul-launcher-";

    private final Path path;
    private final FileChannel lock;

    private ScratchDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    public static ScratchDirectory create(Environment environment) throws SnapshotException {
        Path parent = parent(environment);
        try {
            Path path = Files.createTempDirectory(parent, DIRECTORY_PREFIX);
            return new ScratchDirectory(path, createLock(path));
        } catch (IOException e) {
            throw unusable(parent, e);
        }
    }

    /// Deletes the directories of processes that have ended. Call it only while this process has none: closing a file
    /// releases all of a process's locks on it.
    public static void deleteAbandoned(Environment environment) {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent(environment), DIRECTORY_PREFIX + "*")) {
            all.forEach(ScratchDirectory::deleteIfAbandoned);
        } catch (IOException | DirectoryIteratorException e) {
            // An unusable TMPDIR is reported when it is needed.
        }
    }

    /// Makes a file that only this user can read, and that doesn't outlive the JVM.
    public static Path temporaryFile(Path directory) throws SnapshotException {
        try {
            Path file = Files.createTempFile(directory, FILE_PREFIX, ".snap");
            file.toFile().deleteOnExit();
            return file;
        } catch (IOException e) {
            throw unusable(directory, e);
        }
    }

    /// Makes a directory that only this user can read, and that the launcher never deletes.
    public static Path lastingDirectory(Path parent) throws SnapshotException {
        try {
            return Files.createTempDirectory(parent.toAbsolutePath(), "consul-launcher-undo-");
        } catch (IOException e) {
            throw unusable(parent, e);
        }
    }

    public Path path() {
        return path;
    }

    /// Creates a file that only this user can read.
    public Path newFile() throws IOException {
        return Files.createTempFile(path, FILE_PREFIX, ".snap");
    }

    @Override
    public void close() {
        try (lock) {
            delete(path);
        } catch (IOException | DirectoryIteratorException e) {
            // The next round tries again.
        }
    }

    private static SnapshotException unusable(Path directory, IOException cause) {
        return new SnapshotException("can't create a file in " + directory + " (" + FileErrors.describe(cause)
                + "): set TMPDIR to a directory with room for a snapshot");
    }

    private static Path parent(Environment environment) {
        return environment.valueOrDefault(Variables.TMPDIR);
    }

    private static FileChannel createLock(Path directory) throws IOException {
        FileChannel file =
                FileChannel.open(directory.resolve(LOCK_FILE), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try {
            file.lock();
            return file;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    private static void deleteIfAbandoned(Path directory) {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        Path lockFile = directory.resolve(LOCK_FILE);
        try (FileChannel file = FileChannel.open(
                lockFile, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (file.tryLock() != null) {
                delete(directory);
            }
        } catch (IOException | DirectoryIteratorException | OverlappingFileLockException e) {
            // It is another user's, is in use, or is just being created or deleted.
        }
    }

    /// The lock file goes last, so that the next operator finishes an interrupted deletion.
    private static void delete(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, FILE_PREFIX + "*")) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        }
        Files.delete(directory.resolve(LOCK_FILE));
        Files.delete(directory);
    }
}
