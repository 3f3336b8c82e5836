package consul.launcher.agent.data;

import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.files.NoFollow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps a [CheckCopy] of stored checks while Consul starts. Consul deletes a stored check that its configuration
/// defines too.
///
/// Each step opens and syncs its directories once for all checks, since the instance has no agent until Consul has
/// started.
public record CheckCopies(DataFiles files) {

    private static final String ORIGINALS = "checks";
    private static final String STATES = "state";
    private static final String COPIES = "launcher";

    /// The copies are on disk when this returns.
    ///
    /// @param checks at least one
    public void keep(List<StoredCheck> checks) throws IOException {
        files.createDirectory(COPIES);
        try (HeldDirectory originals = files.openDirectory(ORIGINALS);
                HeldDirectory copies = files.openDirectory(COPIES)) {
            // All copies come first, since a full disk may have no room for the marks.
            for (StoredCheck check : checks) {
                new CheckCopy(check.file(), originals, /* states= */ null, copies).create();
            }
            createStates(originals.path());
            try (HeldDirectory states = openStates(originals)) {
                for (StoredCheck check : checks) {
                    new CheckCopy(check.file(), originals, states, copies).tryMark();
                }
                if (states != null) {
                    files.sync(states);
                }
                files.sync(copies);
            }
        }
    }

    /// Whether a handover has begun and isn't finished.
    boolean exist() {
        return !kept().isEmpty();
    }

    /// Whether Consul has deleted the original of every copy. Stays true when checks are registered again.
    public boolean areOriginalsGone() throws IOException {
        try (HeldDirectory originals = files.openDirectory(ORIGINALS);
                HeldDirectory copies = files.openDirectory(COPIES)) {
            for (String hash : kept()) {
                if (new CheckCopy(hash, originals, /* states= */ null, copies).isStored()) {
                    return false;
                }
            }
            return true;
        }
    }

    /// Turns the copies into stored checks again, except for checks that were registered anew or deregistered since.
    public void putBack() throws IOException {
        if (!exist()) {
            return;
        }
        files.createDirectory(ORIGINALS);
        try (HeldDirectory originals = files.openDirectory(ORIGINALS);
                HeldDirectory states = openStates(originals);
                HeldDirectory copies = files.openDirectory(COPIES)) {
            List<CheckCopy> all = kept().stream()
                    .map(hash -> new CheckCopy(hash, originals, states, copies))
                    .toList();
            store(all, originals);
            for (CheckCopy copy : all) {
                copy.delete();
            }
            files.sync(copies);
        }
    }

    private void store(List<CheckCopy> copies, HeldDirectory originals) throws IOException {
        List<CheckCopy> stored = new ArrayList<>();
        for (CheckCopy copy : copies) {
            if (copy.tryStore()) {
                stored.add(copy);
            }
        }
        files.sync(originals);
        // A deregistration that was under way has found no file to delete.
        for (CheckCopy copy : stored) {
            copy.withdrawIfDeregistered();
        }
    }

    private List<String> kept() {
        return ConsulFiles.entries(files.data().resolve(COPIES)).stream()
                .flatMap(file -> CheckCopy.hashOf(file.getFileName().toString()).stream())
                .distinct()
                .toList();
    }

    /// Consul creates this directory only for a TTL check. It gets its name last, since Consul can't deregister any
    /// check while the directory is another user's.
    private static void createStates(Path originals) {
        Path states = originals.resolve(STATES);
        if (Files.exists(states, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        Path parent = originals.resolve(".");
        Path partial = originals.resolve(STATES + ".part");
        try {
            Files.deleteIfExists(partial);
            Files.createDirectory(partial);
            NoFollow.copyAttributes(NoFollow.attributes(parent), partial);
            if (NoFollow.uid(partial) == NoFollow.uid(parent)) {
                Files.move(partial, states);
            }
        } catch (IOException e) {
            // As on a full disk. The copies go without marks, which is better than checks that begin critical.
        }
    }

    private static @Nullable HeldDirectory openStates(HeldDirectory originals) throws IOException {
        Path states = originals.path().resolve(STATES);
        return Files.isDirectory(states, LinkOption.NOFOLLOW_LINKS) ? HeldDirectory.open(states) : null;
    }
}
