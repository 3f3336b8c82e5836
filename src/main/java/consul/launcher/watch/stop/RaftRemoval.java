package consul.launcher.watch.stop;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.agent.api.Member;
import consul.launcher.common.log.Log;
import consul.launcher.common.log.ShellWords;
import consul.launcher.watch.duty.ApiFeature;
import java.time.Duration;
import java.util.List;

/// Removes a leaving server from the raft configuration, and checks afterwards that it is gone.
///
/// Consul's own leave relies on gossip: the leader removes a server that it sees as left. If the leader sees the server
/// as failed instead, the server stays a voter. In a cluster of two voters, the remaining one then never has a quorum
/// again.
final class RaftRemoval {

    /// Short, since a firewall may drop requests to other servers, and a stopping launcher has only seconds left.
    private static final Duration OTHERS_TIMEOUT = Duration.ofMillis(500);

    /// What another server says about this one's place in the raft configuration.
    private enum Word {
        LISTED,
        MISSING,
        NONE
    }

    private final ConsulClient agent;
    private final AgentSelf self;
    private final String address;
    private final Log log;

    /// The raft addresses in the last configuration that this server received.
    private volatile List<String> peers = List.of();

    /// Whether the server is removed, according to the leader's answer or to the last configuration that it sent.
    private volatile boolean removed;

    private volatile boolean denied;

    RaftRemoval(ConsulClient agent, AgentSelf self, Log log) {
        this.agent = agent;
        this.self = self;
        this.address = self.member().raftAddress();
        this.log = log;
    }

    /// Asks the leader to remove the server if it is in the configuration. Repeat this while Consul leaves: after its
    /// election and once a minute, a leader adds back every server that is alive in gossip.
    void removeIfListed() {
        if (isOnlyVoter() || !(agent.peers() instanceof ApiAnswer.Ok(List<String> current))) {
            return;
        }
        peers = current;
        removed = !current.contains(address);
        if (!removed) {
            removeThrough(agent);
        }
        if (removed) {
            log.info("this server is out of the raft configuration now");
        }
    }

    private void removeThrough(ConsulClient server) {
        if (denied) {
            return;
        }
        switch (server.removePeer(self.nodeId())) {
            case Ok<String> _ -> removed = true;
            // A stalled server never stores the removal, so it goes on listing a server that the leader has removed.
            case ApiAnswer.Refused(int _, String text)
            when text.contains("not found in the Raft configuration") -> removed = true;
            case ApiAnswer.Denied<?> denial -> {
                denied = true;
                log.warn("this server leaves by gossip alone, and stays a voter if the leader misses that: "
                        + ApiFeature.withRemedy(denial));
            }
            case Failed<?> failure ->
                log.info("the leader hasn't removed this server from the raft configuration: " + failure.describe());
        }
    }

    boolean isRemoved() {
        return removed;
    }

    /// Whether the removal failed for a reason that may be temporary, such as a change of the leader.
    boolean isWorthRepeating() {
        return !removed && !denied;
    }

    /// Whether another server's raft configuration confirms that this server is removed. Call it after Consul has
    /// exited. If no other server's API can be reached, the leader's last answer counts.
    ///
    /// A stalled follower may never have listed this server. So unless the leader has answered the removal, a
    /// follower's word counts only if no other server contradicts it.
    boolean isConfirmed() {
        if (isOnlyVoter()) {
            return true;
        }
        boolean isListed = false;
        boolean isMissing = false;
        for (String peer : peers) {
            if (peer.equals(address)) {
                continue;
            }
            ConsulClient other = agent.at(Member.host(peer), OTHERS_TIMEOUT);
            switch (wordOf(other, peer)) {
                case LISTED -> {
                    isListed = true;
                    removed = false;
                    removeThrough(other);
                }
                case MISSING -> {
                    if (removed || isLeader(other, peer)) {
                        return true;
                    }
                    isMissing = true;
                }
                case NONE -> {}
            }
        }
        return removed || (isMissing && !isListed);
    }

    private Word wordOf(ConsulClient other, String raftAddress) {
        return switch (other.peers()) {
            // The peer has left too, and its configuration is outdated.
            case Ok(List<String> shown) when !shown.contains(raftAddress) -> Word.NONE;
            case Ok(List<String> shown) -> unlessOfAnotherDatacenter(other, shown.contains(address));
            case Failed<?> _ -> Word.NONE;
        };
    }

    /// A server of another datacenter may have taken over the address of a dead peer.
    private Word unlessOfAnotherDatacenter(ConsulClient other, boolean isListed) {
        return switch (new DatacenterClient(other).name()) {
            case Ok(String datacenter) when !datacenter.equals(self.datacenter()) -> Word.NONE;
            case Ok<String> _ -> isListed ? Word.LISTED : Word.MISSING;
            case Failed<?> _ -> isListed ? Word.LISTED : Word.NONE;
        };
    }

    private static boolean isLeader(ConsulClient server, String raftAddress) {
        return switch (server.leader()) {
            case Ok(String leader) -> leader.equals(raftAddress);
            case Failed<?> _ -> false;
        };
    }

    /// What the user can do if the removal isn't confirmed.
    String advice() {
        return "Consul has ended, but this server is still in the raft configuration, as far as is known: if the"
                + " others have no leader, restart this container, since they need its vote. Otherwise run there: "
                + ShellWords.command("consul", "operator", "raft", "remove-peer", "-id=" + self.nodeId());
    }

    /// The last voter can't be removed, and no other server depends on it.
    boolean isOnlyVoter() {
        return self.otherVoters().isEmpty() || peers.equals(List.of(address));
    }
}
