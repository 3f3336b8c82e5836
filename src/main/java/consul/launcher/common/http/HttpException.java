package consul.launcher.common.http;

import java.io.IOException;

/// A request without a complete response.
public final class HttpException extends IOException {

    private static final long serialVersionUID = 1;

    public enum Kind {
        /// No connection was made in time, as when a firewall drops the packets.
        NO_CONNECTION,
        /// The connection was refused, or there is no route to the address.
        REFUSED,
        /// The request was sent, and no complete response came in time.
        SILENT,
        /// The connection was closed early, or the response isn't HTTP.
        BROKEN,
        /// The body is larger than accepted.
        TOO_LONG
    }

    private final Kind kind;
    private final int status;
    private final boolean isInconclusive;

    /// @param status of the response, 0 if none arrived
    public HttpException(Kind kind, int status, String message) {
        this(kind, status, message, false);
    }

    HttpException(Kind kind, int status, String message, boolean isInconclusive) {
        super(message);
        this.isInconclusive = isInconclusive;
        this.kind = kind;
        this.status = status;
    }

    public Kind kind() {
        return kind;
    }

    public int status() {
        return status;
    }

    /// Whether the server may well listen and work: as after a failed TLS handshake, a failed lookup of its name, or a
    /// limit of this process.
    public boolean isInconclusive() {
        return isInconclusive;
    }

    /// Whether the server may have acted on the request. A connection that is closed without an answer doesn't
    /// count: Consul closes connections above its limit before it reads from them.
    public boolean isSent() {
        return kind == Kind.SILENT || status > 0;
    }
}
