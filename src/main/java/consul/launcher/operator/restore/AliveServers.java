package consul.launcher.operator.restore;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.store.StoreOwner;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Finds the servers that are alive, for a `ClusterMarker`. It doesn't use EC2, since snapshots must work without EC2.
public record AliveServers(Agents agents) {

    public List<StoreOwner.Server> find(Predicate<Member> wanted) throws SnapshotException {
        List<Member> servers = ConsulAnswers.value(agents.servers(), "for its members");
        List<Member> alive =
                servers.stream().filter(Member::isLiveServer).filter(wanted).toList();
        Map<String, AgentReport> reports = ask(alive);
        return alive.stream().map(server -> describe(server, reports)).toList();
    }

    /// The server's own answer comes first, since the catalog lags behind a start and a restore.
    private StoreOwner.Server describe(Member server, Map<String, AgentReport> reports) {
        String raftId = server.id().orElse(server.name());
        AgentReport report = reports.get(raftId);
        if (report != null) {
            return describe(report);
        }
        String instance = agents.registeredInstance(server).orElse(server.name());
        return new StoreOwner.Server(raftId, instance, server.raftAddress(), Optional.empty());
    }

    static StoreOwner.Server describe(AgentReport server) {
        return new StoreOwner.Server(server.raftId(), server.name(), server.address(), emptySince(server));
    }

    /// When the server's raft directory was empty, according to its node metadata; empty if that has no such time.
    static Optional<Instant> emptySince(AgentReport server) {
        try {
            return Optional.ofNullable(server.agent().meta().get(AgentSelf.EMPTY_SINCE))
                    .map(Instant::parse);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /// The servers' own answers, by raft id.
    private Map<String, AgentReport> ask(List<Member> servers) {
        List<String> addresses = servers.stream().map(Member::address).toList();
        Map<String, AgentReport> reports = new HashMap<>();
        switch (agents.self()) {
            case Ok(AgentReport own) -> reports.put(own.raftId(), own);
            case Failed<?> _ -> {}
        }
        ConsulAgents.ofThoseThatAnswer(agents.ask(addresses, ClusterObserver.Limits.USUAL.agents()))
                .values()
                .forEach(report -> reports.put(report.raftId(), report));
        return reports;
    }
}
