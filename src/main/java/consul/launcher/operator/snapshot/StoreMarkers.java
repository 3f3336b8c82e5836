package consul.launcher.operator.snapshot;

import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Agents;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.Member;
import consul.launcher.operator.cluster.Observer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Writes this cluster's [ClusterMarker] into the store. Needs no EC2, since snapshots are taken without it.
record StoreMarkers(SnapshotStore store, Agents agents, InstantSource clock) {

    /// Records that the snapshots are this cluster's, and which servers it has.
    ///
    /// @param stored the marker that the store has now
    void writeOwner(String id, Optional<ClusterMarker> stored) throws SnapshotException {
        ClusterMarker current = marker(id);
        if (stored.isEmpty() || !stored.get().servers().equals(current.servers())) {
            store.writeText(ClusterMarker.OWNER, ClusterMarker.text(List.of(current)));
        }
    }

    /// Adds or renews this cluster's claim, and keeps those of others.
    void writeClaim(String blankId) throws SnapshotException {
        ClusterMarker own = marker(blankId);
        List<ClusterMarker> claims = new ArrayList<>(ClusterMarker.claimsIn(store));
        claims.removeIf(claim -> claim.id().equals(blankId));
        claims.add(own);
        store.writeText(ClusterMarker.CLAIMS, ClusterMarker.text(claims));
    }

    private ClusterMarker marker(String id) throws SnapshotException {
        List<Member> servers = SnapshotSaver.value(agents.servers(), "for its members");
        List<Member> living = servers.stream().filter(Member::isLiveServer).toList();
        Map<String, String> answered = askForInstances(living);
        Set<String> instances = new HashSet<>();
        for (Member server : living) {
            // The server's own answer comes first, since the catalog lags behind a start and a restore.
            String instance = answered.get(server.id().orElse(server.name()));
            if (instance == null) {
                instance = agents.registeredInstance(server).orElse(server.name());
            }
            instances.add(instance);
        }
        return new ClusterMarker(id, clock.instant(), instances);
    }

    /// The instances that the servers name themselves, by raft id.
    private Map<String, String> askForInstances(List<Member> servers) {
        List<String> addresses = servers.stream().map(Member::address).toList();
        List<ApiAnswer<AgentReport>> answers = new ArrayList<>();
        answers.add(agents.self());
        answers.addAll(agents.ask(addresses, Observer.Limits.USUAL.agents()).values());
        Map<String, String> instances = new HashMap<>();
        for (ApiAnswer<AgentReport> answer : answers) {
            if (answer instanceof ApiAnswer.Ok(AgentReport report)) {
                instances.put(report.raftId(), report.name());
            }
        }
        return instances;
    }
}
