package consul.launcher.watch.status;

import consul.launcher.agent.api.StateClient;

/// What the [WriteProbe] has found.
public sealed interface WriteResult {
    /// The write went through raft.
    record Committed() implements WriteResult {}

    /// Consul has refused the write for a reason that shows no outage, such as ACLs or a rate limit. The leader answers
    /// reads.
    record NotChecked(String why) implements WriteResult {
        static final NotChecked DENIED = new NotChecked("the token lacks " + StateClient.KEYS.text());

        public String describe() {
            return "not checked: " + why;
        }
    }

    /// No write went through, but the time was too short to blame this leader.
    record Late() implements WriteResult {}

    /// The agent knows no leader, or can't be asked.
    record NoLeader() implements WriteResult {}

    /// The leader answers neither a write nor a read, so this agent may be cut off from it.
    record NoRead() implements WriteResult {}

    /// The leader answers reads, but takes no write.
    record NoWrite() implements WriteResult {}

    /// The result as a client reports it. Only the servers' tokens need the rule, since only servers raise alarms.
    default WriteResult onClient() {
        boolean isDenied = equals(NotChecked.DENIED);
        return isDenied ? new NotChecked("the token may not write, which is normal on a client") : this;
    }

    /// Whether the cluster works, as far as it could be checked.
    default boolean works() {
        return this instanceof Committed || this instanceof NotChecked;
    }

    default boolean isOutage() {
        return !works() && !(this instanceof Late);
    }
}
