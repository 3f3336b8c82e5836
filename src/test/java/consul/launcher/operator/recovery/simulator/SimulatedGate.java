package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.watch.raftlog.ServerStartRule;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// The shipped [ServerStartRule] of one launcher process, among simulated servers.
final class SimulatedGate {

    private final SimulatedServer server;
    private final SimulatedHistory history;
    private final LauncherFiles files;
    private final Agents agents;

    SimulatedGate(SimulatedServer server, SimulatedHistory history, LauncherFiles files, Agents agents) {
        this.server = server;
        this.history = history;
        this.files = files;
        this.agents = agents;
    }

    /// Whether Consul may start.
    boolean opens() {
        return !server.hasMetadata || passes();
    }

    private boolean passes() {
        var gate = new ServerStartRule(files, () -> SimulatedEc2.time(history.now));
        try {
            if (server.disk.isBlank()) {
                gate.forgetEarlierLog();
                return true;
            }
            return gate.refusal(this::taggedServers).isEmpty();
        } catch (IOException e) {
            // The launcher warns, and starts Consul.
            return true;
        }
    }

    private List<AgentReport> taggedServers() {
        if (history.weakness == Weakness.STARTS_BESIDE_ANYBODY) {
            return List.of();
        }
        if (!(history.cloud.round(server, history.now).tagged() instanceof Instances found)) {
            return List.of();
        }
        List<String> addresses =
                found.all().stream().flatMap(it -> it.primaryAddress().stream()).toList();
        return List.copyOf(ConsulAgents.ofThoseThatAnswer(agents.ask(addresses, Duration.ZERO))
                .values());
    }
}
