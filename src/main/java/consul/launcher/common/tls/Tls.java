package consul.launcher.common.tls;

import consul.launcher.common.http.Http;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.Dns;
import okhttp3.OkHttpClient;

/// Builds HTTPS clients from the same PEM files that Consul's CLI uses.
public final class Tls {

    private static final String NO_SETUP = "TLS to the agent can't be set up";

    private Tls() {}

    /// @param own the certificate that the client presents to the agent
    /// @param host where to connect, whatever host a URL names
    public static Http client(TlsFiles settings, ClientCertificate own, String host) throws TlsException {
        if (settings.verifies()) {
            return client(authorities(settings), own, host);
        }
        // CONSUL_HTTP_SSL_VERIFY=false also skips the check of the name, as in Consul's own tools.
        return unverifiedClient(own, host);
    }

    static Http unverifiedClient(ClientCertificate own, String host) throws TlsException {
        return new Http(
                builder(new ServedCertificate.ChainRecorder(), own, host).hostnameVerifier((_, _) -> true));
    }

    /// Trusts these CAs. If the list is empty, the JVM's trust store is used.
    public static Http client(List<? extends Certificate> authorities, ClientCertificate own, String host)
            throws TlsException {
        return new Http(builder(trust(authorities), own, host));
    }

    /// Trusts these CAs, and accepts the name of any Consul server, whatever host a URL names.
    public static Http clientOfAnyServer(List<? extends Certificate> authorities, ClientCertificate own, String host)
            throws TlsException {
        return new Http(builder(trust(authorities), own, host).hostnameVerifier((_, session) -> isServer(session)));
    }

    /// Trusts these CAs, and accepts any name.
    static Http clientOfAnyName(List<? extends Certificate> authorities, ClientCertificate own, String host)
            throws TlsException {
        return new Http(builder(trust(authorities), own, host).hostnameVerifier((_, _) -> true));
    }

    private static boolean isServer(SSLSession session) {
        try {
            X509Certificate shown = (X509Certificate) session.getPeerCertificates()[0];
            return !CertificateNames.allOfServers(shown).isEmpty();
        } catch (IOException | GeneralSecurityException e) {
            return false;
        }
    }

    private static OkHttpClient.Builder builder(X509TrustManager trust, ClientCertificate own, String host)
            throws TlsException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {own}, new TrustManager[] {trust}, null);
            return Http.settings()
                    .dns(_ -> Dns.SYSTEM.lookup(host))
                    .sslSocketFactory(context.getSocketFactory(), trust);
        } catch (GeneralSecurityException e) {
            throw new TlsException(NO_SETUP, e);
        }
    }

    /// Trusts these authorities, or the JVM's own if the list is empty.
    public static X509TrustManager trust(List<? extends Certificate> authorities) throws TlsException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate authority : authorities) {
                store.setCertificateEntry("authority-" + store.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store.size() == 0 ? null : store);
            return (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException(NO_SETUP, e);
        }
    }

    /// The CAs in the file `CONSUL_CACERT`, and those in the directory `CONSUL_CAPATH`.
    static List<X509Certificate> authorities(TlsFiles settings) throws TlsException {
        List<X509Certificate> all = new ArrayList<>();
        if (settings.authority().isPresent()) {
            try {
                all.addAll(Pem.certificates(settings.authority().get()));
            } catch (TlsException e) {
                throw e.naming("CONSUL_CACERT");
            }
        }
        if (settings.authorities().isPresent()) {
            try {
                for (Path file : Pem.filesIn(settings.authorities().get())) {
                    all.addAll(Pem.certificates(file));
                }
            } catch (TlsException e) {
                // If CONSUL_CACERT is set, Consul's CLI ignores the directory, so an unreadable one is no error.
                if (settings.authority().isEmpty()) {
                    throw e.naming("CONSUL_CAPATH");
                }
            }
        }
        return all;
    }
}
