package consul.launcher.common.tls;

import consul.launcher.common.http.Http;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What the launcher trusts and shows at another server's HTTPS port, taken from its own agent's files.
///
/// @param authorities none if nothing vouches for the agent's own HTTPS certificate, as for one from a public CA. Then
///     nothing can vouch for the others' either, and the connection is only encrypted, which still beats plain HTTP
public record AgentCredentials(List<X509Certificate> authorities, ClientCertificate certificate) {

    /// @param given the variables of Consul's CLI. Their authorities count too, and their certificate comes first
    /// @throws TlsException if a file that is needed to verify a server can't be read
    public static AgentCredentials read(ListenerFiles https, ListenerFiles rpc, TlsFiles given) throws TlsException {
        List<X509Certificate> ofHttps = https.readAuthorities();
        List<X509Certificate> all = new ArrayList<>(ofHttps);
        all.addAll(Tls.authorities(given));
        if (!rpc.authorities().equals(https.authorities())) {
            all.addAll(rpc.readAuthorities());
        }
        boolean isForeign = https.certificate().isPresent()
                && !namesIssuer(Pem.certificates(https.certificate().get()), all);
        ClientCertificate certificate = given.certificate().isPresent()
                ? ClientCertificate.read(given)
                : ClientCertificate.ofAgent(Stream.of(https, rpc).distinct().toList(), ofHttps);
        return new AgentCredentials(isForeign ? List.of() : all, certificate);
    }

    /// Compares only names, so that an expired certificate doesn't turn the verification off.
    private static boolean namesIssuer(List<X509Certificate> chain, List<X509Certificate> authorities) {
        return authorities.stream()
                .map(X509Certificate::getSubjectX500Principal)
                .anyMatch(name -> chain.stream().anyMatch(link -> name.equals(link.getIssuerX500Principal())));
    }

    /// @param host where to connect, whatever host a URL names
    /// @param serverName the host of the URLs, if the certificate must have that name
    public Http client(String host, Optional<String> serverName) throws TlsException {
        if (authorities.isEmpty()) {
            return Tls.unverifiedClient(certificate, host);
        }
        return serverName.isPresent()
                ? Tls.client(authorities, certificate, host)
                : Tls.clientOfAnyName(authorities, certificate, host);
    }
}
