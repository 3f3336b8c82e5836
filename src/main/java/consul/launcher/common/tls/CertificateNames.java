package consul.launcher.common.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// The DNS names that a certificate is valid for.
public final class CertificateNames {

    /// The type of a subject alternative name.
    private static final Integer DNS_NAME = 2;

    private CertificateNames() {}

    /// In lower case.
    static List<String> of(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> entries = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        return entries.stream()
                .filter(entry -> DNS_NAME.equals(entry.getFirst()))
                .map(entry -> String.valueOf(entry.get(1)).toLowerCase(Locale.ROOT))
                .toList();
    }

    static List<String> allOfServers(X509Certificate certificate) throws CertificateParsingException {
        return of(certificate).stream()
                .map(name -> name.replaceFirst("^\\*", "server"))
                .filter(name -> name.startsWith("server."))
                .toList();
    }

    /// The name that only servers have, such as `server.dc1.consul`.
    public static String ofServers(X509Certificate certificate) throws TlsException {
        try {
            return allOfServers(certificate).stream()
                    .findFirst()
                    .orElseThrow(
                            () -> new TlsException("the servers' certificate has no name that begins with 'server.'"));
        } catch (CertificateParsingException e) {
            throw new TlsException("the servers' certificate has damaged extensions", e);
        }
    }
}
