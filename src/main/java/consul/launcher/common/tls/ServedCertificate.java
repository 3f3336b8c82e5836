package consul.launcher.common.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/// The certificate that a server shows at its RPC port, which every agent may reach. Any certificate is accepted, since
/// nothing is sent after the handshake.
///
/// @param chain empty if the server doesn't answer with TLS
/// @param connectionFailure why the server gave no answer at all; empty if it gave one
public record ServedCertificate(List<X509Certificate> chain, Optional<String> connectionFailure) {

    private static final int TIMEOUT_MILLIS = 2000;

    /// The first byte by which a client without a certificate asks for TLS, as for `auto_encrypt` (`RPCTLSInsecure`).
    /// Consul logs an error for any other handshake without one, and for a handshake that is broken off.
    private static final int TLS_WITHOUT_CLIENT_CERTIFICATE = 7;

    public static ServedCertificate at(String host, int port) {
        ChainRecorder recorder = new ChainRecorder();
        boolean hasConnected = false;
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {recorder}, null);
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            hasConnected = true;
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(TLS_WITHOUT_CLIENT_CERTIFICATE);
            handshake((SSLSocket) context.getSocketFactory().createSocket(socket, host, port, /* autoClose= */ true));
        } catch (UnknownHostException e) {
            return new ServedCertificate(List.of(), Optional.of("unknown host"));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            // The chain may have been received before the failure. A busy server shows nothing about its TLS.
            if (!hasConnected || (e instanceof SocketTimeoutException && recorder.chain.isEmpty())) {
                return new ServedCertificate(List.of(), Optional.of(String.valueOf(e.getMessage())));
            }
        }
        return new ServedCertificate(recorder.chain, Optional.empty());
    }

    /// The earliest expiry time in the chain.
    public Optional<Instant> expiry() {
        return chain.stream().map(link -> link.getNotAfter().toInstant()).min(Comparator.naturalOrder());
    }

    /// The names that only servers have, such as `server.dc1.consul`; none if they can't be read.
    public List<String> serverNames() {
        try {
            return chain.isEmpty() ? List.of() : CertificateNames.allOfServers(chain.getFirst());
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    /// Whether none of the authorities in a file vouches for the chain now. False if the file can't be read.
    public boolean isForeignTo(Path authorities) {
        try {
            return TrustPath.allOf(chain, Pem.certificates(authorities), Instant.now())
                    .isEmpty();
        } catch (TlsException e) {
            return false;
        }
    }

    /// Waits for the server to close the connection, since the server would log a reset.
    private static void handshake(SSLSocket tls) throws IOException {
        try (tls) {
            tls.startHandshake();
            tls.shutdownOutput();
            tls.getInputStream().read();
        }
    }

    /// Accepts any certificate.
    static final class ChainRecorder implements X509TrustManager {

        private List<X509Certificate> chain = List.of();

        @Override
        public void checkServerTrusted(X509Certificate[] shown, String authType) {
            chain = List.of(shown);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] shown, String authType) throws CertificateException {
            throw new CertificateException("this is no server");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
