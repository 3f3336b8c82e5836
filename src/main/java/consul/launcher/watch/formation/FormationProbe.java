package consul.launcher.watch.formation;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.JoinSettings;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.NodeInstance;
import consul.launcher.agent.api.PeerList;
import consul.launcher.agent.config.JoinString;
import consul.launcher.common.http.TcpProbe;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.watch.health.ConditionProbe;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Gathers the [FormationFacts] of an agent without a leader. It only reads: a join could lead the survivor of an
/// outage into an empty cluster.
///
/// @param ownSize see [FormationFacts#ownSize]
public record FormationProbe(ConsulClient agent, View view, Optional<Integer> ownSize, Environment environment) {

    /// The agent has or had a leader, or its cluster has lost its leader.
    public static final ApiAnswer<Optional<FormationFacts>> NO_FIRST_START = new ApiAnswer.Ok<>(Optional.empty());

    /// Why a denial is no matter of the token's rules.
    public static final String IF_DENIED =
            "ACLs hide the agent's members or settings, and without a leader only an agent_recovery token works";

    /// Linux takes 3 s to find that nobody on its network has an address.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

    /// What the caller knows of the agent's past.
    public enum View {
        /// A launcher has watched the agent since its start, and has seen no leader.
        SINCE_START,
        /// The agent runs here without a launcher, so it may have had a leader.
        UNWATCHED,
        /// The agent runs elsewhere, so the caller's token may be an application's.
        REMOTE
    }

    /// Empty for [#NO_FIRST_START].
    public ApiAnswer<Optional<FormationFacts>> take() {
        ApiAnswer<Optional<FormationFacts>> answer = agent.servers().then(this::take);
        // That request needs no token.
        return answer instanceof ApiAnswer.Denied && PeerList.of(agent.peers()) == PeerList.SOME
                ? NO_FIRST_START
                : answer;
    }

    private ApiAnswer<Optional<FormationFacts>> take(List<Member> servers) {
        // An application's token may list the members, but Consul would log its request for the settings as denied.
        if (view == View.REMOTE && !servers.isEmpty() && PeerList.of(agent.peers()) != PeerList.EMPTY) {
            return NO_FIRST_START;
        }
        return JoinSettings.ask(agent)
                .map(settings -> mayBeFirstStart(settings, servers) ? gather(settings, servers) : Optional.empty());
    }

    /// In a pool that has had a leader, an agent without one is usually in an outage. The exceptions are an agent whose
    /// TLS differs from that of all other servers, and a client that has only just found the servers.
    private boolean mayBeFirstStart(JoinSettings settings, List<Member> servers) {
        AgentSelf self = settings.self();
        // The bootstrap writes the first entry of the raft log, and only a leader writes more.
        if (self.raft().filter(raft -> raft.lastIndex() > 1).isPresent()) {
            return false;
        }
        if (!settings.hasPoolHadLeader()) {
            return true;
        }
        List<Member> others = servers.stream()
                .filter(server -> server.isLiveServer() && !server.name().equals(self.nodeName()))
                .toList();
        boolean differsInTls =
                !others.isEmpty() && others.stream().allMatch(server -> server.usesTls() != settings.hasAuthority());
        return differsInTls || (!self.server() && view == View.SINCE_START && !servers.isEmpty());
    }

    private Optional<FormationFacts> gather(JoinSettings settings, List<Member> servers) {
        boolean hasLiveServer = servers.stream().anyMatch(Member::isLiveServer);
        Optional<String> failedRequest = Optional.empty();
        if (!settings.self().server() && hasLiveServer) {
            ApiAnswer<List<String>> peers = agent.peers(ConditionProbe.RPC_TIMEOUT);
            failedRequest = peers.errorText();
            if (failedRequest.isEmpty() && settings.hasPoolHadLeader()) {
                // The servers take this client's requests, and have no leader.
                return Optional.empty();
            }
        }
        return Optional.of(new FormationFacts(
                settings.self().member(),
                settings.join(),
                ownSize,
                settings.hasAuthority(),
                isOnAws(settings),
                settings.members(),
                servers,
                settings.hasPoolHadLeader(),
                failedRequest,
                failedRequest.isPresent() || !hasLiveServer ? unreachable(servers) : Map.of()));
    }

    /// Consul's error doesn't always tell a failed connection from a refusal: a request that has waited for another's
    /// connection learns only that there is none.
    private static Map<String, String> unreachable(List<Member> servers) {
        Map<String, CompletableFuture<Optional<String>>> pending = new HashMap<>();
        for (Member server : servers) {
            server.rpcPort().ifPresent(port -> pending.put(server.raftAddress(), connect(server.address(), port)));
        }
        Map<String, String> reasons = new HashMap<>();
        pending.forEach((address, failure) -> failure.join().ifPresent(reason -> reasons.put(address, reason)));
        return reasons;
    }

    private static CompletableFuture<Optional<String>> connect(String address, int port) {
        return Deadline.inBackground(() -> TcpProbe.failure(new InetSocketAddress(address, port), CONNECT_TIMEOUT));
    }

    private boolean isOnAws(JoinSettings settings) {
        return NodeInstance.of(settings.self()).isPresent()
                || environment.has(Variables.ECS_CONTAINER_METADATA_URI_V4)
                || environment.has(Variables.AWS_EXECUTION_ENV)
                || settings.join().stream()
                        .anyMatch(entry -> JoinString.parse(entry).searchesEc2());
    }
}
