package consul.launcher.drill;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// A small file system in the place of a stopped server's data directory, with its data. It is mounted in namespaces
/// of its own, which need no root, and which each later launcher of that server enters.
final class SmallDisk implements AutoCloseable {

    private static final String MOUNT = """
            set -e
            cd "$1"
            mount -t tmpfs -o size=400m tmpfs "$1"
            cp -a . "$1"
            echo mounted
            exec sleep infinity
            """;

    /// Of its 400 MB.
    private static final long LEFT_FREE = 40L << 20;

    private final Running holder;
    private final Path filler;

    SmallDisk(LocalCluster cluster, LocalAgent server) {
        holder = Command.of("unshare", "--map-root-user", "--mount", "sh", "-c", MOUNT, "-", server.data())
                .start();
        LocalCluster.until(holder::toString, () -> holder.stdoutSoFar().contains("mounted"));
        filler = Path.of("/proc/" + holder.pid() + "/root" + server.data(), "filler");
        Path launcher = cluster.share("small-disk").resolve("consul-launcher");
        String script = "#!/bin/sh\nexec nsenter --target %d --user --mount --preserve-credentials '%s' \"$@\"\n"
                .formatted(holder.pid(), cluster.launcher());
        Unchecked.io(() -> Files.writeString(launcher, script));
        Unchecked.io(() -> Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------")));
        cluster.useLauncher(server.spec(), launcher);
    }

    void fill() {
        long free = filler.resolveSibling("").toFile().getUsableSpace();
        Command.of("fallocate", "--length", free - LEFT_FREE, filler).run().exits(0);
    }

    void free() {
        Unchecked.delete(filler);
    }

    @Override
    public void close() {
        holder.close();
    }
}
