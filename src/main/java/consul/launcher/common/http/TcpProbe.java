package consul.launcher.common.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;

/// Tries a TCP port without a request.
public final class TcpProbe {

    private TcpProbe() {}

    public static boolean connects(InetSocketAddress address, Duration timeout) {
        return failure(address, timeout).isEmpty();
    }

    /// Why there is no connection, such as `No route to host`; empty if there is one.
    public static Optional<String> failure(InetSocketAddress address, Duration timeout) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, (int) timeout.toMillis());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
