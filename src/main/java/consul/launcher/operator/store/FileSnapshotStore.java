package consul.launcher.operator.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import consul.launcher.common.files.FileErrors;
import consul.launcher.common.log.ResourceLimits;
import consul.launcher.operator.archive.SnapshotException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import okio.Buffer;
import okio.BufferedSink;
import okio.HashingSource;
import okio.Okio;
import okio.Source;

/// Snapshots in a directory that the servers share, such as one of EFS. The directory is never created,
/// because without its mount it would be in the container's own file system, and be lost with the container.
public record FileSnapshotStore(Path directory) implements SnapshotStore {

    /// The suffix of a file that is still being written.
    private static final String PART = ".consul-launcher-part";

    /// A partial file that is older than this was left by a killed writer.
    private static final Duration LONGEST_WRITE = Duration.ofDays(1);

    @Override
    public void visitFiles(Visitor visitor) throws SnapshotException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (Files.isRegularFile(file)
                        && !visitor.visit(
                                file.getFileName().toString(), file.toFile().length())) {
                    return;
                }
            }
        } catch (DirectoryIteratorException e) {
            throw failure("list", directory, Objects.requireNonNull(e.getCause()));
        } catch (IOException e) {
            throw failure("list", directory, e);
        }
    }

    @Override
    public StoredSnapshot put(SnapshotName name, Path archive) throws SnapshotException {
        Path file = directory.resolve(name.toString());
        try {
            removeAbandonedParts();
            try (Source in = Okio.source(archive)) {
                write(file, in, name.digest());
            }
            return new StoredSnapshot(name, Files.size(file));
        } catch (IOException e) {
            throw failure("write", file, e);
        }
    }

    @Override
    public void copy(String name, Path to) throws SnapshotException {
        Path file = directory.resolve(name);
        try (OutputStream out = Files.newOutputStream(to)) {
            Files.copy(file, out);
        } catch (IOException e) {
            throw failure("copy to " + to + " from", file, e);
        }
    }

    @Override
    public void delete(String name) throws SnapshotException {
        Path file = directory.resolve(name);
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw failure("delete", file, e);
        }
    }

    @Override
    public Optional<String> readText(String name) throws SnapshotException {
        Path file = directory.resolve(name);
        try {
            // Bytes that aren't UTF-8 make a damaged text, not a failed read.
            return Optional.of(new String(Files.readAllBytes(file), UTF_8));
        } catch (NoSuchFileException e) {
            // Without the directory it is unknown whether the store has the file.
            if (!Files.isDirectory(directory)) {
                throw failure("read", file, e);
            }
            return Optional.empty();
        } catch (IOException e) {
            throw failure("read", file, e);
        }
    }

    @Override
    public void writeText(String name, String text) throws SnapshotException {
        Path file = directory.resolve(name);
        try {
            write(file, new Buffer().writeUtf8(text), "");
        } catch (IOException e) {
            throw failure("write", file, e);
        }
    }

    /// Writes a file atomically and durably.
    ///
    /// @param sha256 the beginning of the checksum that the content must have; empty for any content
    private void write(Path file, Source from, String sha256) throws IOException {
        // Not the process id, which is the same in each server's container.
        Path part = directory.resolve("." + file.getFileName() + "-" + UUID.randomUUID() + PART);
        // The state of a cluster includes its tokens.
        var secret = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try {
            try (FileChannel out = FileChannel.open(part, Set.of(CREATE_NEW, WRITE), secret);
                    HashingSource in = HashingSource.sha256(from);
                    BufferedSink sink = Okio.buffer(Okio.sink(Channels.newOutputStream(out)))) {
                sink.writeAll(in);
                sink.flush();
                if (!in.hash().hex().startsWith(sha256)) {
                    throw new FileSystemException(file.toString(), null, "its source has changed");
                }
                out.force(true);
            }
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            try (FileChannel names = FileChannel.open(directory, READ)) {
                names.force(true);
            }
        } finally {
            Files.deleteIfExists(part);
        }
    }

    private void removeAbandonedParts() throws IOException {
        Instant old = Instant.now().minus(LONGEST_WRITE);
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(directory, "*" + PART)) {
            for (Path part : parts) {
                if (Files.getLastModifiedTime(part).toInstant().isBefore(old)) {
                    Files.deleteIfExists(part);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private SnapshotException failure(String action, Path file, IOException error) {
        String remedy = ResourceLimits.describe(error).orElseGet(this::remedy);
        String fault = file + " (" + FileErrors.describe(error) + "): " + remedy;
        return new SnapshotException("can't " + action + " " + fault, fault);
    }

    private String remedy() {
        if (Files.isDirectory(directory)) {
            return "make " + directory + " usable for the user that the launcher runs as";
        }
        if (Files.exists(directory)) {
            return "set CONSUL_SNAPSHOT_URL to a directory";
        }
        return "create " + directory + ", or mount it into the container";
    }
}
