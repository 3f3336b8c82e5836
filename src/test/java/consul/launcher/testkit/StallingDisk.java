package consul.launcher.testkit;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/// A server's disk that can stop completing writes, as an EBS volume can. It is a file system whose image lies in a
/// second one, which is frozen. Both are mounted in a namespace that the server's launchers enter. Needs root.
public final class StallingDisk implements AutoCloseable {
    /// It thaws the disk even if this JVM is killed, since no signal ends a process that waits there.
    private static final String MOUNT = """
            trap '' HUP INT TERM
            mkdir outer data
            truncate --size=2G outer.img
            mkfs.ext4 -q outer.img
            mount -o loop outer.img outer
            truncate --size=1G outer/inner.img
            mkfs.ext4 -q outer/inner.img
            mount -o loop outer/inner.img data
            echo mounted
            tail --pid="$1" -f /dev/null
            fsfreeze --unfreeze outer
            """;

    private final Path home;
    private final Running holder;
    private boolean isStalled;

    /// Call before the server starts. If this machine can't mount the disk, the test is skipped with a line on stderr,
    /// or fails where root is required, as in CI.
    public StallingDisk(LocalCluster cluster, LocalAgent.Spec server) {
        home = cluster.share("disk-" + server.id());
        holder = Command.of(
                        "unshare",
                        "--mount",
                        "sh",
                        "-ec",
                        MOUNT,
                        "-",
                        ProcessHandle.current().pid())
                .in(home)
                .start();
        LocalCluster.until(holder::toString, () -> holder.stdoutSoFar().contains("mounted") || !holder.isAlive());
        if (!holder.isAlive()) {
            giveUp("this machine can't stall a disk: " + holder.await().stderr());
        }
        cluster.wrapLauncher(server, "exec nsenter --target " + holder.pid() + " --mount \"$launcher\" \"$@\"");
    }

    private static void giveUp(String why) {
        assertFalse(Boolean.getBoolean("contract.root.required"), why);
        System.err.println("SKIPPED, since " + why);
        Assumptions.abort(why);
    }

    /// The server's `CONSUL_DATA_DIR`.
    public Path data() {
        return home.resolve("data");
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
        holder.close();
    }
}
