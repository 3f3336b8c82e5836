package consul.launcher.watch.formation;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.JoinSettings;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.NodeInstance;
import consul.launcher.agent.config.JoinString;
import consul.launcher.common.http.TcpProbe;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.watch.formation.FormationFacts.Cluster;
import consul.launcher.watch.health.ConditionProbe;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Gathers the [FormationFacts] of an agent without a leader. It only reads: a join could lead the survivor of an
/// outage
/// into an empty cluster.
///
/// @param ownSize see [FormationFacts#ownSize]
/// @param isSurelyNew whether a launcher has watched the agent since its start, and has seen no leader
public record FormationProbe(
        ConsulClient agent, Optional<Integer> ownSize, boolean isSurelyNew, Environment environment) {

    /// Without a leader, a server can take 7 s to describe itself.
    private static final Duration SERVER_TIMEOUT = Duration.ofSeconds(10);

    /// Linux takes 3 s to find that nobody on its network has an address.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

    /// The agent has or had a leader, or its cluster has lost its leader.
    public static final ApiAnswer<Optional<FormationFacts>> NO_FIRST_START = new ApiAnswer.Ok<>(Optional.empty());

    /// What one server says of itself.
    private enum Past {
        NEVER_LED,
        HAS_LEADER,
        LOST_LEADER,
        UNKNOWN
    }

    /// Empty for [#NO_FIRST_START].
    public ApiAnswer<Optional<FormationFacts>> take() {
        ApiAnswer<Optional<FormationFacts>> answer =
                agent.servers().then(servers -> JoinSettings.ask(agent).then(settings -> take(settings, servers)));
        // That request needs no token.
        return answer instanceof ApiAnswer.Denied && hasPeers(agent.peers()) ? NO_FIRST_START : answer;
    }

    private ApiAnswer<Optional<FormationFacts>> take(JoinSettings settings, List<Member> servers) {
        AgentSelf self = settings.self();
        boolean hasLiveServer = servers.stream().anyMatch(Member::isLiveServer);
        boolean mayHaveLostAll = !isSurelyNew && !servers.isEmpty() && !hasLiveServer;
        if (hasHadLeader(self) || mayHaveLostAll) {
            return NO_FIRST_START;
        }
        List<CompletableFuture<Past>> pending = askOthers(servers, self);
        Optional<String> failedRequest = Optional.empty();
        // Consul logs an error if a client without a server is asked, so ask only if it may have one.
        if (!self.server() && (hasLiveServer || mayHideServers(settings))) {
            ApiAnswer<List<String>> peers = agent.peers(ConditionProbe.RPC_TIMEOUT);
            if (hasPeers(peers)) {
                return NO_FIRST_START;
            }
            failedRequest = peers.errorText().filter(_ -> hasLiveServer);
        }
        Set<Past> others = EnumSet.noneOf(Past.class);
        pending.forEach(past -> others.add(past.join()));
        if (others.contains(Past.LOST_LEADER) && !others.contains(Past.HAS_LEADER)) {
            return NO_FIRST_START;
        }
        return new ApiAnswer.Ok<>(Optional.of(new FormationFacts(
                self.member(),
                settings.join(),
                ownSize,
                settings.hasAuthority(),
                isOnAws(settings),
                settings.members(),
                servers,
                clusterOf(others),
                failedRequest,
                failedRequest.isPresent() || !hasLiveServer ? unreachable(servers) : Map.of())));
    }

    /// Consul's error doesn't always tell a failed connection from a refusal: a request that has waited for another's
    /// connection learns only that there is none.
    private static Map<String, String> unreachable(List<Member> servers) {
        Map<String, CompletableFuture<Optional<String>>> pending = new HashMap<>();
        for (Member server : servers) {
            server.rpcPort().ifPresent(port -> {
                var address = new InetSocketAddress(server.address(), port);
                pending.put(
                        server.raftAddress(), Deadline.inBackground(() -> TcpProbe.failure(address, CONNECT_TIMEOUT)));
            });
        }
        Map<String, String> reasons = new HashMap<>();
        pending.forEach((address, failure) -> failure.join().ifPresent(reason -> reasons.put(address, reason)));
        return reasons;
    }

    /// The `agent_recovery` token may read all nodes.
    private boolean mayHideServers(JoinSettings settings) {
        return settings.hasAcls() && !agent.hasRecoveryToken();
    }

    private List<CompletableFuture<Past>> askOthers(List<Member> servers, AgentSelf self) {
        var deadline = new Deadline(SERVER_TIMEOUT);
        return servers.stream()
                .filter(server -> !server.name().equals(self.nodeName()))
                .map(server -> deadline.start(() -> pastOf(server), Past.UNKNOWN))
                .toList();
    }

    /// Asks what needs no token first, since the server would log a denial.
    private Past pastOf(Member member) {
        if (!member.isLiveServer()) {
            return Past.UNKNOWN;
        }
        ConsulClient server = agent.at(member.address());
        if (!(server.peers() instanceof ApiAnswer.Ok(List<String> peers))) {
            return Past.UNKNOWN;
        }
        if (peers.isEmpty()) {
            return Past.NEVER_LED;
        }
        if (!server.leader().toOptional().orElse("").isEmpty()) {
            return Past.HAS_LEADER;
        }
        boolean isNew = agent.at(member.address(), SERVER_TIMEOUT).self() instanceof ApiAnswer.Ok(AgentSelf self)
                && !hasHadLeader(self);
        return isNew ? Past.NEVER_LED : Past.LOST_LEADER;
    }

    private static Cluster clusterOf(Set<Past> others) {
        if (others.contains(Past.HAS_LEADER)) {
            return Cluster.LED;
        }
        return others.contains(Past.UNKNOWN) ? Cluster.UNKNOWN : Cluster.NEW;
    }

    /// The bootstrap writes the first entry of the raft log, and only a leader writes more.
    private static boolean hasHadLeader(AgentSelf agent) {
        return agent.raft().filter(raft -> raft.lastIndex() > 1).isPresent();
    }

    private static boolean hasPeers(ApiAnswer<List<String>> peers) {
        return !peers.toOptional().orElse(List.of()).isEmpty();
    }

    private boolean isOnAws(JoinSettings settings) {
        return NodeInstance.of(settings.self()).isPresent()
                || environment.has(Variables.ECS_CONTAINER_METADATA_URI_V4)
                || environment.has(Variables.AWS_EXECUTION_ENV)
                || settings.join().stream()
                        .anyMatch(entry -> JoinString.parse(entry).searchesEc2());
    }
}
