package consul.launcher.agent.data;

import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.files.NoFollow;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The hard links that keep one stored check, `checks/HASH`, through a handover. They show what has become of the
/// check, however late the launcher looks.
///
/// - `launcher/check-HASH` is the copy. If `checks/HASH` is another file, the check was registered anew.
/// - `checks/state/HASH` is the mark. Consul deletes that name when any check is deregistered, but not at its start.
///   It reads the file only for a TTL check, and then takes a mark for an expired heartbeat.
/// - `launcher/marked-HASH` says that the mark was made. A copy of format 7 has none.
final class CheckCopy {

    private static final String COPY = "check-";
    private static final String MARKED = "marked-";

    private final Path original;
    private final Path copy;
    private final Path marked;
    private final @Nullable Path mark;

    /// @param states null to go without the mark
    CheckCopy(String hash, HeldDirectory originals, @Nullable HeldDirectory states, HeldDirectory copies) {
        this.original = originals.path().resolve(hash);
        this.copy = copies.path().resolve(COPY + hash);
        this.marked = copies.path().resolve(MARKED + hash);
        this.mark = states == null ? null : states.path().resolve(hash);
    }

    /// Empty if this name in `launcher` belongs to no copy.
    static Optional<String> hashOf(String name) {
        return Stream.of(COPY, MARKED)
                .filter(name::startsWith)
                .map(prefix -> name.substring(prefix.length()))
                .findFirst();
    }

    void create() throws IOException {
        Files.createLink(copy, original);
    }

    void tryMark() throws IOException {
        if (mark == null) {
            return;
        }
        try {
            // A check that once was a TTL check still has its last heartbeat there.
            Files.deleteIfExists(mark);
            Files.createLink(mark, copy);
            Files.createLink(marked, copy);
        } catch (IOException e) {
            // As on a full disk. The copy works without the mark.
            if (isSameFile(mark, copy)) {
                Files.delete(mark);
            }
        }
    }

    /// Whether Consul's stored check is this very file.
    boolean isStored() throws IOException {
        return isSameFile(original, copy);
    }

    /// @return false if the check has a file already, or was deregistered
    boolean tryStore() throws IOException {
        if (Files.notExists(copy, LinkOption.NOFOLLOW_LINKS) || isDeregistered()) {
            return false;
        }
        try {
            Files.createLink(original, copy);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }

    void withdrawIfDeregistered() throws IOException {
        if (isDeregistered() && isStored()) {
            Files.deleteIfExists(original);
        }
    }

    /// The copy goes first, so that a launcher that is killed here leaves nothing to store.
    void delete() throws IOException {
        Files.deleteIfExists(copy);
        if (mark != null && isSameFile(mark, marked)) {
            Files.deleteIfExists(mark);
        }
        Files.deleteIfExists(marked);
    }

    private boolean isDeregistered() throws IOException {
        return mark != null && isSameFile(marked, copy) && !isSameFile(mark, copy);
    }

    /// False if either is missing. Follows no symbolic link.
    private static boolean isSameFile(Path one, Path other) throws IOException {
        try {
            return NoFollow.attributes(one)
                    .fileKey()
                    .equals(NoFollow.attributes(other).fileKey());
        } catch (NoSuchFileException e) {
            return false;
        }
    }
}
