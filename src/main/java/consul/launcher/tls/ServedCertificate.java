package consul.launcher.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/// The certificate that a server shows at its RPC port, which every agent may reach. The handshake ends as soon as it
/// is seen, so nothing is trusted and nothing is sent.
public final class ServedCertificate {

    private static final int TIMEOUT_MILLIS = 2000;

    private ServedCertificate() {}

    /// When the first certificate of its chain expires; empty if the server doesn't answer by TLS.
    public static Optional<Instant> end(String host, int port) {
        Witness witness = new Witness();
        try (SSLSocket socket = newSocket(witness)) {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.startHandshake();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            // Also the usual end, since the witness refuses every certificate.
        }
        return witness.chain.stream()
                .map(link -> link.getNotAfter().toInstant())
                .min(Comparator.naturalOrder());
    }

    private static SSLSocket newSocket(Witness witness) throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {witness}, null);
        return (SSLSocket) context.getSocketFactory().createSocket();
    }

    private static final class Witness implements X509TrustManager {

        private List<X509Certificate> chain = List.of();

        @Override
        public void checkServerTrusted(X509Certificate[] shown, String authType) throws CertificateException {
            chain = List.of(shown);
            throw new CertificateException("only looked at");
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
