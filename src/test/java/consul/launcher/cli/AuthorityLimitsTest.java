package consul.launcher.cli;

import consul.launcher.testkit.ServerCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import okhttp3.tls.HeldCertificate;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Certificates that are signed by their authority, and that Consul refuses all the same.
final class AuthorityLimitsTest {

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
        plan(issue(usage(KeyUsage.digitalSignature), "SHA256withECDSA"), "2.0.0")
                .isRefused()
                .says("CONSUL_TLS_CA", "keyCertSign");
    }

    @Test
    void refusesSha1WhereConsulDoes() throws Exception {
        Map<String, String> variables = issue(usage(KeyUsage.keyCertSign), "SHA1withECDSA");

        plan(variables, "1.12.0").isRefused().says("CONSUL_TLS_CERT", "SHA-1");
        plan(variables, "1.8.7").starts();
    }

    private static Extension permitting(String domain) throws IOException {
        GeneralSubtree[] permitted = {new GeneralSubtree(new GeneralName(GeneralName.dNSName, domain))};
        return Extension.create(Extension.nameConstraints, false, new NameConstraints(permitted, null));
    }

    private static Extension usage(int usage) throws IOException {
        return Extension.create(Extension.keyUsage, false, new KeyUsage(usage));
    }

    private PlannedAgent plan(Map<String, String> certificates, String version) {
        Map<String, String> variables = new HashMap<>(certificates);
        variables.putAll(Map.of("CONSUL_SERVER", "true", "BOOTSTRAP_EXPECT", "1"));
        return PlannedAgent.of(home, variables, "Consul v" + version);
    }

    /// @param extension of the authority
    /// @param signature of the servers' certificate
    private static Map<String, String> issue(Extension extension, String signature) throws Exception {
        ServerCertificate valid = ServerCertificate.valid();
        HeldCertificate authority = reissue(valid.authority(), valid.authority(), "SHA256withECDSA", extension);
        HeldCertificate server = reissue(valid.own(), authority, signature);
        return new ServerCertificate(authority, server).variables();
    }

    private static HeldCertificate reissue(
            HeldCertificate original, HeldCertificate issuer, String signature, Extension... added) throws Exception {
        var builder = new JcaX509v3CertificateBuilder(original.certificate());
        for (Extension extension : added) {
            builder.addExtension(extension);
        }
        ContentSigner signer =
                new JcaContentSignerBuilder(signature).build(issuer.keyPair().getPrivate());
        return new HeldCertificate(
                original.keyPair(), new JcaX509CertificateConverter().getCertificate(builder.build(signer)));
    }
}
