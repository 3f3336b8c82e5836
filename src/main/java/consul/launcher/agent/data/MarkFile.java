package consul.launcher.agent.data;

import java.io.IOException;

/// An empty marker file in the data directory, which keeps a fact for the next start of the launcher.
public record MarkFile(LauncherFiles files, String name) {

    /// The server started without raft data, and has no raft configuration yet. The directory `raft` doesn't show that,
    /// since Consul fills it at its first start.
    public static MarkFile deferredBootstrap(LauncherFiles files) {
        return new MarkFile(files, "launcher/founder");
    }

    /// The server has followed the leader of another cluster. This can be detected only until that leader's log is
    /// longer than the server's own.
    public static MarkFile diverged(LauncherFiles files) {
        return new MarkFile(files, "launcher/diverged");
    }

    /// A task that had passed its health check found the quorum lost, and the server hasn't worked since.
    public static MarkFile quorumLost(LauncherFiles files) {
        return new MarkFile(files, "launcher/quorum-lost");
    }

    /// If the file can't be checked, assumes that there is none.
    public boolean exists() {
        try {
            return files.files().exists(name);
        } catch (IOException e) {
            return false;
        }
    }

    public void write() throws IOException {
        files.write(name, "");
    }

    public void delete() throws IOException {
        files.delete(name);
    }
}
