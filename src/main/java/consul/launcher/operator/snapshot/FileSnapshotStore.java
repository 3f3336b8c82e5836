package consul.launcher.operator.snapshot;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import consul.launcher.config.FileErrors;
import consul.launcher.config.ResourceLimits;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import okio.Buffer;
import okio.BufferedSink;
import okio.HashingSource;
import okio.Okio;
import okio.Source;

/// Snapshots in a directory that the servers share, such as one of EFS. It must exist: made here, it could be in a
/// container's own file system, which ends with the container.
record FileSnapshotStore(Path directory) implements SnapshotStore {

    /// The end of names of files that are being written.
    private static final String PART = ".consul-launcher-part";

    /// What is left of a writer that was killed is older.
    private static final Duration LONGEST_WRITE = Duration.ofDays(1);

    private interface Operation<T> {
        T run() throws IOException;
    }

    @Override
    public List<StoredSnapshot> list() throws SnapshotException {
        return doing("list", directory, () -> {
            List<StoredSnapshot> found = new ArrayList<>();
            for (Path file : files()) {
                Optional<SnapshotName> name =
                        SnapshotName.parse(file.getFileName().toString());
                if (name.isPresent() && Files.isRegularFile(file)) {
                    found.add(new StoredSnapshot(name.get(), Files.size(file)));
                }
            }
            found.sort(Comparator.comparing(StoredSnapshot::name).reversed());
            return found;
        });
    }

    @Override
    public StoredSnapshot put(SnapshotName name, Path archive) throws SnapshotException {
        Path file = directory.resolve(name.toString());
        return doing("write", file, () -> {
            removeParts();
            try (Source in = Okio.source(archive)) {
                write(file, in, name.digest());
            }
            return new StoredSnapshot(name, Files.size(file));
        });
    }

    @Override
    public void copy(SnapshotName name, Path to) throws SnapshotException {
        Path file = directory.resolve(name.toString());
        doing("copy to " + to + " from", file, () -> {
            try (OutputStream out = Files.newOutputStream(to)) {
                return Files.copy(file, out);
            }
        });
    }

    @Override
    public void delete(StoredSnapshot snapshot) throws SnapshotException {
        Path file = directory.resolve(snapshot.name().toString());
        doing("delete", file, () -> Files.deleteIfExists(file));
    }

    @Override
    public Optional<String> readText(String name) throws SnapshotException {
        Path file = directory.resolve(name);
        return doing("read", file, () -> {
            try {
                return Optional.of(Files.readString(file));
            } catch (NoSuchFileException e) {
                files();
                return Optional.empty();
            }
        });
    }

    @Override
    public void writeText(String name, String text) throws SnapshotException {
        Path file = directory.resolve(name);
        doing("write", file, () -> {
            write(file, new Buffer().writeUtf8(text), "");
            return file;
        });
    }

    /// Throws if the directory doesn't exist.
    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /// @param sha256 what is expected to be written; empty if anything is
    private void write(Path file, Source from, String sha256) throws IOException {
        Path part = directory.resolve(
                "." + file.getFileName() + "-" + ProcessHandle.current().pid() + PART);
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

    private void removeParts() throws IOException {
        Instant old = Instant.now().minus(LONGEST_WRITE);
        for (Path file : files()) {
            if (file.toString().endsWith(PART)
                    && Files.getLastModifiedTime(file).toInstant().isBefore(old)) {
                Files.deleteIfExists(file);
            }
        }
    }

    private <T> T doing(String what, Path file, Operation<T> operation) throws SnapshotException {
        try {
            return operation.run();
        } catch (IOException e) {
            throw new SnapshotException("can't " + what + " " + file + " (" + FileErrors.describe(e) + "): "
                    + ResourceLimits.describe(e)
                            .orElse(
                                    Files.isDirectory(directory)
                                            ? "make " + directory + " usable for the user that the launcher runs as"
                                            : Files.exists(directory)
                                                    ? "set CONSUL_SNAPSHOT_URL to a directory"
                                                    : "create " + directory + ", or mount it into the container"));
        }
    }
}
