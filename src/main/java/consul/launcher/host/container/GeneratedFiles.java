package consul.launcher.host.container;

import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.files.NoFollow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The files that the launcher generates for one agent: its secrets, its TLS files, and the checks of a handover.
///
/// They have a directory of their own, and Consul gets them by `-config-file`. So no other agent reads or overwrites
/// them, whatever volumes it shares.
///
/// @param launcherUid owns the directory, while Consul's user owns the files
public record GeneratedFiles(Path directory, int launcherUid) {

    public static final String SECRETS = "secrets.json";
    public static final String REFILLED = "refilled.json";
    public static final String CHECKS = "checks.json";

    /// The file that held the secrets in the configuration directory, up to format 8.
    public static final String FORMER_SECRETS = "launcher-secrets.json";

    private static final String PREFIX = "consul-launcher-";

    /// Enough bytes for the secrets and a bundle of authorities.
    private static final long ROOM = 1 << 20;

    /// Stands for the mount namespace in the name of a directory that the agent's next start must find again.
    private static final String ANY_NAMESPACE = "0";

    /// The directory in the first of the [#places] that has room.
    public static GeneratedFiles of(Path proc, int launcherUid, Path data) {
        List<GeneratedFiles> places = places(proc, launcherUid, data);
        return places.stream().filter(GeneratedFiles::hasRoom).findFirst().orElse(places.getLast());
    }

    /// Where an agent's directory can be, best first:
    ///
    /// 1. `/dev`, if it is a tmpfs, as an OCI runtime makes one for each container. It is private, in memory, ends
    ///    with the container, and is writable under a read-only root. But only root may write there.
    /// 2. A directory of the image. It is private, but on the disk of the container's layer.
    /// 3. The data directory, if it is a tmpfs of its own. A tmpfs at `/tmp` or at the configuration directory
    ///    doesn't count, since it may be the host's or another agent's too.
    /// 4. `/dev/shm`. It is in memory, but ECS's `ipcMode` and each Kubernetes pod share it among containers, and
    ///    its mount looks the same either way.
    /// 5. The data directory, which every agent can write to.
    ///
    /// Agents that share memory may have the same paths, so there the name includes the mount namespace. Within a
    /// container, only one agent at a time has a data directory.
    ///
    /// @param proc `/proc`, beside which `dev` and `opt` are
    public static List<GeneratedFiles> places(Path proc, int launcherUid, Path data) {
        String agent = "-" + launcherUid + "-"
                + Integer.toUnsignedString(data.toAbsolutePath().toString().hashCode());
        String inMemory = PREFIX + mountNamespace(proc) + agent;
        String onDisk = PREFIX + ANY_NAMESPACE + agent;
        Path dev = proc.resolveSibling("dev");
        Mounts mounts = Mounts.read(proc);
        List<Path> directories = new ArrayList<>();
        // A host's /dev is a devtmpfs, also where a container mounts it.
        if (mounts.isTmpfsOfItsOwn(dev)) {
            directories.add(dev.resolve(inMemory));
        }
        directories.add(proc.resolveSibling("opt/consul-launcher/run").resolve(onDisk));
        if (mounts.isTmpfsOfItsOwn(data)) {
            directories.add(data.toAbsolutePath().resolve(onDisk));
        }
        directories.add(dev.resolve("shm").resolve(inMemory));
        directories.add(data.toAbsolutePath().resolve(onDisk));
        return directories.stream()
                .map(directory -> new GeneratedFiles(directory, launcherUid))
                .toList();
    }

    private boolean hasRoom() {
        Path parent = directory.resolveSibling("");
        return Files.isWritable(parent) && parent.toFile().getUsableSpace() >= ROOM;
    }

    private static String mountNamespace(Path proc) {
        try {
            return Files.readSymbolicLink(proc.resolve("self/ns/mnt"))
                    .toString()
                    .replaceAll("\\D", "");
        } catch (IOException e) {
            // A kernel without namespaces.
            return ANY_NAMESPACE;
        }
    }

    /// Whether a launcher generates this file of an agent's command line.
    public static boolean includes(String file) {
        return file.matches("(?s).*/" + PREFIX + "\\d+-\\d+-\\d+/[^/]+");
    }

    public Path path(String name) {
        return directory.resolve(name);
    }

    /// The flag by which Consul reads one of the files.
    public String flag(String name) {
        return "-config-file=" + path(name);
    }

    /// Writes a file that only the user with these privileges can read.
    public void write(String name, String content, Privileges reader) throws IOException {
        if (Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(directory);
        }
        // Other users may write beside the directory, and could put one of their own or a link in its place.
        try (HeldDirectory held = HeldDirectory.open(directory)) {
            if (FileOwner.of(held.path()).uid() != launcherUid) {
                throw new IOException(directory + " belongs to another user");
            }
            Files.setAttribute(held.path(), "unix:mode", 0755);
            new ConfigFile(held.path().resolve(name)).write(content, FileOwner.of(reader), 0600);
        }
    }

    public void remove() throws IOException {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            NoFollow.deleteTree(directory);
        }
    }
}
