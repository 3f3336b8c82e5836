package consul.launcher.bench;

import consul.launcher.bench.Containers.Container;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.LocalCluster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The first table of the part `limits`: containers with the memory limits of docs/examples, each doing its largest
/// job.
final class Limits implements AutoCloseable {

    private static final String SUBNET = "127.0.7.";
    private static final int SURVIVOR = 11;
    private static final int LOST = 12;
    private static final int CLIENT = 21;

    /// The peak, in either version of cgroups.
    private static final String READ_PEAK =
            "cd /sys/fs/cgroup; cat memory.peak || cat memory/memory.max_usage_in_bytes";

    private final Ec2Mock ec2 = Ec2Mock.start(Options.loopback());
    private final Containers containers;

    private Limits(String image) {
        this.containers = new Containers(image);
    }

    static String measure(String image) {
        try (Limits limits = new Limits(image)) {
            return limits.play();
        }
    }

    private String play() {
        Container survivor = server(SURVIVOR);
        Container lost = server(LOST);
        // Nothing runs at the address that the client is to join, so its operator must find the servers.
        Container client = start(256, instance(CLIENT, "client", 99), "agent");
        Container waiter = start(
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

        lost.kill();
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

    private Container server(int number) {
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

    private Container start(int megabytes, Map<String, String> variables, String... command) {
        return containers.start(megabytes, variables, List.of(), List.of(command));
    }

    private static void awaitLog(Container container, String text) {
        LocalCluster.until(
                () -> "'" + text + "' in\n" + container.log(),
                () -> container.log().contains(text));
    }

    private static String row(String name, Container container) {
        long peak = Long.parseLong(container.shell(READ_PEAK)) >> 20;
        return "| %s | %d MiB | %d MiB | %d |\n"
                .formatted(name, container.megabytes(), peak, container.killedForMemory());
    }

    @Override
    public void close() {
        containers.close();
        ec2.close();
    }
}
