package consul.launcher.host.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/// Closes a server's `raft` and its copies to other users. Consul lets everybody read the tokens and values in it.
///
/// Consul's user makes the change. Root would need the capability FOWNER, could be misled by a link, and could lock
/// Consul out of a directory that another user owns.
public record RaftPermissions(Privileges user, CommandRunner runner) {

    /// Creates `raft` if it is missing. Later copies get its mode.
    private static final String SCRIPT = "mkdir -p -m 700 \"$1\" && chmod go= \"$1\"*";

    public void restrict(Path raft) throws IOException {
        if (isPrivate(raft)) {
            return;
        }
        List<String> command = new ArrayList<>();
        if (user instanceof Privileges.Dropped consul) {
            command.addAll(consul.prefix());
        }
        command.addAll(
                List.of("/bin/sh", "-c", SCRIPT, "sh", raft.toAbsolutePath().toString()));
        CommandRunner.Result result = runner.run(command);
        if (result.exitCode() != 0) {
            throw new IOException(result.output().strip());
        }
    }

    private static boolean isPrivate(Path raft) throws IOException {
        return Files.exists(raft)
                && PosixFilePermissions.toString(Files.getPosixFilePermissions(raft))
                        .endsWith("------");
    }
}
