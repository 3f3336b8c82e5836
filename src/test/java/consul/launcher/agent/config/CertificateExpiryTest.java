package consul.launcher.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.tls.CertificateEnd;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.ServerCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateExpiryTest {

    private static final Instant IN_TWO_YEARS = Instant.EPOCH.plus(Duration.ofDays(730));

    /// Its authority expires first, a year after the epoch.
    private final ServerCertificate made = ServerCertificate.of("server.dc1.consul", Duration.ofDays(1000));

    @TempDir
    private Path directory;

    @Test
    void ignoresTheCertificateOfAListenerThatIsOff() throws IOException {
        Path file = Files.writeString(
                directory.resolve("grpc.pem"), made.authority().certificatePem());
        String hcl = "tls { grpc { cert_file = \"" + file + "\" } }";

        assertEquals(Optional.empty(), of(hcl).first());
        assertTrue(of(hcl + " ports { grpc_tls = 8503 }").first().isPresent());
        assertTrue(of(hcl + " server = true").first().isPresent());
        assertFalse(
                of(hcl + " verify_outgoing = true ports { grpc_tls = 8503 }").preventsRpc(List.of(), IN_TWO_YEARS));
    }

    @Test
    void blamesNoCertificateForPlainRpc() throws IOException {
        Path file = Files.writeString(
                directory.resolve("https.pem"), made.authority().certificatePem());

        assertFalse(of("cert_file = \"" + file + "\"").preventsRpc(List.of(), IN_TWO_YEARS));
    }

    @Test
    void countsTheLaunchersOwnCertificateOnlyForHttps() throws IOException {
        Path file = Files.writeString(directory.resolve("cli.pem"), made.own().certificatePem());
        for (String scheme : List.of("http", "https")) {
            var variables = Map.of("CONSUL_CLIENT_CERT", file.toString(), "CONSUL_HTTP_ADDR", scheme + "://a:1");
            var expiry = new CertificateExpiry(new Environment(variables), ExplicitSettings.of(List.of()));

            assertEquals(scheme.equals("https"), expiry.first().isPresent());
        }
    }

    @Test
    void countsTheIssuingAuthorityAndNotALaterOneInItsBundle() throws IOException {
        HeldCertificate later = new HeldCertificate.Builder()
                .commonName(made.authority()
                        .certificate()
                        .getSubjectX500Principal()
                        .getName()
                        .substring(3))
                .certificateAuthority(0)
                .build();
        Path bundle = Files.writeString(
                directory.resolve("ca.pem"), made.authority().certificatePem() + later.certificatePem());
        Path own = Files.writeString(directory.resolve("own.pem"), made.own().certificatePem());
        String trust = "verify_outgoing = true ca_file = \"" + bundle + "\"";

        assertEquals(
                Optional.of("the authority in " + bundle),
                of(trust + " cert_file = \"" + own + "\"").first().map(CertificateEnd::source));
        assertFalse(of(trust).preventsRpc(List.of(), IN_TWO_YEARS));
        assertTrue(of(trust).preventsRpc(List.of(made.own().certificate()), IN_TWO_YEARS));
    }

    @Test
    void takesNoAuthorityWithTheSameKeyAndAnotherNameForTheIssuer() {
        HeldCertificate renamed = new HeldCertificate.Builder()
                .keyPair(made.authority().keyPair())
                .certificateAuthority(0)
                .build();
        var bundle = List.of(made.authority().certificate(), renamed.certificate());

        Optional<CertificateEnd> end =
                CertificateEnd.ofAuthority(List.of(made.own().certificate()), bundle, "a file");

        assertTrue(end.orElseThrow().hasPassed(IN_TWO_YEARS));
    }

    @Test
    void doesNotReadASystemsStore() throws IOException {
        Files.writeString(
                directory.resolve("all.pem"), made.authority().certificatePem().repeat(2_000));

        assertEquals(Optional.empty(), of("ca_path = \"" + directory + "\"").first());
    }

    private static CertificateExpiry of(String hcl) {
        return new CertificateExpiry(new Environment(Map.of()), ExplicitSettings.of(List.of("-hcl", hcl)));
    }
}
