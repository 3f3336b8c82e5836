package consul.launcher.bench;

import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.AwsIsolation;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The part `limits`: containers with the memory limits of docs/examples, each doing its largest job. They share this
/// machine's loopback with the EC2 mock, and [AwsIsolation] keeps them from AWS.
final class Limits implements AutoCloseable {

    private static final String SUBNET = "127.0.7.";
    private static final int SURVIVOR = 11;
    private static final int LOST = 12;
    private static final int CLIENT = 21;

    /// The peak, and then the count of processes that the kernel killed, in either version of cgroups.
    private static final String READ_CGROUP = """
            cd /sys/fs/cgroup
            cat memory.peak || cat memory/memory.max_usage_in_bytes
            cat memory.events memory/memory.oom_control | sed -n 's/^oom_kill //p'
            """;

    private record Limited(String id, int megabytes) {}

    private final String image;
    private final Ec2Mock ec2 = Ec2Mock.start(Options.loopback());
    private final List<String> containers = new ArrayList<>();

    private Limits(String image) {
        this.image = image;
    }

    static String measure(String image) {
        try (Limits limits = new Limits(image)) {
            return limits.play();
        }
    }

    private String play() {
        Limited survivor = server(SURVIVOR);
        Limited lost = server(LOST);
        // Nothing runs at the address that the client is to join, so its operator must find the servers.
        Limited client = start(256, instance(CLIENT, "client", 99), "agent");
        Limited waiter = start(
                64,
                Map.of("CONSUL_HTTP_ADDR", SUBNET + CLIENT + ":8500"),
                "consul-launcher",
                "wait",
                "--timeout",
                "3m",
                "--",
                "sh",
                "-c",
                "echo waited; exec sleep 600");
        awaitLog(client, "no leader: joined ");
        awaitLog(waiter, "waited");

        docker("kill", lost.id());
        ec2.command("terminate", "id=" + instanceId(LOST));
        awaitLog(survivor, "recovered by plan");
        return """
                Containers of the image with the limits of the examples, without swap. The peak is the cgroup's: it has the
                pages of files only where this container read them first.

                | container | limit | peak | killed for memory |
                |---|---|---|---|
                """
                + row("`wait`", waiter)
                + row("a client whose operator finds the servers", client)
                + row("a server that recovers its quorum", survivor);
    }

    private Limited server(int number) {
        Map<String, String> variables = instance(number, "consul", SURVIVOR);
        variables.put("BOOTSTRAP_EXPECT", "2");
        variables.put("CONSUL_QUORUM_RECOVERY", "auto");
        variables.put("CONSUL_QUORUM_RECOVERY_CONFIRM", "10s");
        return start(1024, variables, "agent", "-server");
    }

    /// Launches an instance in the mock, and returns the variables of its agent.
    private Map<String, String> instance(int number, String role, int joins) {
        String address = SUBNET + number;
        ec2.command("launch", "id=" + instanceId(number) + ",address=" + address + ",tag:Role=" + role);
        return new TreeMap<>(Map.of(
                "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                ec2.endpoint(address),
                "AWS_ENDPOINT_URL_EC2",
                ec2.endpoint(address),
                "CHECKPOINT_DISABLE",
                "1",
                "CONSUL_BIND",
                "-bind=" + address,
                "CONSUL_CLIENT",
                "-client=" + address,
                "CONSUL_LOCAL_CONFIG",
                "{\"retry_join\": [\"" + SUBNET + joins + "\"]}",
                "TAG_KEY",
                "Role",
                "TAG_VALUE",
                "consul"));
    }

    private static String instanceId(int number) {
        return "i-0bb000000000000" + number;
    }

    private Limited start(int megabytes, Map<String, String> variables, String... command) {
        List<String> options =
                new ArrayList<>(List.of("--memory=" + megabytes + "m", "--memory-swap=" + megabytes + "m"));
        AwsIsolation.withDefaults(variables).forEach((name, value) -> options.add("--env=" + name + "=" + value));
        String id = docker("run", "--detach", "--network=host", options, image, command)
                .stdout()
                .strip();
        containers.add(id);
        String limit = docker("inspect", "--format={{.HostConfig.Memory}}", id)
                .stdout()
                .strip();
        if (limit.equals("0")) {
            throw new IllegalStateException("this Docker engine can't limit memory");
        }
        return new Limited(id, megabytes);
    }

    private static void awaitLog(Limited container, String text) {
        LocalCluster.until(
                () -> "'" + text + "' in\n" + log(container),
                () -> log(container).contains(text));
    }

    private static String log(Limited container) {
        Running.Finished logs = docker("logs", container.id());
        return logs.stdout() + logs.stderr();
    }

    private static String row(String name, Limited container) {
        List<String> cgroup = docker("exec", container.id(), "sh", "-c", READ_CGROUP)
                .stdout()
                .lines()
                .toList();
        long peak = Long.parseLong(cgroup.get(0)) >> 20;
        return "| %s | %d MiB | %d MiB | %s |\n".formatted(name, container.megabytes(), peak, cgroup.get(1));
    }

    private static Running.Finished docker(Object... words) {
        return Command.of("docker", words).run().exits(0);
    }

    @Override
    public void close() {
        containers.forEach(id -> docker("rm", "--force", "--volumes", id));
        ec2.close();
    }
}
