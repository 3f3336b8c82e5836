package consul.launcher.bench;

import consul.launcher.mockec2.Api;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.ProcessUse;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// The part `memory`: the launcher of a real server, left alone and then through ten outages.
final class Memory {

    private static final List<String> ADDRESSES = List.of("127.0.5.11", "127.0.5.12");
    private static final int OUTAGES = 10;

    private Memory() {}

    static String measure(Path launcher, RealConsul consul, Path directory, Duration idle)
            throws IOException, InterruptedException {
        try (LocalCluster cluster = new LocalCluster(launcher, consul, directory, ADDRESSES)) {
            Map<String, String> variables = cluster.variables("\"performance\": {\"raft_multiplier\": 1}, ", ADDRESSES);
            LocalAgent agent =
                    cluster.start(LocalAgent.Spec.server("i-0ee00000000000011", ADDRESSES.getFirst()), variables);
            LocalAgent other =
                    cluster.start(LocalAgent.Spec.server("i-0ee00000000000012", ADDRESSES.getLast()), variables);
            cluster.awaitFormed();
            Thread.sleep(Duration.ofSeconds(10));

            ProcessUse use = ProcessUse.ofLauncher(agent);
            double early = use.residentMegabytes();
            double seconds = use.processorSeconds();
            double wakeUps = use.wakeUps();
            Thread.sleep(idle);
            double late = use.residentMegabytes();
            double perMinute = (use.wakeUps() - wakeUps) / (idle.toSeconds() / 60.0);
            double percent = (use.processorSeconds() - seconds) / idle.toSeconds() * 100;

            Samples operator = new Samples();
            for (int outage = 0; outage < OUTAGES; outage++) {
                operator.values().add(loseLeader(cluster, agent, other));
            }
            double last = use.residentMegabytes();
            String text = """
                    The launcher of one of two real servers. It loses its leader when the other server is frozen.

                    | launcher | after 10 s | after %d s more | after %d lost leaders |
                    |---|---|---|---|
                    | resident (RSS) | %s MB | %s MB | %s MB |

                    Idle, it wakes up %s times a minute and takes %s %% of one core. In exec mode nothing of it is left.
                    The operator has %s MB once it has asked EC2, and ended after each outage.

                    """.formatted(
                            idle.toSeconds(),
                            OUTAGES,
                            Samples.text(early, 1),
                            Samples.text(late, 1),
                            Samples.text(last, 1),
                            Samples.text(perMinute, 0),
                            Samples.text(percent, 2),
                            operator.text(0));
            return text + Main.goal("resident", Collections.max(List.of(early, late, last)), 60, " MB");
        }
    }

    /// Returns the operator's megabytes during the outage, once the leader is back and the operator has ended.
    private static double loseLeader(LocalCluster cluster, LocalAgent agent, LocalAgent other) throws IOException {
        List<ProcessHandle> frozen = new ArrayList<>(other.processes("java"));
        frozen.addAll(other.processes("consul"));
        long asked = cluster.ec2().calls(Api.EC2);
        double megabytes;
        signal("STOP", frozen);
        try {
            LocalCluster.until("two requests to EC2", () -> cluster.ec2().calls(Api.EC2) >= asked + 2);
            megabytes = ProcessUse.ofOperator(agent).orElseThrow().peakMegabytes();
        } finally {
            signal("CONT", frozen);
        }
        cluster.awaitFormed();
        for (LocalAgent server : List.of(agent, other)) {
            LocalCluster.until(
                    "the operator's end",
                    () -> server.isReady() && ProcessUse.ofOperator(server).isEmpty());
        }
        return megabytes;
    }

    private static void signal(String name, List<ProcessHandle> processes) {
        processes.forEach(process -> Running.send(name, Long.toString(process.pid())));
    }
}
