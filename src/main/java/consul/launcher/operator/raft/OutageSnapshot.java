package consul.launcher.operator.raft;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.files.NoFollow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// The file `before-outage/state.snap`: a snapshot of this server's state at the beginning of the last outage. It is
/// still there if the leader of a new, empty cluster overwrites the raft log.
public record OutageSnapshot(DataFiles files) {

    public static final Path NOWHERE = Path.of("/dev/null");

    /// Only this process's user may enter it, so Consul's user can put no link in the file's place.
    private static final String DIRECTORY = LauncherFiles.BEFORE_OUTAGE;

    private static final String UNFINISHED = DIRECTORY + LauncherFiles.UNFINISHED;
    private static final String NAME = "state.snap";

    ApiAnswer<?> take(Agents agents) throws IOException {
        if (MarkFile.diverged(new LauncherFiles(files)).exists() && files.exists(DIRECTORY)) {
            // The file is the only copy of the state from before the server followed another cluster.
            return agents.takeSnapshot(NOWHERE);
        }
        files.delete(UNFINISHED);
        try (HeldDirectory data = files.openDirectory("")) {
            var onlyOwner = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
            Path partial = Files.createDirectory(data.path().resolve(UNFINISHED), onlyOwner);
            ApiAnswer<?> answer = download(agents, partial);
            if (answer instanceof Failed) {
                return answer;
            }
            files.delete(DIRECTORY);
            files.rename(UNFINISHED, DIRECTORY);
            return answer;
        } finally {
            files.delete(UNFINISHED);
        }
    }

    private static ApiAnswer<?> download(Agents agents, Path directory) throws IOException {
        try (HeldDirectory held = HeldDirectory.open(directory)) {
            Path file = Files.createFile(held.path().resolve(NAME));
            if (NoFollow.uid(held.path().resolve(".")) != NoFollow.uid(file)) {
                throw new IOException(DIRECTORY + " was replaced by a directory of another user");
            }
            return agents.takeSnapshot(file);
        }
    }
}
