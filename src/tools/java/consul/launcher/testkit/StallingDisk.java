package consul.launcher.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A server's disk that can stop completing writes, as an EBS volume can. It is a file system whose image lies in a
/// second one, which is frozen. Both are mounted in a namespace that the server's commands enter. Needs root.
///
/// It holds the data and the configuration directory. Outside the namespace, a link leads to the data.
public final class StallingDisk implements AutoCloseable {
    /// It thaws the disk even if this JVM is killed, since no signal ends a process that waits there.
    private static final String MOUNT = """
            trap '' HUP INT TERM
            mkdir outer
            truncate --size=2G outer.img
            mkfs.ext4 -q outer.img
            mount -o loop outer.img outer
            truncate --size=1G outer/inner.img
            mkfs.ext4 -q outer/inner.img
            mount -o loop outer/inner.img "$2"
            mkdir "$2/data" "$2/config"
            echo mounted
            tail --pid="$1" -f /dev/null
            fsfreeze --unfreeze outer
            """;

    public static final class Unavailable extends RuntimeException {

        private static final long serialVersionUID = 1;

        Unavailable(String why) {
            super("this machine can't stall a disk: " + why.strip());
        }
    }

    private final Path home;
    private final Path link;
    private final Running holder;
    private boolean isStalled;

    /// Call before the server starts.
    ///
    /// @throws Unavailable if this machine can't mount the disk
    public StallingDisk(LocalCluster cluster, LocalAgent.Spec server) {
        home = cluster.share("disk-" + server.id());
        Path instance = cluster.share(server.id());
        long jvm = ProcessHandle.current().pid();
        holder = Command.of("unshare", "--mount", "sh", "-ec", MOUNT, "-", jvm, instance)
                .in(home)
                .start();
        LocalCluster.until(holder::toString, () -> holder.stdoutSoFar().contains("mounted") || !holder.isAlive());
        if (!holder.isAlive()) {
            throw new Unavailable(holder.await().stderr());
        }
        link = instance.resolve("data");
        Unchecked.io(() -> Files.createSymbolicLink(link, Path.of("/proc/" + holder.pid() + "/root" + link)));
        cluster.usePrefix(server, List.of("nsenter", "--target", holder.pid(), "--mount"));
    }

    public void stall() {
        fsfreeze("--freeze");
        isStalled = true;
    }

    public void resume() {
        if (isStalled) {
            fsfreeze("--unfreeze");
            isStalled = false;
        }
    }

    private void fsfreeze(String option) {
        Command.of("nsenter", "--target", holder.pid(), "--mount", "fsfreeze", option, home.resolve("outer"))
                .run()
                .exits(0);
    }

    /// The file systems last until the server has ended.
    @Override
    public void close() {
        resume();
        Unchecked.io(() -> Files.deleteIfExists(link));
        holder.close();
    }
}
