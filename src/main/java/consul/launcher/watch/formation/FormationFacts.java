package consul.launcher.watch.formation;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.config.JoinString;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What an agent without a leader knows about its cluster.
///
/// @param self its own entry in the gossip pool
/// @param join the entries of its `-retry-join` and `-join`
/// @param ownSize its `-bootstrap-expect`, or 0 if it has none; empty if that isn't known. A server whose bootstrap is
///     deferred advertises no size
/// @param hasAuthority whether it has a certificate authority for RPC
/// @param isOnAws whether there can be a tag and a security group
/// @param members the size of its gossip pool, with itself
/// @param servers those of its gossip pool, in any status
/// @param hasPoolHadLeader whether the cluster has formed without this agent
/// @param failedRequest Consul's error for a client's request to a server; empty if a server has answered, or none is
///     alive
/// @param unreachable why there is no connection to a server, by its raft address. Tried only for a client that no
///     server answers
public record FormationFacts(
        Member self,
        List<String> join,
        Optional<Integer> ownSize,
        boolean hasAuthority,
        boolean isOnAws,
        long members,
        List<Member> servers,
        boolean hasPoolHadLeader,
        Optional<String> failedRequest,
        Map<String, String> unreachable) {

    public FormationFacts {
        join = List.copyOf(join);
        servers = List.copyOf(servers);
        unreachable = Map.copyOf(unreachable);
    }

    public List<Member> aliveServers() {
        return servers.stream().filter(Member::isLiveServer).toList();
    }

    public boolean joinsByTag() {
        return join.stream().anyMatch(entry -> JoinString.parse(entry).searchesEc2());
    }

    /// The entries of [#join] that are host names or addresses.
    public List<String> joinAddresses() {
        return join.stream().filter(entry -> !JoinString.isOne(entry)).toList();
    }

    /// Whether it has joined nobody, and nobody has joined it.
    public boolean isAlone() {
        return members <= 1;
    }
}
