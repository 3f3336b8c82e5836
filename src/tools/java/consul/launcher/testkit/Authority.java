package consul.launcher.testkit;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// Issues servers' certificates of a year that end at a chosen second. Those of Consul's own command begin now.
public final class Authority {

    private static final String PASSWORD = "rehearsal";
    private static final int DAYS = 366;

    private final Path keyStore;
    private int issued;

    public Authority(Path directory) {
        keyStore = directory.resolve("authority.p12");
    }

    /// The variables of a server. The first call also creates the authority's own key.
    ///
    /// @param left at most 365 days
    public Map<String, String> issue(Duration left) {
        if (issued == 0) {
            generate("authority", "-validity", 3650, "-startdate", "-2y", "-ext", "bc:c");
        }
        String alias = "server-" + ++issued;
        long age = Duration.ofDays(DAYS).minus(left).toSeconds();
        generate(
                alias,
                List.of("-signer", "authority", "-validity", DAYS, "-startdate", "-" + age + "S"),
                List.of("-ext", "san=dns:server.dc1.consul,dns:localhost,ip:127.0.0.1"),
                List.of("-ext", "eku=serverAuth,clientAuth"));
        try {
            KeyStore keys = KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray());
            return Map.of(
                    "CONSUL_TLS_CA",
                            pem("CERTIFICATE", keys.getCertificate("authority").getEncoded()),
                    "CONSUL_TLS_CERT",
                            pem("CERTIFICATE", keys.getCertificate(alias).getEncoded()),
                    "CONSUL_TLS_KEY",
                            pem(
                                    "PRIVATE KEY",
                                    keys.getKey(alias, PASSWORD.toCharArray()).getEncoded()));
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(keyStore + " can't be read", e);
        }
    }

    private void generate(String alias, Object... options) {
        Command.of(
                        Path.of(System.getProperty("java.home"), "bin", "keytool"),
                        List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"),
                        List.of("-keystore", keyStore, "-storepass", PASSWORD),
                        List.of("-alias", alias, "-dname", "CN=" + alias),
                        options)
                .run()
                .exits(0);
    }

    private static String pem(String label, byte[] encoded) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }
}
