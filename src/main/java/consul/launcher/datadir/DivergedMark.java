package consul.launcher.datadir;

import java.io.IOException;

/// The file `launcher/diverged`. It marks a server that has followed the leader of another cluster. That shows only
/// until the leader's log has outgrown the server's own.
public record DivergedMark(RecoveryFiles files) {

    private static final String FILE = "launcher/diverged";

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
