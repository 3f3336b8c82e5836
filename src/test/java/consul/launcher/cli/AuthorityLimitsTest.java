package consul.launcher.cli;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.ServerCertificate;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Certificates that are signed by their authority, and that Consul refuses all the same.
final class AuthorityLimitsTest {

    /// The extension of name constraints in DER, which permits one domain of six letters: keytool has no name for it.
    private static final String PERMITS = "2.5.29.30=300CA00A30088206";

    private static final String PASSWORD = "password";

    @TempDir
    private Path home;

    @Test
    void refusesAnAuthorityThatIsLimitedToOtherNames() throws Exception {
        plan(issue(permitting("others"), "SHA256withECDSA"), "2.0.0")
                .isRefused()
                .says("CONSUL_TLS_CA", "other names");
    }

    @Test
    void acceptsAnAuthorityThatIsLimitedToConsulsNames() throws Exception {
        plan(issue(permitting("consul"), "SHA256withECDSA"), "2.0.0").starts();
    }

    @Test
    void refusesAnAuthorityThatMayNotSignCertificates() throws Exception {
        plan(issue("KeyUsage=digitalSignature", "SHA256withECDSA"), "2.0.0")
                .isRefused()
                .says("CONSUL_TLS_CA", "keyCertSign");
    }

    @Test
    void refusesSha1WhereConsulDoes() throws Exception {
        Map<String, String> variables = issue("KeyUsage=keyCertSign", "SHA1withECDSA");

        plan(variables, "1.12.0").isRefused().says("CONSUL_TLS_CERT", "SHA-1");
        plan(variables, "1.8.7").starts();
    }

    private static String permitting(String domain) {
        return PERMITS + HexFormat.of().formatHex(domain.getBytes(StandardCharsets.US_ASCII));
    }

    private PlannedAgent plan(Map<String, String> certificates, String version) {
        Map<String, String> variables = new HashMap<>(certificates);
        variables.putAll(Map.of("CONSUL_SERVER", "true", "BOOTSTRAP_EXPECT", "1"));
        return PlannedAgent.of(home, variables, "Consul v" + version);
    }

    /// @param extension of the authority
    /// @param signature of the servers' certificate
    private Map<String, String> issue(String extension, String signature) throws Exception {
        generate("authority", "-ext", "BasicConstraints:critical=ca:true", "-ext", extension);
        generate("server", "-signer", "authority", "-sigalg", signature, "-ext", "SAN=dns:server.dc1.consul");
        KeyStore store = KeyStore.getInstance(home.resolve("keys").toFile(), PASSWORD.toCharArray());
        return new ServerCertificate(held(store, "authority"), held(store, "server")).variables();
    }

    private void generate(String alias, String... options) {
        Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        List<String> store = List.of("-keystore", "keys", "-storepass", PASSWORD, "-alias", alias);
        List<String> aroundTheEpoch = List.of("-startdate", "1969/06/01", "-validity", "1000");
        Command.of(keytool, "-genkeypair", "-keyalg", "EC", "-dname", "CN=" + alias, store, aroundTheEpoch, options)
                .in(home)
                .run()
                .exits(0);
    }

    private static HeldCertificate held(KeyStore store, String alias) throws GeneralSecurityException {
        var certificate = (X509Certificate) store.getCertificate(alias);
        var key = (PrivateKey) store.getKey(alias, PASSWORD.toCharArray());
        return new HeldCertificate(new KeyPair(certificate.getPublicKey(), key), certificate);
    }
}
