package consul.launcher.common.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// Sockets for okhttp that connect to a Unix domain socket, whatever address okhttp asks for. The JDK offers only
/// channels for Unix domain sockets.
public final class UnixSocketFactory extends UnconnectedSocketFactory {

    private final Path path;

    public UnixSocketFactory(Path path) {
        this.path = path;
    }

    @Override
    public Socket createSocket() throws IOException {
        return new UnixSocket(path);
    }

    private static final class UnixSocket extends Socket {

        private final Path path;
        private final SocketChannel channel;

        UnixSocket(Path path) throws IOException {
            this.path = path;
            this.channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        }

        @Override
        public void connect(SocketAddress address, int timeout) throws IOException {
            if (Files.notExists(path)) {
                throw new ConnectException("No such file or directory");
            }
            channel.connect(UnixDomainSocketAddress.of(path));
        }

        @Override
        public InputStream getInputStream() {
            return Channels.newInputStream(channel);
        }

        @Override
        public OutputStream getOutputStream() {
            return Channels.newOutputStream(channel);
        }

        /// okhttp has timeouts of its own, which close the socket.
        @Override
        public void setSoTimeout(int timeout) {}

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
