package consul.launcher.common.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;

/// Tries a TCP port without a request.
public final class TcpProbe {

    public enum Port {
        OPEN,
        /// The host answers, and refuses the connection.
        CLOSED,
        UNREACHED
    }

    private TcpProbe() {}

    public static boolean connects(InetSocketAddress address, Duration timeout) {
        return connect(address, timeout).isEmpty();
    }

    public static Port port(InetSocketAddress address, Duration timeout) {
        return connect(address, timeout)
                .map(error -> error instanceof ConnectException ? Port.CLOSED : Port.UNREACHED)
                .orElse(Port.OPEN);
    }

    /// Why there is no connection, such as `No route to host`; empty if there is one.
    public static Optional<String> failure(InetSocketAddress address, Duration timeout) {
        return connect(address, timeout).map(error -> String.valueOf(error.getMessage()));
    }

    private static Optional<IOException> connect(InetSocketAddress address, Duration timeout) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, (int) timeout.toMillis());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }
}
