package consul.launcher.consul;

import consul.launcher.config.ConsulApiSettings;
import consul.launcher.config.DirectoryListing;
import consul.launcher.http.Http;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.Dns;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/// TLS by the PEM files that Consul's own tools take.
final class Tls {

    private static final char[] NO_PASSWORD = {};

    private Tls() {}

    /// @param host where to connect, whatever host a URL names
    static Http client(ConsulApiSettings.Tls settings, String host) throws TlsException {
        OkHttpClient.Builder builder = Http.settings().dns(_ -> Dns.SYSTEM.lookup(host));
        try {
            X509TrustManager trust = settings.verifies() ? trust(settings) : new TrustEverybody();
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys(settings), new TrustManager[] {trust}, null);
            builder.sslSocketFactory(context.getSocketFactory(), trust);
            if (!settings.verifies()) {
                // CONSUL_HTTP_SSL_VERIFY=false also skips the check of the name, as in Consul's own tools.
                builder.hostnameVerifier((_, _) -> true);
            }
            return new Http(builder);
        } catch (TlsException e) {
            throw e;
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException("TLS to the agent can't be set up", e);
        }
    }

    /// Trusts the authorities that are named; without any, the JVM's own.
    private static X509TrustManager trust(ConsulApiSettings.Tls settings) throws GeneralSecurityException, IOException {
        List<Path> files = new ArrayList<>();
        settings.authority().ifPresent(files::add);
        if (settings.authorities().isPresent()) {
            files.addAll(files(settings.authorities().get()));
        }
        KeyStore store = emptyStore();
        for (Path file : files) {
            for (Certificate authority : certificates(file)) {
                store.setCertificateEntry("authority-" + store.size(), authority);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store.size() == 0 ? null : store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    private static List<Path> files(Path directory) throws TlsException {
        try {
            return DirectoryListing.of(directory);
        } catch (IOException e) {
            throw new TlsException("can't read certificates from " + directory, e);
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, NO_PASSWORD);
        return store;
    }

    private static KeyManager @Nullable [] keys(ConsulApiSettings.Tls settings)
            throws GeneralSecurityException, IOException {
        Optional<Path> certificate = settings.certificate();
        Optional<Path> key = settings.key();
        if (certificate.isEmpty() && key.isEmpty()) {
            return null;
        }
        if (certificate.isEmpty() || key.isEmpty()) {
            throw new TlsException("CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY belong together, and one is not set");
        }
        List<Certificate> chain = certificates(certificate.get());
        PrivateKey secret = Pem.privateKey(key.get(), chain.getFirst().getPublicKey());
        KeyStore store = emptyStore();
        store.setKeyEntry("client", secret, NO_PASSWORD, chain.toArray(Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    private static List<Certificate> certificates(Path file) throws TlsException {
        try {
            byte[] pem = Files.readAllBytes(file);
            List<Certificate> certificates = List.copyOf(
                    CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem)));
            if (certificates.isEmpty()) {
                throw new TlsException(file + " holds no certificate");
            }
            return certificates;
        } catch (GeneralSecurityException e) {
            throw new TlsException(file + " holds no certificate");
        } catch (IOException e) {
            throw new TlsException("can't read certificates from " + file, e);
        }
    }

    private static final class TrustEverybody implements X509TrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {
            // Only servers check clients.
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {
            // Every certificate is accepted.
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
