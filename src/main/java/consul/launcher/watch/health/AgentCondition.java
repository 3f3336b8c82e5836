package consul.launcher.watch.health;

import consul.launcher.agent.api.AclRule;

/// The result of one check of the local agent, as far as the container's health check depends on it.
public enum AgentCondition {
    /// The agent is ready. A server has also been seen to vote.
    WORKING("the agent works"),

    /// This happens with a full or slow disk, with a sealed log store, and while a new server receives the cluster's
    /// data.
    LOG_BEHIND("this server's raft log is behind the leader's", "if that lasts, see 'consul-launcher doctor'"),

    /// The server's state is a mix of two clusters. Neither a restart nor the leader repairs that.
    LOG_DIVERGED("this server's raft log is another cluster's", "see its log"),

    NOT_VOTING("this server is not a healthy voter yet"),

    /// The server is ready, but the launcher's token may not ask the leader whether it is a voter.
    VOTE_UNKNOWN(
            "this server's vote can't be checked",
            "the launcher's token needs " + AclRule.AGENT_READ.text() + " and " + AclRule.OPERATOR_READ.text()),

    /// The server has raft data, and too few voters are left to elect a leader.
    SURVIVING("this server holds data of a cluster that has lost its quorum"),

    /// A new server has a [PendingRestore]. Its replacement would only wait for the same.
    AWAITS_RESTORE("this server waits for the restore of a lost cluster", "see 'consul-launcher recovery status'"),

    /// The server has raft data and reaches too few voters, but those may have elected a leader without it.
    CUT_OFF(
            "this server can't reach the other voters, though EC2 says that their instances run",
            "check the security group, and the ports 8300, 8301 and 8500"),

    /// Raft's heartbeats go on, so no other leader is elected. Consul can deadlock like this at the end of a restore.
    STUCK("this server answers no read of its own state, as in a deadlock, and the other voters can do without it"),

    /// A client knows servers, and none of them is alive. That may be an outage, or the servers were replaced.
    NO_SERVER("the agent isn't ready: it knows no server that is alive"),

    /// The agent isn't ready, and nothing shows that the cause is in this agent.
    WAITING("the agent isn't ready", "see 'consul-launcher ready'"),

    LOCKED_OUT(
            "the agent is locked out of its cluster",
            "check its certificate, its gossip key and the ports 8300 and 8301"),

    /// A client is locked out: all servers were lost, and the new ones have started without a snapshot.
    SERVERS_REPLACED(
            "all servers were replaced by a cluster with another certificate authority",
            "restore the lost cluster's snapshot, or restart this client"),

    /// An agent that has worked is locked out. After a restart it wouldn't even serve its own instance.
    EXPIRED("the agent is locked out of its cluster, and a certificate has expired", "see 'consul-launcher doctor'"),

    /// This is normal while Consul loads its data, at its start and after a recovery.
    API_CLOSED("the agent's API accepts no connections"),

    /// A client has no data to load. With TLS it opens its API when a server has signed its certificate.
    CLIENT_CLOSED("the agent's API accepts no connections"),
    HUNG("the agent doesn't answer");

    private final String reason;
    private final String hint;

    AgentCondition(String reason) {
        this(reason, "");
    }

    AgentCondition(String reason, String hint) {
        this.reason = reason;
        this.hint = hint;
    }

    public boolean isLockedOut() {
        return this == LOCKED_OUT || this == EXPIRED;
    }

    public String reason() {
        return reason;
    }

    /// Where to look next; may be an empty string.
    public String hint() {
        return hint;
    }

    public String text() {
        return hint.isEmpty() ? reason : reason + ": " + hint;
    }
}
