package consul.launcher.agent.data;

import java.io.IOException;
import java.util.List;

/// Keeps the files of stored checks in `launcher/check-HASH` while Consul starts. Consul deletes a stored check that
/// its
/// configuration defines too. The copies are hard links, so a file comes back with its owner and its mode.
public record CheckCopies(DataFiles files) {

    private static final String COPY = "check-";

    public void keep(StoredCheck check) throws IOException {
        files.linkIfMissing(original(check.file()), copy(check.file()));
    }

    /// Whether Consul has deleted the original of every copy.
    public boolean areOriginalsGone() throws IOException {
        for (String file : kept()) {
            if (files.exists(original(file))) {
                return false;
            }
        }
        return true;
    }

    /// Turns the copies into stored checks again. A check that was registered anew since keeps its new file.
    public void putBack() throws IOException {
        for (String file : kept()) {
            files.linkIfMissing(copy(file), original(file));
            files.delete(copy(file));
        }
    }

    private List<String> kept() {
        return ConsulFiles.entries(files.data().resolve("launcher")).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.startsWith(COPY))
                .map(name -> name.substring(COPY.length()))
                .toList();
    }

    private static String original(String file) {
        return "checks/" + file;
    }

    private static String copy(String file) {
        return "launcher/" + COPY + file;
    }
}
