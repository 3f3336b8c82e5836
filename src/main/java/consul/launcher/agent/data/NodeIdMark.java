package consul.launcher.agent.data;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/// The file `launcher/node-id-made`: a server's node id, and when Consul generated it.
///
/// The time of Consul's file `node-id` shows that only to a launcher that saw the server start without an id. A copy of
/// the file is younger than its id, and so is the file of an id that Consul derives from the host.
public final class NodeIdMark {

    private static final String FILE = "launcher/node-id-made";
    private static final String NODE_ID = "node-id";

    private final LauncherFiles files;
    private boolean isPending;

    /// @param isNewNode whether Consul generates a random id at this start. Otherwise nothing is written
    public NodeIdMark(LauncherFiles files, boolean isNewNode) {
        this.files = files;
        this.isPending = isNewNode;
    }

    /// Writes the mark once Consul has stored its id.
    public synchronized void poll() {
        if (!isPending) {
            return;
        }
        try {
            Optional<String> id = files.read(NODE_ID);
            if (id.isPresent()) {
                files.write(FILE, id.get() + " " + files.files().writtenAt(NODE_ID) + "\n");
                isPending = false;
            }
        } catch (IOException e) {
            // The next poll tries again. Without the mark, a recovery plan says that its loss is unknown.
        }
    }

    /// When this raft id was generated. Empty if the mark is missing, damaged, or that of another id.
    public static Optional<Instant> madeAt(LauncherFiles files, String raftId) throws IOException {
        try {
            String[] words = files.read(FILE).orElse("").split(" ", -1);
            if (words.length != 2 || !words[0].equals(raftId)) {
                return Optional.empty();
            }
            return Optional.of(Instant.parse(words[1]));
        } catch (DataFiles.DamagedFileException | DateTimeException e) {
            return Optional.empty();
        }
    }
}
