package consul.launcher.bench;

import consul.launcher.testkit.AwsIsolation;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Running;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Containers of one image, each with a memory limit and no swap. They share this machine's loopback with the EC2 mock,
/// and [AwsIsolation] keeps them from AWS. Closing removes them.
final class Containers implements AutoCloseable {

    /// The count of processes that the kernel killed, in either version of cgroups.
    private static final String READ_KILLS =
            "cd /sys/fs/cgroup; cat memory.events memory/memory.oom_control | sed -n 's/^oom_kill //p'";

    /// The bytes that each process has read from disk, with those of its children that have ended. Cgroup v1 counts
    /// them only for a disk that is throttled.
    private static final String READ_BYTES = "cat /proc/[0-9]*/io | sed -n 's/^read_bytes: //p'";

    record Container(String id, int megabytes) {

        String log() {
            Running.Finished logs = docker("logs", id);
            return logs.stdout() + logs.stderr();
        }

        /// What a line of shell prints in the container.
        String shell(String line) {
            return docker("exec", id, "sh", "-c", line).stdout().strip();
        }

        int killedForMemory() {
            return Integer.parseInt(shell(READ_KILLS));
        }

        long readBytes() {
            return shell(READ_BYTES).lines().mapToLong(Long::parseLong).sum();
        }

        void kill() {
            docker("kill", id);
        }
    }

    private final String image;
    private final List<String> ids = new ArrayList<>();

    Containers(String image) {
        this.image = image;
    }

    /// @param options further options of `docker run`
    Container start(int megabytes, Map<String, String> variables, List<String> options, List<String> command) {
        List<String> all = new ArrayList<>(List.of("--memory=" + megabytes + "m", "--memory-swap=" + megabytes + "m"));
        AwsIsolation.withDefaults(variables).forEach((name, value) -> all.add("--env=" + name + "=" + value));
        String id = docker("run", "--detach", "--network=host", all, options, image, command)
                .stdout()
                .strip();
        ids.add(id);
        String limit = docker("inspect", "--format={{.HostConfig.Memory}}", id)
                .stdout()
                .strip();
        if (limit.equals("0")) {
            throw new IllegalStateException("this Docker engine can't limit memory");
        }
        return new Container(id, megabytes);
    }

    static Running.Finished docker(Object... words) {
        return Command.of("docker", words).run().exits(0);
    }

    @Override
    public void close() {
        ids.forEach(id -> docker("rm", "--force", "--volumes", id));
    }
}
