package consul.launcher.host.container;

import consul.launcher.common.files.FileErrors;
import consul.launcher.common.files.NoFollow;
import consul.launcher.common.log.ResourceLimits;
import consul.launcher.common.variable.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// One change to make before Consul starts. Steps are planned first, so that `plan` can show them, and are applied only
/// if the launch plan has no problems.
///
/// @param detail the end of the description. It never contains a file's content, which may hold secrets
/// @param needed whether the start fails without it
/// @param remedy what to do if it fails
public record SetupStep(Action action, Path path, String detail, boolean needed, String remedy, Change change) {

    /// The kinds of changes, as `plan --json` names them.
    public enum Action {
        CREATE_DIRECTORY("create directory "),
        CHANGE_OWNER("change owner of "),
        WRITE("write "),
        REMOVE("remove "),
        RUN("run setcap " + CAPABILITY + " ");

        private final String verb;

        Action(String verb) {
            this.verb = verb;
        }
    }

    /// Makes the change.
    public interface Change {
        void make(CommandRunner runner) throws IOException;
    }

    private static final String CAPABILITY = "cap_net_bind_service=+ep";

    /// A description for messages, in the imperative.
    public String description() {
        return action.verb + path + detail;
    }

    /// Makes the change. If that fails and the start can do without it, that is only a warning.
    ///
    /// @return the problem that ends the start
    public Optional<Problem> apply(CommandRunner runner, Consumer<String> warnings) {
        try {
            change.make(runner);
            return Optional.empty();
        } catch (IOException e) {
            String what = "can't " + description() + ": " + FileErrors.describe(e);
            String todo = ResourceLimits.describe(e).orElse(remedy);
            if (needed) {
                return Optional.of(new Problem(what, todo));
            }
            warnings.accept(what + "; continuing without that: " + todo);
            return Optional.empty();
        }
    }

    /// The same step, but the start goes on if it fails.
    SetupStep optional() {
        return new SetupStep(action, path, detail, false, remedy, change);
    }

    static SetupStep createDirectory(Path path, Optional<FileOwner> owner) {
        return new SetupStep(Action.CREATE_DIRECTORY, path, owned(owner), true, mount(path), _ -> create(path, owner));
    }

    static SetupStep changeOwner(Path path, FileOwner owner) {
        return new SetupStep(Action.CHANGE_OWNER, path, " to " + owner, true, mount(path), _ -> {
            owner.chownDirectory(path);
            DataDirectoryLock.chownToDirectoryOwner(path);
        });
    }

    /// Removes a file or directory that an earlier launcher has generated.
    static SetupStep remove(Path path) {
        return new SetupStep(
                Action.REMOVE,
                path,
                ", which an earlier launcher has generated",
                true,
                "remove it yourself",
                _ -> NoFollow.deleteTree(path));
    }

    /// Creates the directory too, if no earlier step has.
    static SetupStep writeLocalConfig(ConfigFile file, String content, Optional<FileOwner> owner, int mode) {
        Path directory = file.path().resolveSibling("");
        return new SetupStep(
                Action.WRITE,
                file.path(),
                " from CONSUL_LOCAL_CONFIG, mode 0" + Integer.toOctalString(mode) + owned(owner),
                true,
                "make its directory writable, or put the configuration there as a file ("
                        + FileOwner.describe(FileOwner.nearestExisting(directory)) + ")",
                _ -> {
                    if (!Files.isDirectory(directory)) {
                        create(directory, owner);
                    }
                    file.write(content, owner, mode);
                });
    }

    static SetupStep writeSecrets(GeneratedFiles files, GeneratedConfig secrets, Privileges reader) {
        return new SetupStep(
                Action.WRITE,
                files.path(GeneratedFiles.SECRETS),
                " (" + secrets + "), mode 0600" + owned(FileOwner.of(reader)),
                true,
                "make room there, and give a launcher that is root the capability CHOWN",
                new PassedSecrets(files, secrets, reader));
    }

    /// Gives the Consul binary the capability to listen at ports below 1024.
    static SetupStep allowPrivilegedPorts(Path binary) {
        return new SetupStep(
                Action.RUN,
                binary,
                "",
                true,
                "allow the capabilities SETFCAP and NET_BIND_SERVICE and a root file system that isn't read-only, or unset"
                        + " CONSUL_ALLOW_PRIVILEGED_PORTS and use ports above 1023",
                runner -> {
                    CommandRunner.Result result = runner.run(List.of("setcap", CAPABILITY, binary.toString()));
                    if (result.exitCode() != 0) {
                        throw new IOException("exit code " + result.exitCode() + ", "
                                + result.output().strip());
                    }
                });
    }

    private static void create(Path directory, Optional<FileOwner> owner) throws IOException {
        if (owner.isPresent()) {
            // Throws if the path leads through a link that must not be followed.
            FileOwner.resolveTrustedLinks(FileOwner.nearestExisting(directory));
        }
        Files.createDirectories(directory);
        if (owner.isPresent()) {
            owner.get().chownDirectory(directory);
        }
    }

    private static String owned(Optional<FileOwner> owner) {
        return owner.map(it -> ", owner " + it).orElse("");
    }

    private static String mount(Path path) {
        return "mount a directory that the Consul user owns (now " + FileOwner.describe(FileOwner.nearestExisting(path))
                + ")";
    }
}
