package consul.launcher.watch.disk;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.common.http.TcpProbe;
import consul.launcher.host.metadata.TerminationNotices;
import consul.launcher.watch.disk.DiskStallPolicy.Position;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Gathers the facts for the [DiskStallPolicy], by requests that need no disk. `/v1/agent/self` isn't among those: it
/// can hang while writes do. Each request has its own thread, since the API's client may log.
final class DiskStallProbe {

    static final Duration PATIENCE = Duration.ofSeconds(3);

    private final ConsulClient agent;
    private final ExpectedNode node;
    private final Optional<TerminationNotices> notices;

    /// Empty until Consul has written it.
    private String nodeId = "";

    private List<RaftServer> lastConfiguration = List.of();

    /// @param notices empty unless the launcher answers a termination hook
    DiskStallProbe(ConsulClient agent, ExpectedNode node, Optional<TerminationNotices> notices) {
        this.agent = agent;
        this.node = node;
        this.notices = notices;
    }

    /// Call while the disk works.
    void readNodeIdOnce() {
        if (nodeId.isEmpty()) {
            nodeId = node.id().orElse("");
        }
    }

    boolean hasHook() {
        return notices.isPresent();
    }

    boolean isHeldByHook() {
        return notices.isPresent()
                && notices.get().check() instanceof TerminationNotices.Notice notice
                && notice.isFinal();
    }

    ApiAnswer<Position> position() {
        return ask(agent::leader).then(this::positionUnder);
    }

    private ApiAnswer<Position> positionUnder(String leader) {
        if (leader.isEmpty()) {
            // Consul may hold a request with a token then, and log an error.
            return new ApiAnswer.Ok<>(Position.WITHOUT_LEADER);
        }
        ApiAnswer<List<RaftServer>> configuration = readConfiguration();
        // Gossip logs while it holds the lock of its members. So a blocked log can hold up that request.
        if (configuration.isLate() && hasSamePeers()) {
            configuration = new ApiAnswer.Ok<>(lastConfiguration);
        }
        return configuration.map(servers -> positionAmong(servers, leader));
    }

    /// Reads this server's raft configuration, and keeps it for a time when it can't be read.
    ApiAnswer<List<RaftServer>> readConfiguration() {
        return ask(agent::ownRaftServers).map(servers -> {
            lastConfiguration = servers;
            return servers;
        });
    }

    private boolean hasSamePeers() {
        List<String> known = lastConfiguration.stream().map(RaftServer::address).toList();
        return switch (ask(agent::peers)) {
            case Ok(List<String> peers) -> peers.equals(known);
            case Failed<?> _ -> false;
        };
    }

    private Position positionAmong(List<RaftServer> servers, String leader) {
        List<RaftServer> voters = servers.stream().filter(RaftServer::voter).toList();
        List<RaftServer> others = voters.stream().filter(voter -> !isOwn(voter)).toList();
        boolean leads = voters.stream()
                .anyMatch(voter -> isOwn(voter) && voter.address().equals(leader));
        return new Position(leads, voters.size(), countRunning(others));
    }

    private boolean isOwn(RaftServer server) {
        return server.id().equalsIgnoreCase(nodeId);
    }

    /// Gossip takes seconds to miss a server that has ended, and the port of a frozen one stays open. So both count.
    private int countRunning(List<RaftServer> voters) {
        List<Member> members = switch (ask(agent::servers)) {
            case Ok(List<Member> servers) -> servers;
            // A blocked log holds this request up, so the ports alone must decide then.
            case Failed<?> _ -> List.of();
        };
        return (int) voters.stream()
                .filter(voter -> !isGone(voter, members) && listens(voter.address()))
                .count();
    }

    /// False for a server that ACLs hide. A renamed server is listed under both of its names.
    private static boolean isGone(RaftServer voter, List<Member> members) {
        List<Member> listed = members.stream()
                .filter(member -> member.id().equals(Optional.of(voter.id())))
                .toList();
        return !listed.isEmpty() && listed.stream().noneMatch(Member::isLiveServer);
    }

    private static boolean listens(String raftAddress) {
        URI address = URI.create("tcp://" + raftAddress);
        return TcpProbe.connects(new InetSocketAddress(address.getHost(), address.getPort()), PATIENCE);
    }

    /// Asks by a consistent read, which waits for the loop in which the leader stores its writes. Unlike a write it
    /// needs no ACL rule, and is answered if only the followers' disks hold the writes up.
    boolean writesHang() {
        return ask(() -> agent.readConsistently(PATIENCE)).isLate();
    }

    private static <T> ApiAnswer<T> ask(Supplier<ApiAnswer<T>> request) {
        return new Deadline(PATIENCE).ask(request).join();
    }
}
