package consul.launcher.agent.data;

import consul.launcher.common.files.DirectoryListing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/// The file `launcher/raft-empty-since`. It marks a server that started with an empty raft directory, until it has
/// joined a cluster.
public record NewServerMark(Path data) {

    private static final String FILE = "launcher/raft-empty-since";

    /// When this server started without raft data; empty if it has the data of an existing cluster.
    public Optional<Instant> emptySince(Instant now) {
        Path raft = data.resolve("raft");
        try {
            boolean isEmpty = Files.notExists(raft) || DirectoryListing.of(raft).isEmpty();
            return isEmpty ? Optional.of(now) : read();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// Empty if the file is missing or holds no time.
    public Optional<Instant> read() throws IOException {
        try {
            return new LauncherFiles(data).read(FILE).map(Instant::parse);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    public void write(Instant since) throws IOException {
        if (!read().equals(Optional.of(since))) {
            new LauncherFiles(data).write(FILE, since + "\n");
        }
    }

    public void delete() throws IOException {
        new LauncherFiles(data).delete(FILE);
    }
}
