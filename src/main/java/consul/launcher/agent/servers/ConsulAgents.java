package consul.launcher.agent.servers;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.PeerList;
import consul.launcher.agent.api.StateClient;
import consul.launcher.common.http.TcpProbe;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Implements [Agents] with the agents' HTTP APIs.
///
/// @param opener makes the client for another agent at an address, which is a literal without brackets
/// @param asksForLeader whether a report includes the agent's leader, which needs a second request
public record ConsulAgents(ConsulClient own, Function<String, ConsulClient> opener, boolean asksForLeader)
        implements Agents {

    /// Bounds sockets and memory where thousands of instances carry the tag.
    private static final int MAX_AT_ONCE = 64;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /// Consul's default.
    private static final int GOSSIP_PORT = 8301;

    public ConsulAgents(ConsulClient own, Function<String, ConsulClient> opener) {
        this(own, opener, /* asksForLeader= */ true);
    }

    @Override
    public ApiAnswer<String> leader() {
        return own.leader();
    }

    @Override
    public ApiAnswer<List<String>> peers() {
        return own.peers();
    }

    @Override
    public ApiAnswer<String> datacenter() {
        return new DatacenterClient(own).name();
    }

    @Override
    public ApiAnswer<List<Member>> members() {
        return own.members();
    }

    @Override
    public ApiAnswer<List<Member>> servers() {
        return own.servers();
    }

    @Override
    public ApiAnswer<AgentReport> self() {
        // No duty needs to know a client's leader, and a client without a server logs that request as an error.
        return own.self().then(self -> self.server() ? withLeader(self, own) : new Ok<>(AgentReport.of(self, "")));
    }

    @Override
    public Optional<String> registeredInstance(Member server) {
        return new StateClient(own).registeredInstance(server);
    }

    @Override
    public ApiAnswer<?> takeSnapshot(Path to) {
        return own.takeLocalSnapshot(to, _ -> {});
    }

    @Override
    public Map<String, ApiAnswer<AgentReport>> ask(Collection<String> addresses, Duration within) {
        return inParallel(addresses, address -> report(opener.apply(address)), within);
    }

    @Override
    public Map<String, String> datacenters(Collection<String> addresses, Duration within) {
        return ofThoseThatAnswer(
                inParallel(addresses, address -> new DatacenterClient(opener.apply(address)).name(), within));
    }

    /// What an agent tells of its cluster without a token, and so also by plain HTTP.
    ///
    /// @param peers raft addresses, as the `leader` is
    /// @param reachedIndex the leader's log is at least that long; 0 if that couldn't be read
    public record ClusterView(String datacenter, List<String> peers, Optional<String> leader, long reachedIndex) {}

    /// The views of those agents that answer, by address.
    public Map<String, ClusterView> views(Collection<String> addresses, Duration within) {
        return ofThoseThatAnswer(inParallel(addresses, address -> viewOf(opener.apply(address)), within));
    }

    private static ApiAnswer<ClusterView> viewOf(ConsulClient agent) {
        return agent.peers().then(peers -> agent.leader().then(leader -> viewOf(agent, peers, leader)));
    }

    private static ApiAnswer<ClusterView> viewOf(ConsulClient agent, List<String> peers, String namedLeader) {
        Optional<String> leader = Optional.of(namedLeader).filter(address -> !address.isEmpty());
        long index = leader.isPresent() ? provenIndex(agent) : 0;
        return new DatacenterClient(agent).name().map(name -> new ClusterView(name, peers, leader, index));
    }

    private static long provenIndex(ConsulClient agent) {
        return switch (agent.reachedIndex()) {
            case Ok(Long index) -> index;
            case Failed<?> _ -> 0;
        };
    }

    /// Leaves out the agents whose request has failed. For a caller that counts each missing agent as silent.
    public static <K, T> Map<K, T> ofThoseThatAnswer(Map<K, ApiAnswer<T>> answers) {
        Map<K, T> values = new LinkedHashMap<>();
        answers.forEach((agent, answer) -> {
            switch (answer) {
                case Ok(T value) -> values.put(agent, value);
                case Failed<T> _ -> {}
            }
        });
        return values;
    }

    @Override
    public Map<String, PeerProbe> probe(Collection<String> addresses, int rpcPort, Duration within) {
        return inParallel(addresses, address -> probe(address, rpcPort), within);
    }

    private PeerProbe probe(String address, int rpcPort) {
        return switch (PeerList.of(opener.apply(address).peers())) {
            case SOME -> PeerProbe.HAS_PEERS;
            case EMPTY -> PeerProbe.NO_PEERS;
            case UNKNOWN -> probePorts(address, rpcPort);
        };
    }

    private static PeerProbe probePorts(String address, int rpcPort) {
        return switch (TcpProbe.port(new InetSocketAddress(address, rpcPort), CONNECT_TIMEOUT)) {
            case OPEN -> PeerProbe.RPC_ONLY;
            case CLOSED -> gossips(address) ? PeerProbe.CLIENT : PeerProbe.SILENT;
            case UNREACHED -> PeerProbe.SILENT;
        };
    }

    private static boolean gossips(String address) {
        return TcpProbe.connects(new InetSocketAddress(address, GOSSIP_PORT), CONNECT_TIMEOUT);
    }

    private static <T> Map<String, T> inParallel(
            Collection<String> addresses, Function<String, T> question, Duration within) {
        Map<String, T> answers = new ConcurrentHashMap<>();
        ExecutorService threads =
                Executors.newFixedThreadPool(MAX_AT_ONCE, Thread.ofVirtual().factory());
        try {
            for (String address : addresses) {
                var _ = threads.submit(() -> answers.put(address, question.apply(address)));
            }
            threads.shutdown();
            threads.awaitTermination(within.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            threads.shutdownNow();
        }
        return Map.copyOf(answers);
    }

    private ApiAnswer<AgentReport> report(ConsulClient agent) {
        return agent.self().then(self -> withLeader(self, agent));
    }

    private ApiAnswer<AgentReport> withLeader(AgentSelf self, ConsulClient agent) {
        if (!asksForLeader) {
            return new ApiAnswer.Ok<>(AgentReport.of(self, ""));
        }
        return agent.leader().then(leader -> new ApiAnswer.Ok<>(AgentReport.of(self, leader)));
    }
}
