package consul.launcher.operator.aws;

import consul.launcher.common.settings.Variables;
import consul.launcher.common.tls.Pem;
import consul.launcher.common.tls.Tls;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import okhttp3.OkHttpClient;

/// The certificate authorities that are trusted for AWS's APIs: the JVM's own, and those in the PEM files that
/// `AWS_CA_BUNDLE` and `SSL_CERT_FILE` name.
///
/// @param unusable what is wrong with the files. It is only reported when a certificate is refused, since the
///     variables may be meant for another program
record Authorities(List<Certificate> added, List<String> unusable) {

    static Authorities from(Environment environment) {
        List<Certificate> added = new ArrayList<>();
        List<String> unusable = new ArrayList<>();
        for (String variable : List.of(Variables.AWS_CA_BUNDLE.name(), Variables.SSL_CERT_FILE.name())) {
            String file = environment.get(variable).orElse("");
            if (file.isEmpty()) {
                continue;
            }
            try {
                added.addAll(Pem.certificates(Path.of(file)));
            } catch (TlsException e) {
                unusable.add(variable + ": " + e.getMessage());
            }
        }
        return new Authorities(added, unusable);
    }

    /// What to do about a certificate that was refused.
    String remedy() {
        String remedy = "if a private authority signed the certificate, name its PEM file in AWS_CA_BUNDLE";
        return unusable.isEmpty() ? remedy : remedy + "; " + String.join("; ", unusable);
    }

    void addTo(OkHttpClient.Builder client) {
        if (added.isEmpty()) {
            return;
        }
        try {
            List<Certificate> all = new ArrayList<>(added);
            all.addAll(List.of(Tls.trust(List.of()).getAcceptedIssuers()));
            X509TrustManager trust = Tls.trust(all);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[] {trust}, null);
            client.sslSocketFactory(tls.getSocketFactory(), trust);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("TLS can't be set up", e);
        }
    }
}
