package consul.launcher.host.container;

import consul.launcher.common.files.KernelFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// A user other than the launcher's own, with all its groups.
public record UserIds(int uid, Set<Integer> gids) {

    /// The effective user of a process; empty if the process has ended.
    ///
    /// @param process its directory in `/proc`
    public static Optional<UserIds> of(Path process) {
        List<Integer> uids = numbers(process, "Uid:");
        if (uids.isEmpty()) {
            return Optional.empty();
        }
        Set<Integer> gids = new HashSet<>(numbers(process, "Gid:"));
        gids.addAll(numbers(process, "Groups:"));
        // The last of the four ids is the one for files.
        return Optional.of(new UserIds(uids.getLast(), gids));
    }

    private static List<Integer> numbers(Path process, String field) {
        String text = KernelFile.field(process.resolve("status"), field).orElse("");
        return Stream.of(text.split("\\s+"))
                .filter(word -> !word.isEmpty())
                .map(Integer::parseUnsignedInt)
                .toList();
    }

    /// Why this user can't read a file that root can read; empty if the file's mode allows it, or can't be checked.
    public Optional<String> refusalToRead(Path file) {
        try {
            int mode = (Integer) Files.getAttribute(file, "unix:mode");
            if (uid == 0 || (mode & readBit(FileOwner.of(file))) != 0) {
                return Optional.empty();
            }
            return Optional.of(file + " (" + FileOwner.describe(file) + ") can't be read by uid " + uid);
        } catch (IOException e) {
            // Consul reports a file that is missing or broken.
            return Optional.empty();
        }
    }

    /// The bit of a file's mode that lets this user read it: the owner's, the group's, or that of all others.
    private int readBit(FileOwner owner) {
        if (owner.uid() == uid) {
            return 0400;
        }
        return gids.contains(owner.gid()) ? 0040 : 0004;
    }
}
