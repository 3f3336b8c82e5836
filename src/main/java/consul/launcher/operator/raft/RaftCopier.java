package consul.launcher.operator.raft;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.servers.Agents;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/// Copies the raft state to other names in the data directory.
public interface RaftCopier {

    /// HTTP's status "Insufficient Storage".
    int NO_ROOM = 507;

    enum Pass {
        /// Consul may be running.
        EARLY,
        /// Consul is stopped. The copy's directories get the owner and mode of the original's.
        LAST
    }

    /// Makes the copy, or brings it up to date.
    ///
    /// @param isLate is asked repeatedly; true ends the copying
    /// @throws IOException also if there is no space or no time for it
    void update(String copy, Pass pass, BooleanSupplier isLate) throws IOException;

    /// Checks that the disk has room for what Consul writes while it applies `peers.json`: a snapshot of its whole
    /// state, and a new log. On a full disk Consul would crash halfway.
    void requireRoomForConsul() throws IOException;

    /// Has the local agent take a snapshot, and keeps that as the [OutageSnapshot].
    ///
    /// @return a refusal with [#NO_ROOM] if the agent wasn't asked, because the snapshot could fill its disk
    ApiAnswer<?> keepSnapshot(Agents agents);
}
