package consul.launcher.common.tls;

import java.net.Socket;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// The certificate that the launcher shows to an agent that asks for one.
///
/// An agent that refuses the certificate often closes the connection before its reason arrives. So this class records
/// during the handshake what the agent will object to.
public final class ClientCertificate extends X509ExtendedKeyManager {

    private static final String ALIAS = "client";

    /// The extended key usages `clientAuth` and `anyExtendedKeyUsage` (RFC 5280).
    private static final Set<String> CLIENT_USAGES = Set.of("1.3.6.1.5.5.7.3.2", "2.5.29.37.0");

    private static final String SET_VARIABLES = "set CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY";
    private static final String CORRECT_VARIABLE = "correct CONSUL_CLIENT_CERT";

    private final String name;
    private final List<X509Certificate> chain;

    /// Null if no certificate is configured.
    private final @Nullable PrivateKey key;

    /// What to do if the agent objects.
    private final String remedy;

    private @Nullable String fault;

    private ClientCertificate(String name, List<X509Certificate> chain, @Nullable PrivateKey key, String remedy) {
        this.remedy = remedy;
        this.name = name;
        this.chain = chain;
        this.key = key;
    }

    public static ClientCertificate read(TlsFiles settings) throws TlsException {
        Optional<Path> certificate = settings.certificate();
        Optional<Path> key = settings.key();
        if (certificate.isEmpty() && key.isEmpty()) {
            return none(SET_VARIABLES);
        }
        if (certificate.isEmpty() || key.isEmpty()) {
            String missing = key.isEmpty() ? "CONSUL_CLIENT_KEY" : "CONSUL_CLIENT_CERT";
            throw new TlsException("CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY belong together, and " + missing
                    + " is not set; both may name the same file");
        }
        return read(certificate.get(), key.get());
    }

    /// The servers' own certificate, which is valid for a TLS client too.
    public static ClientCertificate ofServer(List<X509Certificate> chain, String keyText) throws TlsException {
        PrivateKey key =
                Pem.privateKey(keyText, "CONSUL_TLS_KEY", chain.getFirst().getPublicKey());
        return new ClientCertificate("the certificate in CONSUL_TLS_CERT", chain, key, CORRECT_VARIABLE);
    }

    /// The first certificate of the agent's listeners that is fit for a client of these authorities, or else the last.
    /// Files that can't be read matter only if a server asks for a certificate.
    static ClientCertificate ofAgent(List<ListenerFiles> listeners, List<X509Certificate> authorities) {
        List<Principal> issuers = authorities.stream()
                .<Principal>map(X509Certificate::getSubjectX500Principal)
                .toList();
        ClientCertificate last = none(SET_VARIABLES);
        for (ListenerFiles files : listeners) {
            if (files.certificate().isEmpty() || files.key().isEmpty()) {
                continue;
            }
            last = ofAgent(files.certificate().get(), files.key().get());
            if (last.isSignedByOneOf(issuers) && last.defect().isEmpty()) {
                break;
            }
        }
        return last;
    }

    private static ClientCertificate ofAgent(Path certificateFile, Path keyFile) {
        try {
            List<X509Certificate> chain = Pem.certificates(certificateFile);
            PrivateKey key = keyOf(chain, certificateFile, keyFile);
            return new ClientCertificate("the certificate in " + certificateFile, chain, key, SET_VARIABLES);
        } catch (TlsException e) {
            return none(e.getMessage() + "; let the launcher's user read it, or " + SET_VARIABLES);
        }
    }

    private static ClientCertificate none(String remedy) {
        return new ClientCertificate("", List.of(), null, remedy);
    }

    private static ClientCertificate read(Path certificateFile, Path keyFile) throws TlsException {
        List<X509Certificate> chain;
        try {
            chain = Pem.certificates(certificateFile);
        } catch (TlsException e) {
            throw e.naming("CONSUL_CLIENT_CERT");
        }
        try {
            PrivateKey key = keyOf(chain, certificateFile, keyFile);
            return new ClientCertificate("the certificate in " + certificateFile, chain, key, CORRECT_VARIABLE);
        } catch (TlsException e) {
            throw e.naming("CONSUL_CLIENT_KEY");
        }
    }

    private static PrivateKey keyOf(List<X509Certificate> chain, Path certificateFile, Path keyFile)
            throws TlsException {
        PublicKey publicKey = chain.getFirst().getPublicKey();
        PrivateKey key = Pem.privateKey(keyFile, publicKey);
        if (!Pem.isPair(key, publicKey)) {
            throw new TlsException(keyFile + " is not the key of the first certificate in " + certificateFile);
        }
        return key;
    }

    /// Returns the fault of the last handshake, and clears it.
    public synchronized Optional<String> takeFault() {
        Optional<String> taken = Optional.ofNullable(fault);
        fault = null;
        return taken;
    }

    @Override
    public synchronized @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
        if (key == null) {
            fault = "the agent asks for a client certificate: " + remedy;
            return null;
        }
        if (issuers != null && issuers.length > 0 && !isSignedByOneOf(List.of(issuers))) {
            fault = name + " is signed by an authority that the agent doesn't trust; " + remedy;
            return null;
        }
        fault = defect().map(defect -> name + " " + defect + "; " + remedy).orElse(null);
        return List.of(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
    }

    private boolean isSignedByOneOf(List<Principal> issuers) {
        return chain.stream().anyMatch(certificate -> issuers.contains(certificate.getIssuerX500Principal()));
    }

    private Optional<String> defect() {
        X509Certificate own = chain.getFirst();
        try {
            own.checkValidity();
            List<String> usages = own.getExtendedKeyUsage();
            if (usages != null && Collections.disjoint(usages, CLIENT_USAGES)) {
                return Optional.of("lacks the key usage clientAuth");
            }
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of("is not valid now (" + e.getMessage() + ")");
        }
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return key;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }
}
