package consul.launcher.common.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/// Sockets for okhttp that connect from a given source address.
public final class BoundSocketFactory extends UnconnectedSocketFactory {

    private final InetAddress source;
    private volatile @Nullable Socket latest;

    public BoundSocketFactory(InetAddress source) {
        this.source = source;
    }

    /// Whether its latest socket has made a connection, even one that is closed by now.
    public boolean hasConnected() {
        Socket socket = latest;
        return socket != null && socket.isConnected();
    }

    @Override
    public Socket createSocket() throws IOException {
        Socket socket = new Socket();
        try {
            socket.bind(new InetSocketAddress(source, 0));
            latest = socket;
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }
}
