package consul.launcher.datadir;

import consul.launcher.config.DirectoryListing;
import consul.launcher.config.FileErrors;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// The files in Consul's data directory, as far as recovery reads and changes them. Names are relative to it, like
/// `launcher/owner`. What is done in a directory is done while it is held open, and never through a link; see
/// [HeldDirectory].
public class DataFiles {

    /// No file that is read as a whole is larger; the launcher's heap is small.
    private static final int LARGEST = 1 << 20;

    /// The time of a change is that of a clock tick: a file that was changed just now may be changed again in the
    /// same.
    private static final Duration TICK = Duration.ofSeconds(2);

    private static final int BLOCK = 64 << 10;
    private static final long PIECE = 32 << 20;

    private static final FileAttribute<Set<PosixFilePermission>> PRIVATE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    final Path data;

    /// When the last copying began, in milliseconds.
    private long lastCopy;

    public DataFiles(Path data) {
        this.data = data;
    }

    /// Stands in the place of a small text file, and is none or larger than anything that the launcher writes.
    public static final class DamagedFileException extends IOException {

        private static final long serialVersionUID = 1;

        public DamagedFileException(String message) {
            super(message);
        }
    }

    private interface Action {
        /// @param file a path that is valid as long as the directory is held
        void on(HeldDirectory directory, Path file) throws IOException;
    }

    /// Errors name the file as the operator knows it.
    private void held(String name, Action action) throws IOException {
        Path file = data.resolve(name);
        try (HeldDirectory directory = open(name.contains("/") ? name.substring(0, name.indexOf('/')) : "")) {
            action.on(directory, directory.path().resolve(file.getFileName()));
        } catch (NoSuchFileException e) {
            throw e;
        } catch (FileSystemException e) {
            throw new IOException(file + ": " + FileErrors.describe(e), e);
        }
    }

    /// The data directory itself is the operator's, so links on the way to it are followed. A link `raft` to
    /// another volume is followed if root made it, or this launcher's user, or the owner of what it leads to:
    /// Consul's user may not have root read and write what it can't itself.
    private HeldDirectory open(String name) throws IOException {
        Path directory = data.toRealPath().resolve(name);
        if (!name.equals("raft") || !Files.isSymbolicLink(directory)) {
            return HeldDirectory.open(directory);
        }
        HeldDirectory raft = HeldDirectory.open(directory.toRealPath());
        Object maker = uid(directory);
        Object owner = uid(raft.path().resolve("."));
        if (!List.of(0, uid(Path.of("/proc/self/fd")), owner).contains(maker)) {
            raft.close();
            throw new IOException(
                    directory + " is a link that user " + maker + " made to a directory of user " + owner);
        }
        return raft;
    }

    private static Object uid(Path path) throws IOException {
        return Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
    }

    public Optional<String> read(String name) throws IOException {
        // An operator's order is looked for with every poll, and mostly there is none.
        if (Files.notExists(data.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        StringBuilder text = new StringBuilder();
        try {
            held(name, (_, file) -> text.append(read(name, file)));
            return Optional.of(text.toString());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private String read(String name, Path file) throws IOException {
        if (!attributes(file).isRegularFile()) {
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

    /// Opens a file for a lock, and creates it if it is missing.
    FileChannel openForLock(String name) throws IOException {
        Path file = Path.of(name);
        try (HeldDirectory directory = open(String.valueOf(file.getParent()))) {
            return FileChannel.open(
                    directory.path().resolve(file.getFileName()),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    LinkOption.NOFOLLOW_LINKS);
        }
    }

    /// When a file was last written.
    public Instant writtenAt(String name) throws IOException {
        Instant[] time = {Instant.EPOCH};
        held(name, (_, file) -> time[0] = attributes(file).lastModifiedTime().toInstant());
        return time[0];
    }

    private static PosixFileAttributes attributes(Path file) throws IOException {
        return Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    private static PosixFileAttributeView view(Path file) {
        return Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }

    /// Whether anything has the name, be it a link that leads nowhere.
    ///
    /// @throws IOException if that can't be found out: what can't be seen isn't absent
    public boolean exists(String name) throws IOException {
        try {
            held(name, (_, file) -> attributes(file));
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /// Replaces a file in one step.
    ///
    /// @param durable whether to wait for the disk; if not, the file may be an old one or empty after a power
    ///     failure
    public void write(String name, String text, boolean durable) throws IOException {
        createParent(data.resolve(name).resolveSibling(""));
        held(name, (directory, file) -> {
            Path partial = file.resolveSibling(file.getFileName() + ".part");
            Files.deleteIfExists(partial);
            try (FileChannel channel =
                    FileChannel.open(partial, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                writeAll(channel, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
                if (durable) {
                    channel.force(true);
                }
            }
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            if (durable) {
                directory.sync();
            }
        });
    }

    /// The data directory's owner gets it, so that a launcher that isn't root any more can write there.
    private void createParent(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            Files.createDirectories(directory);
            giveOwner(directory, attributes(data.resolve(".")));
        }
    }

    /// Gives a file or directory another name in its directory, in one step.
    public void rename(String from, String to) throws IOException {
        held(from, (directory, file) -> {
            Files.move(file, file.resolveSibling(Path.of(to).getFileName()), StandardCopyOption.ATOMIC_MOVE);
            directory.sync();
        });
    }

    /// Gives a file a second name, and every user the right to read it.
    ///
    /// @throws IOException also if anything has that name
    public void link(String from, String to) throws IOException {
        held(from, (directory, file) -> {
            view(file).setPermissions(PosixFilePermissions.fromString("rw-r--r--"));
            Files.createLink(file.resolveSibling(Path.of(to).getFileName()), file);
            directory.sync();
        });
    }

    public void delete(String name) throws IOException {
        if (exists(name)) {
            held(name, (directory, file) -> {
                deleteAll(file);
                directory.sync();
            });
        }
    }

    private static void deleteAll(Path path) throws IOException {
        if (attributes(path).isDirectory()) {
            try (HeldDirectory directory = HeldDirectory.open(path)) {
                for (Path each : DirectoryListing.of(directory.path())) {
                    deleteAll(each);
                }
            }
        }
        Files.deleteIfExists(path);
    }

    /// Makes a copy of the directory `raft`, or brings one up to date: copies what is new or changed, and deletes
    /// what is gone.
    ///
    /// @param last whether nothing changes `raft` any more: then the copy gets its owner
    /// @param late asked again and again; true ends the copying
    /// @throws IOException if it can't be copied, or there is no space or no time for it
    public void copyRaft(String copy, boolean last, BooleanSupplier late) throws IOException {
        long begin = System.currentTimeMillis();
        boolean begun = exists(copy);
        try (HeldDirectory raft = open("raft")) {
            if (!begun) {
                requireSpace(raft.path());
            }
            held(copy, (_, file) -> {
                if (!begun) {
                    Files.createDirectory(file, PRIVATE);
                }
                try (HeldDirectory target = HeldDirectory.open(file)) {
                    update(raft.path(), target.path(), last, late);
                    target.sync();
                }
            });
        }
        lastCopy = begin;
    }

    private void requireSpace(Path raft) throws IOException {
        long size;
        try (Stream<Path> all = Files.walk(raft.resolve("."))) {
            size = all.map(Path::toFile)
                    .filter(File::isFile)
                    .mapToLong(File::length)
                    .sum();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        long space = Files.getFileStore(data).getUsableSpace();
        if (space < size + size / 10) {
            throw new IOException("a copy of " + data.resolve("raft") + " needs " + size + " bytes, free are " + space);
        }
    }

    /// @param from held
    /// @param to a directory that only the launcher's user may look into
    private void update(Path from, Path to, boolean last, BooleanSupplier late) throws IOException {
        List<Path> gone = new ArrayList<>(DirectoryListing.of(to));
        for (Path source : DirectoryListing.of(from)) {
            Path target = to.resolve(source.getFileName());
            boolean known = gone.remove(target);
            PosixFileAttributes its = attributes(source);
            if (its.isDirectory()) {
                if (!known) {
                    Files.createDirectory(target, PRIVATE);
                }
                try (HeldDirectory inner = HeldDirectory.open(source)) {
                    update(inner.path(), target, last, late);
                }
            } else if (!its.isRegularFile()) {
                // A copy of a link would be none.
                throw new IOException(
                        source.getFileName() + " in " + data.resolve("raft") + " is no file and no directory");
            } else if (!known || !isUpToDate(its, attributes(target))) {
                Files.deleteIfExists(target);
                copy(source, target, late);
                requireOwn(to, target);
                give(target, its);
            }
        }
        for (Path each : gone) {
            deleteAll(each);
        }
        if (last) {
            give(to.resolve("."), attributes(from.resolve(".")));
        }
    }

    private boolean isUpToDate(PosixFileAttributes its, PosixFileAttributes copied) {
        return its.size() == copied.size()
                && its.lastModifiedTime().equals(copied.lastModifiedTime())
                && its.lastModifiedTime().toMillis() < lastCopy - TICK.toMillis();
    }

    /// Blocks of zeros become holes: the segments of a write-ahead log are long before they are full.
    private static void copy(Path source, Path target, BooleanSupplier late) throws IOException {
        try (FileChannel from = FileChannel.open(source, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
                FileChannel to = FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            long size = from.size();
            writeAll(to, ByteBuffer.allocate(size == 0 ? 0 : 1), size - 1); // for the length
            ByteBuffer zeros = ByteBuffer.allocate(BLOCK);
            ByteBuffer block = ByteBuffer.allocate(BLOCK);
            long at = 0;
            while (at < size) {
                int n = from.read(block.clear(), at);
                if (n <= 0) {
                    throw new IOException(source.getFileName() + " became shorter while it was copied");
                }
                if (!block.flip().equals(zeros.slice(0, n))) {
                    writeAll(to, block, at);
                }
                at += n;
                if (at % PIECE < BLOCK || at >= size) {
                    // In pieces, so that what is left to be written at the end is little.
                    to.force(at >= size);
                    if (late.getAsBoolean()) {
                        throw new IOException("copying " + source.getFileName() + " takes too long");
                    }
                }
            }
        }
    }

    private static void writeAll(FileChannel channel, ByteBuffer bytes, long at) throws IOException {
        for (long next = at; bytes.hasRemaining(); ) {
            next += channel.write(bytes, next);
        }
    }

    /// Another user could put a file of root in the place of one that root is to give away. The owner of a file
    /// that the launcher has just made tells its user, since a server of files may take root for another.
    private void requireOwn(Path directory, Path made) throws IOException {
        Object owner = uid(directory.resolve("."));
        if (!owner.equals(uid(made))) {
            throw new IOException("the copy of " + data.resolve("raft") + " belongs to user " + owner + " and not to "
                    + uid(made) + ", which this launcher runs as: give it to that user");
        }
    }

    /// Gives a copy the owner, the mode and the time of the original, as far as the launcher may.
    private static void give(Path copy, PosixFileAttributes its) throws IOException {
        view(copy).setTimes(its.lastModifiedTime(), null, null);
        // The mode first: once it is another user's, it may not be changed any more.
        view(copy).setPermissions(its.permissions());
        giveOwner(copy, its);
    }

    private static void giveOwner(Path made, PosixFileAttributes its) throws IOException {
        try {
            view(made).setGroup(its.group());
            view(made).setOwner(its.owner());
        } catch (FileSystemException e) {
            // The launcher isn't root.
        }
    }
}
