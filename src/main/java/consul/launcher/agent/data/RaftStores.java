package consul.launcher.agent.data;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/// The two places where a server may keep its raft log. If `raft/raft.db` exists, every Consul ignores `raft/wal`.
public record RaftStores(Path data) {

    /// Consul allocates each segment of its write-ahead log at once.
    public static final long WAL_SEGMENT = 64 << 20;

    /// A segment's header is followed by frames. Each begins with its type, which is 0 in unused space.
    private static final int FIRST_FRAME_AT = 32;

    /// Consul splits entries above 512 KiB, so each block of this size in the used part of a segment has a frame's
    /// header.
    private static final int BLOCK = 1 << 20;

    private static final int PAGE = 4 << 10;

    /// The bucket of `raft.db` that has the entries.
    private static final String LOG_BUCKET = "logs";

    /// The room that Consul needs to begin the log in that directory anew, as in a recovery or a restore.
    public static long newSegmentBytes(Path raft) {
        return Files.exists(raft.resolve("wal")) ? WAL_SEGMENT : 0;
    }

    /// BoltDB's file.
    public Path bolt() {
        return data.resolve("raft/raft.db");
    }

    /// The directory of the write-ahead log.
    public Path wal() {
        return data.resolve("raft/wal");
    }

    public boolean boltExists() {
        return Files.exists(bolt());
    }

    /// False if the file can't be read.
    public boolean isBoltEmpty() {
        return BoltFile.isEmpty(bolt(), LOG_BUCKET);
    }

    public boolean walHasEntries() {
        return segments().stream().anyMatch(RaftStores::hasFrame);
    }

    /// An upper bound of the bytes that the log's entries take.
    long logBytes() {
        long bytes = bolt().toFile().length();
        List<Path> segments = segments();
        for (Path segment : segments) {
            bytes += segment.equals(segments.getLast())
                    ? usedBytes(segment)
                    : segment.toFile().length();
        }
        return bytes;
    }

    /// The oldest first: a segment's name begins with its first index.
    private List<Path> segments() {
        return ConsulFiles.entries(wal()).stream()
                .filter(file -> file.toString().endsWith(".wal"))
                .sorted()
                .toList();
    }

    /// Consul allocates a segment's 64 MiB at once, so the used part ends at the first block of zeros.
    private static long usedBytes(Path segment) {
        long length = segment.toFile().length();
        try (InputStream in = ConsulFiles.open(segment)) {
            long used = 0;
            while (used + BLOCK <= length) {
                if (isBlockEmpty(in)) {
                    return used;
                }
                used += BLOCK;
            }
            return length;
        } catch (IOException e) {
            return length;
        }
    }

    /// Moves on to the next block.
    private static boolean isBlockEmpty(InputStream in) throws IOException {
        for (int read = 0; read < BLOCK; read += PAGE) {
            if (!Arrays.equals(in.readNBytes(PAGE), new byte[PAGE])) {
                in.skipNBytes(BLOCK - read - PAGE);
                return false;
            }
        }
        return true;
    }

    private static boolean hasFrame(Path segment) {
        try (InputStream in = ConsulFiles.open(segment)) {
            in.skipNBytes(FIRST_FRAME_AT);
            return in.read() > 0;
        } catch (IOException e) {
            return false;
        }
    }
}
