package consul.launcher.host.container;

import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.files.NoFollow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// The files that the launcher generates for one agent: its secrets, its TLS files, and the checks of a handover.
///
/// They have a directory of their own, and Consul gets them by `-config-file`. So no other agent reads or overwrites
/// them, whatever volumes it shares. The directory is in memory, and so no secret stays on a disk.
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

    /// Containers may share `/dev/shm` and have the same paths, so the name includes the container's mount namespace.
    /// Within a container, only one agent at a time has a data directory.
    ///
    /// @param proc `/proc`, beside which `dev` is
    /// @param config is used where `/dev/shm` has no room. Consul doesn't read its subdirectories
    public static GeneratedFiles of(Path proc, int launcherUid, Path config, Path data) {
        String agent = Integer.toUnsignedString(data.toAbsolutePath().toString().hashCode());
        String name = PREFIX + mountNamespace(proc) + "-" + launcherUid + "-" + agent;
        Path memory = proc.resolveSibling("dev/shm");
        Path onDisk = config.toAbsolutePath().resolve(name);
        boolean hasRoom = Files.isWritable(memory) && memory.toFile().getUsableSpace() >= ROOM;
        // A running agent keeps its directory, whatever room there is later.
        boolean isInMemory = Files.exists(memory.resolve(name)) || (hasRoom && !Files.exists(onDisk));
        return new GeneratedFiles(isInMemory ? memory.resolve(name) : onDisk, launcherUid);
    }

    private static String mountNamespace(Path proc) {
        try {
            return Files.readSymbolicLink(proc.resolve("self/ns/mnt"))
                    .toString()
                    .replaceAll("\\D", "");
        } catch (IOException e) {
            // A kernel without namespaces.
            return "0";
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
