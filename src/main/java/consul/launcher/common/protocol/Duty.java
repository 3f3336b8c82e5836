package consul.launcher.common.protocol;

import java.time.Duration;
import java.util.Locale;

/// A kind of work that involves more than the local agent, and is therefore done by the operator.
public enum Duty {
    /// Lists the servers' addresses before Consul starts, where Consul's own search can't work.
    FIND_SERVERS(Duration.ofMinutes(1)),
    /// Tries the search by tag and the lifecycle hooks after the start.
    TAG_CHECK(Duration.ofMinutes(3)),
    FIRST_JOIN(Duration.ofMinutes(3)),
    REJOIN(Duration.ofMinutes(3)),
    /// Rejoins by host name, for a client without a tag.
    REJOIN_BY_NAME(Duration.ofMinutes(3)),
    LAUNCH_HOOK(Duration.ofMinutes(2)),
    TERMINATION_HOOK(Duration.ofMinutes(2)),
    /// Creates the agent's and the default ACL token.
    TOKENS(Duration.ofMinutes(2)),
    /// Bootstraps or restores a new cluster, learns the servers' instances, and recovers a lost quorum. One step may
    /// copy the raft directory, or fetch a snapshot.
    QUORUM(Duration.ofMinutes(25)),
    /// Bootstraps or restores a new cluster, for a server without [#QUORUM].
    BOOTSTRAP(Duration.ofMinutes(25)),
    /// Takes snapshots. One step may transfer gigabytes.
    SNAPSHOT(Duration.ofHours(2));

    private final Duration limit;

    Duty(Duration limit) {
        this.limit = limit;
    }

    /// An operator that takes longer for one step counts as hung.
    public Duration limit() {
        return limit;
    }

    /// For the log, such as `launch hook`.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
