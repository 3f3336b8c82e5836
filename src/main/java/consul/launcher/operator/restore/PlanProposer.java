package consul.launcher.operator.restore;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.bootstrap.BootstrapFindings;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.restore.RaftSeed.Inspection;
import consul.launcher.operator.restore.RaftSeed.Self;
import consul.launcher.operator.restore.RestorePolicy.Candidate;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner.Server;
import consul.launcher.operator.task.Decision;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Makes a [RestorePlan] while no server has one: of a person's [RestoreOrder], or of what the [RestorePolicy] decides.
final class PlanProposer {

    private static final Duration PROBE_LIMIT = Duration.ofSeconds(6);

    private final RestoreContext context;

    /// Each snapshot is fetched only once for a decision, however long that stays blocked.
    private final Map<SnapshotName, Inspection> verified = new HashMap<>();

    private final Set<SnapshotName> damaged = new HashSet<>();

    PlanProposer(RestoreContext context) {
        this.context = context;
    }

    /// Fetches the snapshot that would be restored. If the newest is damaged, only `auto` goes back to an older one.
    Optional<SnapshotName> fetchNewest(StoreContent store) throws IOException {
        boolean isAutomatic = context.settings().restore() == RecoveryMode.AUTO;
        for (SnapshotName name : isAutomatic ? store.names() : List.of(store.newest())) {
            if (verified.containsKey(name) || (!damaged.contains(name) && verify(name))) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    private boolean verify(SnapshotName name) throws IOException {
        try {
            verified.put(name, context.seed().inspect(name));
            return true;
        } catch (SnapshotException e) {
            if (!e.isDamaged()) {
                throw e;
            }
            context.log().warn("snapshot " + name + " is left out: " + e.getMessage());
            damaged.add(name);
            return false;
        }
    }

    /// @param findings that allow a bootstrap
    /// @param notes of all new servers, this one included
    Decision<RestorePlan> decide(Self self, BootstrapFindings findings, StoreContent store, List<RestoreNote> notes)
            throws IOException {
        List<RestoreNote> voters = ofLiveServers(notes, self.server(), findings.facts());
        if (voters.size() < context.servers()) {
            return new Decision.Blocked<>(
                    RestoreObstacle.TOO_FEW, List.of(), voters.size() + " of " + context.servers());
        }
        Instant now = context.clock().instant();
        Optional<RestoreOrder> byHand = RestoreOrder.read(context.files(), now);
        if (byHand.isPresent()) {
            return plan(byHand.get(), self, voters);
        }
        var policy = new RestorePolicy(context.settings(), self.datacenter(), findings, store, voters, now);
        return switch (policy.decide(candidate(store))) {
            case Decision.Do(RestoreOrder order) -> plan(order, self, voters);
            case Decision.Blocked(var reason, var subjects, var detail) ->
                new Decision.Blocked<>(reason, subjects, detail);
            case Decision.Wait<RestoreOrder> _, Decision.Nothing<RestoreOrder> _ ->
                throw new IllegalStateException("the policy orders or blocks");
        };
    }

    private Optional<Candidate> candidate(StoreContent store) throws IOException {
        Optional<SnapshotName> newest = fetchNewest(store);
        if (newest.isEmpty()) {
            return Optional.empty();
        }
        SnapshotName name = newest.get();
        Inspection content = Objects.requireNonNull(verified.get(name));
        return Optional.of(new Candidate(name, content, context.indexes().indexForLostCluster(name)));
    }

    private Decision<RestorePlan> plan(RestoreOrder order, Self self, List<RestoreNote> voters) {
        String id = context.clock().instant() + " " + self.server().address();
        return new Decision.Do<>(new RestorePlan(
                id, order, voters.stream().map(RestoreNote::server).toList()));
    }

    /// A note outlives its server. Without a token that can read gossip, the servers' ports are tried.
    private List<RestoreNote> ofLiveServers(List<RestoreNote> notes, Server self, RecoveryFacts facts) {
        if (facts.self().isPresent()) {
            return notes.stream()
                    .filter(note -> facts.members().stream().anyMatch(member -> isLive(member, note.server())))
                    .toList();
        }
        List<String> hosts =
                notes.stream().map(note -> Member.host(note.server().address())).toList();
        Map<String, PeerProbe> probes = context.agents().probe(hosts, Member.port(self.address()), PROBE_LIMIT);
        return notes.stream()
                .filter(note -> note.server().equals(self) || answers(probes, note.server()))
                .toList();
    }

    private static boolean isLive(Member member, Server server) {
        return member.isLiveServer()
                && member.id().equals(Optional.of(server.raftId()))
                && member.raftAddress().equals(server.address());
    }

    private static boolean answers(Map<String, PeerProbe> probes, Server server) {
        PeerProbe probe = PeerProbe.at(List.of(Member.host(server.address())), probes);
        return probe == PeerProbe.NO_PEERS || probe == PeerProbe.RPC_ONLY;
    }
}
