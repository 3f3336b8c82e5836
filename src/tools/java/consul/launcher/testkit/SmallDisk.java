package consul.launcher.testkit;

import java.nio.file.Path;

/// A small file system in the place of a stopped server's data directory, with its data. It is mounted in namespaces
/// of its own, which need no root, and which each later launcher of that server enters.
public final class SmallDisk implements AutoCloseable {

    private static final String MOUNT = """
            set -e
            cd "$1"
            mount -t tmpfs -o size=400m tmpfs "$1"
            cp -a . "$1"
            echo mounted
            exec sleep infinity
            """;

    private final Running holder;
    private final Path path;

    public SmallDisk(LocalCluster cluster, LocalAgent server) {
        holder = Command.of("unshare", "--map-root-user", "--mount", "sh", "-c", MOUNT, "-", server.data())
                .start();
        LocalCluster.until(holder::toString, () -> holder.stdoutSoFar().contains("mounted"));
        path = Path.of("/proc/" + holder.pid() + "/root" + server.data());
        String enter = "nsenter --target " + holder.pid() + " --user --mount --preserve-credentials";
        cluster.wrapLauncher(server.spec(), "exec " + enter + " \"$launcher\" \"$@\"");
    }

    /// The data directory as this process reaches it.
    public Path path() {
        return path;
    }

    public long freeBytes() {
        return path.toFile().getUsableSpace();
    }

    /// Leaves so many bytes of its 400 MB free.
    public void fill(long leftFree) {
        Command.of("fallocate", "--length", freeBytes() - leftFree, path.resolve("filler"))
                .run()
                .exits(0);
    }

    public void free() {
        Unchecked.delete(path.resolve("filler"));
    }

    @Override
    public void close() {
        holder.close();
    }
}
