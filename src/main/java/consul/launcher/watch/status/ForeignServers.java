package consul.launcher.watch.status;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.ServerAnswers;
import consul.launcher.common.variable.Problem;
import consul.launcher.watch.formation.FormationRule;
import consul.launcher.watch.health.AgentObservation;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Finds the servers of another cluster in a server's gossip pool. It names only those whose answers prove that.
///
/// Gossip keeps trying a failed member's address. If an agent of another cluster gets that address, and no gossip key
/// keeps them apart, both pools merge, and each leader adds the other's servers to its raft configuration.
public record ForeignServers(ConsulClient agent, ServerAnswers answers, Deadline deadline) {

    /// A message that names those servers, and mentions a missing gossip key. Empty if there are none, or the local
    /// agent has no raft data to compare.
    public Optional<String> describe() {
        List<String> names = names();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        String found = "gossip has servers of another cluster (" + String.join(", ", names) + ")";
        Optional<Problem> bootstraps = FormationRule.separateBootstraps(
                answers.knownMembers(), () -> deadline.ask(agent::peers).join());
        if (bootstraps.isPresent()) {
            return Optional.of(found + ": " + bootstraps.get().what());
        }
        return Optional.of(
                lacksGossipKey() ? found + ", and no gossip key (CONSUL_ENCRYPT) keeps the clusters apart" : found);
    }

    /// False if that isn't known.
    public boolean lacksGossipKey() {
        return switch (deadline.ask(agent::encryptsGossip).join()) {
            case Ok(Boolean encrypts) -> !encrypts;
            case Failed<?> _ -> false;
        };
    }

    /// Whether both have raft data, and no voter in common. Non-voters don't count, since a leader adds any server.
    static boolean haveOtherVoters(AgentReport one, AgentReport other) {
        return !one.voters().isEmpty()
                && !other.voters().isEmpty()
                && Collections.disjoint(voterIds(one), voterIds(other));
    }

    private static Set<String> voterIds(AgentReport report) {
        return report.voters().stream().map(RaftServer::id).collect(Collectors.toSet());
    }

    private List<String> names() {
        if (!(answers.self() instanceof ApiAnswer.Ok(AgentReport own))
                || own.voters().isEmpty()) {
            return List.of();
        }
        Map<String, CompletableFuture<Boolean>> verdicts = new TreeMap<>();
        Optional<String> ownDomain = hasSurplus() ? trustDomain(agent) : Optional.empty();
        answers.byServer().forEach((server, answer) -> {
            if (!own.isFrom(server)) {
                verdicts.put(
                        server.name(), Deadline.inBackground(() -> showsOtherCluster(server, answer, own, ownDomain)));
            }
        });
        return verdicts.entrySet().stream()
                .filter(verdict -> verdict.getValue().join())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// As [#hasSurplus], if a server advertises a size. `-bootstrap` lets one server begin a cluster of any size.
    public boolean exceedsAdvertisedSize() {
        return hasSurplus() && answers.byServer().keySet().stream().anyMatch(server -> server.expectedServers() > 1);
    }

    /// Whether more servers are alive than the cluster expects.
    private boolean hasSurplus() {
        Set<Member> alive = answers.byServer().keySet();
        int size = alive.stream().mapToInt(Member::expectedServers).max().orElse(0);
        return size > 0 && alive.size() > size;
    }

    /// Makes only requests that need no token, because another cluster doesn't know this cluster's tokens.
    private boolean showsOtherCluster(
            Member server, ApiAnswer<AgentReport> answer, AgentReport own, Optional<String> ownDomain) {
        ConsulClient other = agent.at(server.address(), deadline.requestTimeout());
        return switch (answer) {
            case Ok(AgentReport report) -> haveOtherVoters(own, report) || hasOtherTrustDomain(other, ownDomain);
            case ApiAnswer.Unreachable<?> _ -> false;
            case Failed<?> _ -> followsOtherLeader(other, own) || hasOtherTrustDomain(other, ownDomain);
        };
    }

    private boolean hasOtherTrustDomain(ConsulClient other, Optional<String> ownDomain) {
        return ownDomain.isPresent()
                && trustDomain(other)
                        .filter(domain -> !domain.equals(ownDomain.get()))
                        .isPresent();
    }

    /// Only a server with a leader knows the current voters.
    private boolean followsOtherLeader(ConsulClient other, AgentReport own) {
        List<String> ours = own.voters().stream().map(RaftServer::address).toList();
        return leaderOf(other).filter(leader -> !ours.contains(leader)).isPresent()
                && leaderOf(agent).isPresent();
    }

    private Optional<String> leaderOf(ConsulClient server) {
        return AgentObservation.of(deadline.ask(server::leader).join()).knownLeader();
    }

    /// Without TLS, one cluster's leader takes over the other cluster's servers. They then share its raft
    /// configuration, but each server keeps its old data, and with it the trust domain of its original cluster.
    private Optional<String> trustDomain(ConsulClient server) {
        return switch (deadline.ask(server::trustDomain).join()) {
            case Ok(String domain) when !domain.isEmpty() -> Optional.of(domain);
            case Ok<String> _, Failed<String> _ -> Optional.empty();
        };
    }
}
