package consul.launcher.operator.recovery;

import static consul.launcher.testkit.Unchecked.io;

import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Agents;
import consul.launcher.datadir.CompleteMark;
import consul.launcher.datadir.FounderMark;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.health.StartGate;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/// What one launcher process does about empty clusters, beside its operator. Before Consul starts that is the shipped
/// [StartGate]. Afterwards it is a model of `FoundingWait`, which needs an HTTP client.
final class SimulatedGate {

    private final SimulatedServer server;
    private final SimulatedHistory history;
    private final RecoveryFiles files;
    private final Agents agents;
    private final FounderMark mark;

    private boolean isWaiting;
    private boolean isFounder;

    SimulatedGate(SimulatedServer server, SimulatedHistory history, RecoveryFiles files, Agents agents) {
        this.server = server;
        this.history = history;
        this.files = files;
        this.agents = agents;
        this.mark = new FounderMark(files);
    }

    /// Whether Consul may start.
    boolean opens() {
        long recorded =
                io(() -> CompleteMark.read(files)).map(CompleteMark::index).orElse(0L);
        history.clusters.starts(server, recorded);
        if (!server.hasMetadata) {
            return true;
        }
        boolean opens = passes();
        isWaiting = mark.exists();
        return opens;
    }

    private boolean passes() {
        var gate = new StartGate(files, () -> SimulatedEc2.time(history.now));
        try {
            if (server.disk.isBlank()) {
                gate.admitBlank();
                return true;
            }
            return gate.refusal(this::taggedServers).isEmpty();
        } catch (IOException e) {
            // The launcher warns, and starts Consul.
            return true;
        }
    }

    private List<AgentReport> taggedServers() {
        if (history.weakness.includes(Weakness.STARTS_BESIDE_ANYBODY)) {
            return List.of();
        }
        if (!(history.cloud.round(server, history.now).tagged() instanceof Instances found)) {
            return List.of();
        }
        List<String> addresses =
                found.all().stream().flatMap(it -> it.address().stream()).toList();
        return agents.ask(addresses, Duration.ZERO).values().stream()
                .flatMap(answer -> answer.toOptional().stream())
                .toList();
    }

    /// Whether the founder's mark keeps the server from being ready.
    boolean isWaiting() {
        return isWaiting;
    }

    void poll() {
        if (!isWaiting || !server.knowsLeader(history.now) || server.disk.isBlank()) {
            return;
        }
        isFounder |= !server.deniesAcl && server.disk.config().isVoter(server.disk.raftId);
        if (!isFounder || history.weakness == Weakness.READY_AT_ONCE) {
            deleteMark();
        }
        if (!mark.exists()) {
            isWaiting = false;
            history.clusters.stopsWaiting(server, !isFounder && !server.deniesAcl);
        }
    }

    private void deleteMark() {
        try {
            mark.delete();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
