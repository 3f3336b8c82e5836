package consul.launcher.datadir;

import java.io.IOException;

/// The file `launcher/founder`. It marks a server that began without raft data, until it has a raft configuration.
/// The directory `raft` can't tell that, since Consul fills it at its first start.
public record BootstrapMark(RecoveryFiles files) {

    private static final String FILE = "launcher/founder";

    /// If the file can't be checked, assumes that there is none.
    public boolean exists() {
        try {
            return files.files().exists(FILE);
        } catch (IOException e) {
            return false;
        }
    }

    public void write() throws IOException {
        files.write(FILE, "");
    }

    public void delete() throws IOException {
        files.delete(FILE);
    }
}
