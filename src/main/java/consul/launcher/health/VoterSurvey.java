package consul.launcher.health;

import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.Member;
import consul.launcher.consul.RaftServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Tells an outage from a lock-out, for a server without a leader. It asks the voters of the server's configuration by
/// HTTP and without a token, which works whatever is wrong with the server's own key or certificate.
record VoterSurvey(ConsulClient agent) {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private enum Voter {
        HAS_LEADER,
        /// It runs, and has raft state or doesn't tell.
        PRESENT,
        GONE
    }

    AgentCondition condition() {
        List<Voter> voters = voterAddresses().stream().map(this::ask).toList();
        if (voters.contains(Voter.HAS_LEADER)) {
            return AgentCondition.LOCKED_OUT;
        }
        boolean isBlank = voters.isEmpty();
        boolean hasQuorum = Collections.frequency(voters, Voter.PRESENT) > voters.size() / 2;
        return isBlank || hasQuorum ? AgentCondition.WAITING : AgentCondition.SURVIVING;
    }

    /// Its own is among them. Without a token, voters can't be told from the other servers of the configuration.
    private List<String> voterAddresses() {
        if (agent.self() instanceof ApiAnswer.Ok(AgentSelf self)) {
            return self.raftServers().stream()
                    .filter(RaftServer::voter)
                    .map(RaftServer::address)
                    .toList();
        }
        return agent.peers().toOptional().orElse(List.of());
    }

    private Voter ask(String raftAddress) {
        ConsulClient other = agent.at(Member.host(raftAddress), TIMEOUT);
        return switch (other.leader()) {
            case ApiAnswer.Ok(String leader) when !leader.isEmpty() -> Voter.HAS_LEADER;
            case ApiAnswer.Ok<String> _ -> isBlank(other) ? Voter.GONE : Voter.PRESENT;
            case ApiAnswer.Unreachable<String> frozen when frozen.sent() -> Voter.GONE;
            // Its API may be closed to other hosts.
            default -> listensAt(raftAddress) ? Voter.PRESENT : Voter.GONE;
        };
    }

    /// A replacement may have the address of a dead voter.
    private static boolean isBlank(ConsulClient other) {
        return other.peers() instanceof ApiAnswer.Ok(List<String> peers) && peers.isEmpty();
    }

    private static boolean listensAt(String raftAddress) {
        int port = Integer.parseInt(raftAddress.substring(raftAddress.lastIndexOf(':') + 1));
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(Member.host(raftAddress), port), (int) TIMEOUT.toMillis());
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
