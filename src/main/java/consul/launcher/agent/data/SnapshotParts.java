package consul.launcher.agent.data;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import consul.launcher.common.files.DirectoryListing;
import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.files.NoFollow;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/// The files that stay when a raft snapshot is interrupted. Consul neither reads nor deletes them, and they can be as
/// large as its state.
///
/// @param since only snapshots that were begun at this time or later count
public record SnapshotParts(DataFiles files, Instant since) {

    /// Raft names a snapshot by its term, its index, and the milliseconds since the epoch.
    private static final Pattern NAME = Pattern.compile("\\d+-(?<index>\\d{1,18})-(?<millis>\\d{1,18})(\\.tmp)?");

    /// An archive begins with a tar header of 512 bytes and `meta.json`, which names the snapshot in its second field.
    private static final int ARCHIVE_HEAD = 640;

    /// The time for which a snapshot may stay unfinished after its last write.
    private static final Duration LONGEST_SYNC = Duration.ofMinutes(1);

    /// The highest index among a server's raft snapshots that are finished or being written; 0 without one. It lies
    /// beyond the server's log while a snapshot from the leader is received or loaded.
    public static long highestIndex(Path data) {
        return ConsulFiles.entries(data.resolve("raft/snapshots")).stream()
                .filter(snapshot -> !snapshot.toString().endsWith(".tmp") || isBeingWritten(snapshot))
                .map(snapshot -> NAME.matcher(snapshot.getFileName().toString()))
                .filter(Matcher::matches)
                .mapToLong(name -> Long.parseLong(name.group("index")))
                .max()
                .orElse(0);
    }

    /// On a full disk each attempt to receive a snapshot leaves an empty file.
    private static boolean isBeingWritten(Path snapshot) {
        File state = snapshot.resolve("state.bin").toFile();
        Instant written = Instant.ofEpochMilli(state.lastModified());
        return state.length() > 0 && written.plus(LONGEST_SYNC).isAfter(Instant.now());
    }

    /// How much raft has written of the snapshots that it hasn't finished.
    public long unfinishedBytes() {
        Path snapshots = files.data().resolve("raft/snapshots");
        return recentNames(ConsulFiles.entries(snapshots)).stream()
                .filter(name -> name.endsWith(".tmp"))
                .mapToLong(name ->
                        snapshots.resolve(name).resolve("state.bin").toFile().length())
                .sum();
    }

    /// Deletes the directories `raft/snapshots/*.tmp`. Consul must have ended, or given the snapshot up.
    public void deleteUnfinished() throws IOException {
        try (HeldDirectory raft = files.openDirectory("raft");
                HeldDirectory snapshots = HeldDirectory.open(raft.path().resolve("snapshots"))) {
            for (String name : recentNames(DirectoryListing.of(snapshots.path()))) {
                if (name.endsWith(".tmp")) {
                    emptyState(snapshots.path().resolve(name));
                    NoFollow.deleteTree(snapshots.path().resolve(name));
                }
            }
        } catch (NoSuchFileException e) {
            // This server has no raft data.
        }
    }

    /// Raft doesn't close a file that it has failed to write, so deleting that file alone would free no space.
    private static void emptyState(Path snapshot) throws IOException {
        try (HeldDirectory held = HeldDirectory.open(snapshot)) {
            Path state = held.path().resolve("state.bin");
            // With a second hard link it may be any other file.
            if (Files.isRegularFile(state, NOFOLLOW_LINKS)
                    && Files.getAttribute(state, "unix:nlink", NOFOLLOW_LINKS).equals(1)) {
                Files.write(state, new byte[0], StandardOpenOption.TRUNCATE_EXISTING, NOFOLLOW_LINKS);
            }
        }
    }

    /// Deletes the compressed copies that Consul was about to send to a caller. Consul must have ended. Others may
    /// share the directory, so a file is deleted only if its content names one of this server's snapshots.
    public void deleteArchives(Path temporaryDirectory) throws IOException {
        List<String> own = recentNames(ConsulFiles.entries(files.data().resolve("raft/snapshots")));
        if (own.isEmpty() || !Files.isDirectory(temporaryDirectory)) {
            return;
        }
        try (DirectoryStream<Path> archives = Files.newDirectoryStream(temporaryDirectory, SnapshotParts::isArchive)) {
            for (Path archive : archives) {
                String head = headOf(archive);
                if (own.stream().anyMatch(name -> head.contains("\"ID\":\"" + name + "\""))) {
                    Files.deleteIfExists(archive);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    /// Consul's name for it. A copy that a user has saved has another.
    private static boolean isArchive(Path file) {
        return file.getFileName().toString().matches("snapshot\\d+");
    }

    private List<String> recentNames(List<Path> snapshots) {
        return snapshots.stream()
                .map(snapshot -> snapshot.getFileName().toString())
                .filter(this::isRecent)
                .toList();
    }

    private boolean isRecent(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches() && Long.parseLong(parts.group("millis")) >= since.toEpochMilli();
    }

    /// An empty string if the file can't be read, or isn't compressed.
    private static String headOf(Path archive) {
        try (InputStream file = ConsulFiles.open(archive);
                InputStream tar = new GZIPInputStream(file)) {
            return new String(tar.readNBytes(ARCHIVE_HEAD), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
