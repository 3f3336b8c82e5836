package consul.launcher.bench;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.ProcessUse;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The part `scale`: what launcher and operator use where the mocks list thousands of members and instances.
record Scale(Path launcher, Path directory) {

    private static final LocalAgent.Spec SERVER = LocalAgent.Spec.server("i-0aa00000000000011", "127.0.6.11");
    private static final int SMALL = 500;
    private static final int LARGE = 5000;

    String measure() throws IOException {
        Samples small = use(SMALL);
        Samples large = use(LARGE);
        Samples ratios = large.over(small);
        return """
                A server without a leader, until its operator has asked every instance, decided about a recovery and joined
                by tag. Consul's API and EC2 are mocks. All instances carry the servers' tag, which is the worst case.

                | members, and instances | launcher, processor seconds | launcher, peak MB | operator, processor seconds | operator, peak MB | `status`, seconds |
                |---|---|---|---|---|---|
                | %d | %s |
                | %d | %s |
                | ratio | %s |

                """.formatted(SMALL, cells(small), LARGE, cells(large), cells(ratios))
                + Main.goal("each ratio", ratios.quantile(1), (double) LARGE / SMALL, "");
    }

    private Samples use(int size) throws IOException {
        Path home = Files.createTempDirectory(directory, "scale");
        Path consul = Files.writeString(home.resolve("consul"), "#!/bin/sh\nexec sleep 600\n");
        Files.setPosixFilePermissions(consul, PosixFilePermissions.fromString("rwxr-xr-x"));
        List<String> join = List.of(SERVER.address());
        try (var _ = new CrowdedAgent(SERVER.id(), SERVER.address(), size);
                LocalCluster cluster = new LocalCluster(launcher, new RealConsul(consul), home, join)) {
            for (int i = 1; i <= size; i++) {
                cluster.ec2()
                        .command(
                                "launch",
                                "id=i-0b%015d,address=127.1.%d.%d,tag:Role=consul".formatted(i, i / 250, i % 250 + 1));
            }
            Map<String, String> variables = cluster.variables("", join);
            variables.put("CONSUL_QUORUM_RECOVERY_CONFIRM", "10s");
            variables.put("CONSUL_HTTP_ADDR", SERVER.address() + ":8500");
            LocalAgent agent = cluster.start(SERVER, variables, "-node-id=" + CrowdedAgent.NODE_ID);
            Path report = agent.data().resolve("launcher/report");
            LocalCluster.until(
                    agent::logTail,
                    () -> Files.exists(report)
                            && Files.readString(report).contains("could hold raft state did not answer"));
            agent.awaitLog("no leader: joined ");

            ProcessUse own = ProcessUse.ofLauncher(agent);
            ProcessUse operator = ProcessUse.ofOperator(agent).orElseThrow();
            return new Samples(List.of(
                    own.processorSeconds(),
                    own.peakMegabytes(),
                    operator.processorSeconds(),
                    operator.peakMegabytes(),
                    secondsOfStatus(cluster, agent, size)));
        }
    }

    private static double secondsOfStatus(LocalCluster cluster, LocalAgent agent, int clients) {
        long start = System.nanoTime();
        String status = cluster.ask(agent, "status").exits(2).stdout();
        if (!status.contains(clients + " alive")) {
            throw new AssertionError("not all clients are counted: " + status);
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private static String cells(Samples row) {
        return row.values().stream().map(value -> Samples.text(value, 1)).collect(Collectors.joining(" | "));
    }
}
