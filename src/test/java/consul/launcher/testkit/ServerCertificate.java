package consul.launcher.testkit;

import java.time.Duration;
import java.util.Map;
import okhttp3.tls.HeldCertificate;

/// An authority and a servers' certificate from it, valid around the epoch, where the clock of planning tests stands.
public record ServerCertificate(HeldCertificate authority, HeldCertificate own) {

    private static final long YEAR = Duration.ofDays(365).toMillis();

    public static ServerCertificate valid() {
        return of("server.dc1.consul", Duration.ofDays(365));
    }

    /// @param left negative for one that has expired
    public static ServerCertificate of(String name, Duration left) {
        return of(name, Duration.ofMillis(YEAR), left);
    }

    /// @param age for how long it has been valid
    public static ServerCertificate of(String name, Duration age, Duration left) {
        HeldCertificate authority = new HeldCertificate.Builder()
                .certificateAuthority(0)
                .validityInterval(-YEAR, YEAR)
                .build();
        HeldCertificate own = new HeldCertificate.Builder()
                .signedBy(authority)
                .addSubjectAlternativeName(name)
                .validityInterval(-age.toMillis(), left.toMillis())
                .build();
        return new ServerCertificate(authority, own);
    }

    public Map<String, String> variables() {
        return Map.of(
                "CONSUL_TLS_CA", authority.certificatePem().strip(),
                "CONSUL_TLS_CERT", own.certificatePem().strip(),
                "CONSUL_TLS_KEY", own.privateKeyPkcs8Pem().strip());
    }
}
