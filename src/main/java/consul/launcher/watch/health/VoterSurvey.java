package consul.launcher.watch.health;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.PeerList;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.servers.Quorum;
import consul.launcher.common.http.TcpProbe;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Finds out whether a server that doesn't work is part of an outage, or the other voters can do without it.
/// Asks the voters of the server's raft configuration by HTTP and without a token, which works even if this server's
/// gossip key or certificate is wrong.
///
/// @param runningHosts see [ConditionProbe]
record VoterSurvey(ConsulClient agent, Supplier<List<String>> runningHosts) {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private enum Voter {
        HAS_LEADER,
        /// The voter runs, and has raft data or doesn't report whether it has.
        PRESENT,
        /// The voter's host is reachable, but no Consul with raft data answers there.
        GONE,
        /// The voter's host doesn't respond, as when it is terminated or a security group blocks it.
        UNREACHED
    }

    AgentCondition condition() {
        Map<String, Voter> voters = askVoters();
        if (voters.containsValue(Voter.HAS_LEADER)) {
            return AgentCondition.LOCKED_OUT;
        }
        int majority = Quorum.of(voters.size());
        if (voters.isEmpty() || votersIn(Voter.PRESENT, voters).size() >= majority) {
            return AgentCondition.WAITING;
        }
        return doEnoughRun(votersIn(Voter.UNREACHED, voters), majority)
                ? AgentCondition.CUT_OFF
                : AgentCondition.SURVIVING;
    }

    /// Whether the voters that run are a majority without this server, which is among them.
    boolean canOthersElect() {
        Map<String, Voter> voters = askVoters();
        int running = votersIn(Voter.HAS_LEADER, voters).size()
                + votersIn(Voter.PRESENT, voters).size();
        return running - 1 >= Quorum.of(voters.size());
    }

    private Map<String, Voter> askVoters() {
        Map<String, Voter> voters = new HashMap<>();
        voterAddresses().forEach(address -> voters.put(address, ask(address)));
        return voters;
    }

    private static List<String> votersIn(Voter state, Map<String, Voter> voters) {
        return voters.keySet().stream()
                .filter(address -> voters.get(address) == state)
                .toList();
    }

    /// Whether the voters at these raft addresses may have a leader among themselves.
    private boolean doEnoughRun(List<String> unreached, int majority) {
        if (unreached.size() < majority) {
            return false;
        }
        List<String> running = runningHosts.get();
        return unreached.stream().map(Member::host).filter(running::contains).count() >= majority;
    }

    /// Includes this server's address. Without a token the non-voters are included too, because they can't be
    /// distinguished.
    private List<String> voterAddresses() {
        ApiAnswer<List<String>> addresses = switch (agent.self()) {
            case Ok(AgentSelf self) ->
                new Ok<>(self.raftServers().stream()
                        .filter(RaftServer::voter)
                        .map(RaftServer::address)
                        .toList());
            case Failed<?> _ -> agent.peers();
        };
        return switch (addresses) {
            case Ok(List<String> known) -> known;
            // Without voters nothing is concluded: the server waits, and isn't called stuck.
            case Failed<?> _ -> List.of();
        };
    }

    private Voter ask(String raftAddress) {
        ConsulClient other = agent.at(Member.host(raftAddress), TIMEOUT);
        return switch (other.leader()) {
            case ApiAnswer.Ok<String> _ when isOfAnotherDatacenter(other) -> Voter.GONE;
            case ApiAnswer.Ok(String leader) when !leader.isEmpty() -> Voter.HAS_LEADER;
            // A new server without raft data may have got the address of a dead voter.
            case Ok<String> _ -> PeerList.of(other.peers()) == PeerList.EMPTY ? Voter.GONE : Voter.PRESENT;
            case ApiAnswer.Unreachable<String> frozen when frozen.sent() -> Voter.GONE;
            // The voter's HTTP API may be closed to other hosts.
            case Failed<?> _ -> tryRaftPort(raftAddress);
        };
    }

    /// Datacenters that share a subnet take over each other's addresses.
    private boolean isOfAnotherDatacenter(ConsulClient other) {
        ApiAnswer<Boolean> differs = new DatacenterClient(agent)
                .name()
                .then(own -> new DatacenterClient(other).name().map(name -> !name.equals(own)));
        return switch (differs) {
            case Ok(Boolean isOther) -> isOther;
            // Far more often it is the voter itself, and the next check asks again.
            case Failed<?> _ -> false;
        };
    }

    private static Voter tryRaftPort(String raftAddress) {
        int port = Integer.parseInt(raftAddress.substring(raftAddress.lastIndexOf(':') + 1));
        return switch (TcpProbe.port(new InetSocketAddress(Member.host(raftAddress), port), TIMEOUT)) {
            case OPEN -> Voter.PRESENT;
            case CLOSED -> Voter.GONE;
            case UNREACHED -> Voter.UNREACHED;
        };
    }
}
