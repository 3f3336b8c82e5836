package consul.launcher.operator.raft;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.RaftStores;
import consul.launcher.agent.data.SnapshotRoom;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.files.DirectoryListing;
import consul.launcher.common.files.FileErrors;
import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.files.NoFollow;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// The [RaftCopier] for real files. It follows no link, since it may run as root among the files of Consul's user.
public final class DiskRaftCopier implements RaftCopier {

    /// File times are coarse: a file can change twice within this time and keep its time.
    private static final Duration TIME_RESOLUTION = Duration.ofSeconds(2);

    private static final int BLOCK = 64 << 10;

    /// The copy is synced after so many bytes, so that the time limit includes the disk's work.
    private static final long SYNC_INTERVAL = 32 << 20;

    private static final FileAttribute<Set<PosixFilePermission>> PRIVATE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final DataFiles files;
    /// By the system's clock, as file times are.
    private Instant previousPassBegan = Instant.EPOCH;

    public DiskRaftCopier(DataFiles files) {
        this.files = files;
    }

    @Override
    public void update(String copy, Pass pass, BooleanSupplier isLate) throws IOException {
        Instant began = Instant.now();
        boolean isNew = !files.exists(copy);
        try (HeldDirectory raft = files.openDirectory("raft");
                HeldDirectory data = files.openDirectory("")) {
            if (isNew) {
                requireSpace(raft.path());
                Files.createDirectory(data.path().resolve(copy), PRIVATE);
            }
            try (HeldDirectory target = HeldDirectory.open(data.path().resolve(copy))) {
                copyDirectory(raft.path(), target.path(), pass, isLate);
                target.sync();
            }
        } catch (FileSystemException e) {
            throw new IOException(files.data().resolve(copy) + ": " + FileErrors.describe(e), e);
        }
        previousPassBegan = began;
    }

    /// Consul must take its snapshot even if no copy can be kept, and a copy must not use up the disk space that a
    /// recovery needs. A disk without room for the snapshot has none for a recovery either.
    @Override
    public ApiAnswer<?> keepSnapshot(Agents agents) {
        Optional<String> lack = SnapshotRoom.measure(files.data()).lackInData();
        if (lack.isPresent()) {
            return new ApiAnswer.Refused<>(NO_ROOM, lack.get());
        }
        try (HeldDirectory raft = files.openDirectory("raft")) {
            if (files.data().toFile().getUsableSpace() > 4 * sizeOf(raft.path()) + RaftStores.WAL_SEGMENT) {
                return new OutageSnapshot(files).take(agents);
            }
        } catch (IOException e) {
            // The snapshot is taken below.
        }
        return agents.takeSnapshot(OutageSnapshot.NOWHERE);
    }

    @Override
    public void requireRoomForConsul() throws IOException {
        try (HeldDirectory raft = files.openDirectory("raft")) {
            // The state is no larger than the snapshots and the log that it is made of.
            long needed = sizeOf(raft.path()) + RaftStores.newSegmentBytes(raft.path());
            long space = raft.path().toFile().getUsableSpace();
            if (space < needed) {
                throw new IOException("beside the copy, Consul needs up to " + needed + " bytes in " + raftPath()
                        + " to apply peers.json, free are " + space);
            }
        }
    }

    private static long sizeOf(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory.resolve("."))) {
            return all.map(Path::toFile)
                    .filter(File::isFile)
                    .mapToLong(File::length)
                    .sum();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void requireSpace(Path raft) throws IOException {
        long size = sizeOf(raft);
        long space = Files.getFileStore(files.data()).getUsableSpace();
        if (space < size + size / 10) {
            throw new IOException("a copy of " + raftPath() + " needs " + size + " bytes, free are " + space);
        }
    }

    /// Copies what is new or changed, and deletes what is gone.
    ///
    /// @param from a directory that is held open
    /// @param to a directory that only this process's user may enter
    private void copyDirectory(Path from, Path to, Pass pass, BooleanSupplier isLate) throws IOException {
        Set<Path> gone = new HashSet<>(DirectoryListing.of(to));
        for (Path source : DirectoryListing.of(from)) {
            Path target = to.resolve(source.getFileName());
            boolean wasCopied = gone.remove(target);
            PosixFileAttributes original = NoFollow.attributes(source);
            if (original.isDirectory()) {
                if (!wasCopied) {
                    Files.createDirectory(target, PRIVATE);
                }
                try (HeldDirectory inner = HeldDirectory.open(source)) {
                    copyDirectory(inner.path(), target, pass, isLate);
                }
            } else if (!original.isRegularFile()) {
                // Copying a link wouldn't save the data behind it.
                throw new IOException(
                        source.getFileName() + " in " + raftPath() + " is neither a file nor a directory");
            } else if (!wasCopied || !isUpToDate(original, NoFollow.attributes(target))) {
                Files.deleteIfExists(target);
                copyFile(source, target, isLate);
                requireOwnDirectory(to, target);
                NoFollow.copyAttributes(original, target);
            }
        }
        for (Path path : gone) {
            NoFollow.deleteTree(path);
        }
        if (pass == Pass.LAST) {
            NoFollow.copyAttributes(NoFollow.attributes(from.resolve(".")), to.resolve("."));
        }
    }

    private boolean isUpToDate(PosixFileAttributes original, PosixFileAttributes copy) {
        return original.size() == copy.size()
                && original.lastModifiedTime().equals(copy.lastModifiedTime())
                && original.lastModifiedTime().toInstant().isBefore(previousPassBegan.minus(TIME_RESOLUTION));
    }

    /// Blocks of zeros become holes, since Consul preallocates the segments of its write-ahead log.
    private static void copyFile(Path source, Path target, BooleanSupplier isLate) throws IOException {
        try (FileChannel from = FileChannel.open(source, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
                FileChannel to = FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            long size = from.size();
            if (size > 0) {
                // Sets the length, in case the file ends with a hole.
                writeAt(to, ByteBuffer.allocate(1), size - 1);
            }
            ByteBuffer zeros = ByteBuffer.allocate(BLOCK);
            ByteBuffer block = ByteBuffer.allocate(BLOCK);
            long position = 0;
            while (position < size) {
                int length = from.read(block.clear(), position);
                if (length <= 0) {
                    throw new IOException(source.getFileName() + " became shorter while it was copied");
                }
                block.flip();
                if (!block.equals(zeros.slice(0, length))) {
                    writeAt(to, block, position);
                }
                position += length;
                if (position % SYNC_INTERVAL < BLOCK || position >= size) {
                    to.force(true);
                    if (isLate.getAsBoolean()) {
                        throw new IOException("copying " + source.getFileName() + " takes too long");
                    }
                }
            }
        }
    }

    private static void writeAt(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
        channel.position(position);
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /// In a directory of another user, that user could swap a file for one of root's just before root changes its
    /// owner. This process's user is read from a file that the process has just created, since NFS may map root to
    /// another user.
    private void requireOwnDirectory(Path directory, Path justMade) throws IOException {
        int owner = NoFollow.uid(directory.resolve("."));
        int self = NoFollow.uid(justMade);
        if (owner != self) {
            throw new IOException("the copy of " + raftPath() + " belongs to user " + owner + " and not to " + self
                    + ", which this launcher runs as: give it to that user");
        }
    }

    private Path raftPath() {
        return files.data().resolve("raft");
    }
}
