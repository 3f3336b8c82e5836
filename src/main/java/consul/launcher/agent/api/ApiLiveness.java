package consul.launcher.agent.api;

import consul.launcher.common.http.HttpException;

/// Whether an agent's process serves its HTTP API at all, regardless of the state of its cluster.
public enum ApiLiveness {
    /// The agent answers, or it closes the connection, as it does when its connection limit is reached.
    ALIVE,
    /// The agent refuses the connection.
    CLOSED,
    /// The connection or the request times out.
    SILENT,
    /// The launcher's own connection fails, as with an expired certificate. The agent may work for all others.
    UNKNOWN;

    static ApiLiveness of(HttpException failure) {
        return switch (failure.kind()) {
            case REFUSED -> failure.isInconclusive() ? UNKNOWN : CLOSED;
            case NO_CONNECTION, SILENT -> failure.isInconclusive() ? UNKNOWN : SILENT;
            case BROKEN, TOO_LONG -> ALIVE;
        };
    }
}
