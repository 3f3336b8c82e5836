package consul.launcher.agent.api;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import java.util.List;

/// What `/v1/status/peers` shows of a server's raft configuration.
public enum PeerList {
    /// The server belongs to a cluster.
    SOME,
    /// The server has no raft data.
    EMPTY,
    /// The request has failed, so the server may have data or not.
    UNKNOWN;

    public static PeerList of(ApiAnswer<List<String>> peers) {
        return switch (peers) {
            case Ok(List<String> addresses) -> addresses.isEmpty() ? EMPTY : SOME;
            case Failed<?> _ -> UNKNOWN;
        };
    }
}
