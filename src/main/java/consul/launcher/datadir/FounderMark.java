package consul.launcher.datadir;

import java.io.IOException;
import java.nio.file.Path;

/// The file `launcher/founder`. It marks a server that began without raft state, until it is known that its cluster
/// isn't an empty one in the place of one that has data.
public record FounderMark(RecoveryFiles files) {

    private static final String FILE = "launcher/founder";

    /// If the file can't be checked, assumes that there is none.
    public boolean exists() {
        try {
            return files.files().exists(FILE);
        } catch (IOException e) {
            return false;
        }
    }

    public Path path() {
        return files.path(FILE);
    }

    public void write() throws IOException {
        files.write(FILE, "");
    }

    public void delete() throws IOException {
        files.delete(FILE);
    }
}
