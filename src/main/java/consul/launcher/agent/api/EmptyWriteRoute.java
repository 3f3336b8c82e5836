package consul.launcher.agent.api;

import consul.launcher.common.http.BoundSocketFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import okhttp3.Interceptor;
import okhttp3.Response;

/// Sends [StateClient#writeNothing] from a loopback address of its own. Safe for several threads.
///
/// Consul keeps the connection of a write that hangs, and limits the connections of each source address. From the usual
/// address, a monitor that keeps running `status` in an outage would lock out the applications and the launcher.
final class EmptyWriteRoute implements Interceptor {
    static final String PATH = "/v1/txn";

    private static final InetAddress SOURCE = InetAddress.ofLiteral("127.85.0.2");

    /// Short, since a firewall may drop that address.
    private static final int CONNECT_MILLIS = 250;

    /// Enough to recognise an [HttpRestriction].
    private static final int PEEKED_BYTES = 64;

    /// Kept, since Consul logs each such refusal.
    private volatile boolean isRestricted;

    @Override
    public Response intercept(Chain chain) throws IOException {
        Optional<Response> response = isRestricted ? Optional.empty() : fromOwnAddress(chain);
        return response.isPresent() ? response.get() : chain.proceed(chain.request());
    }

    /// Empty if the agent takes no write from there, as on another host or on IPv6.
    private Optional<Response> fromOwnAddress(Chain chain) throws IOException {
        var sockets = new BoundSocketFactory(SOURCE);
        try {
            Chain bound = chain.withSocketFactory(sockets).withConnectTimeout(CONNECT_MILLIS, TimeUnit.MILLISECONDS);
            return unlessRestricted(bound.proceed(chain.request()));
        } catch (IOException e) {
            if (sockets.hasConnected()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Optional<Response> unlessRestricted(Response response) throws IOException {
        String body = response.peekBody(PEEKED_BYTES).string();
        if (!HttpRestriction.in(body).equals(Optional.of(HttpRestriction.WRITES))) {
            return Optional.of(response);
        }
        isRestricted = true;
        response.close();
        return Optional.empty();
    }
}
