package consul.launcher.common.tls;

import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Secret;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Finds faults in certificates that let Consul start, but keep it from joining its cluster.
///
/// @param refusesSha1 whether Consul refuses SHA-1 signatures
public record CertificateCheck(
        Instant now, boolean refusesSha1, Consumer<Problem> problems, Consumer<String> warnings) {

    /// A new certificate may come from a machine whose clock is ahead. Consul retries until it is valid.
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

    // The extended key usages of RFC 5280.
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final List<String> SERVER_AND_CLIENT = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

    /// Checks a CA bundle, and returns the certificates that haven't expired. After a rotation the bundle still
    /// contains old ones.
    public List<X509Certificate> authorities(Secret bundle) {
        try {
            List<X509Certificate> all = Pem.certificates(bundle.value(), bundle.variable());
            checkDates(Collections.max(all, Comparator.comparing(CertificateCheck::end)), bundle.variable());
            return all.stream().filter(authority -> end(authority).isAfter(now)).toList();
        } catch (TlsException e) {
            problem(String.valueOf(e.getMessage()), "give the authority's certificate");
            return List.of();
        }
    }

    /// @param name what other agents expect, such as `server.dc1.consul`; empty if it isn't known
    /// @param authorities empty if they aren't known
    public void server(Secret certificate, Secret key, Optional<String> name, List<X509Certificate> authorities) {
        String source = certificate.variable();
        try {
            List<X509Certificate> chain = Pem.certificates(certificate.value(), source);
            X509Certificate own = chain.getFirst();
            checkChainIntact(certificate, chain);
            chain.forEach(link -> checkDates(link, source));
            checkUsages(own, source);
            if (name.isPresent()) {
                checkName(own, name.get(), source);
            }
            if (!authorities.isEmpty() && end(own).isAfter(now)) {
                checkSignature(chain, authorities, source);
            }
            PrivateKey privateKey = Pem.privateKey(key.value(), key.variable(), own.getPublicKey());
            if (!Pem.isPair(privateKey, own.getPublicKey())) {
                problem(
                        key.variable() + " is the key of another certificate than the first in " + source,
                        "give the key that belongs to it");
            }
        } catch (TlsException e) {
            problem(String.valueOf(e.getMessage()), "give the servers' certificate and its key");
        } catch (CertificateException e) {
            problem(source + " has damaged extensions", "issue it again");
        }
    }

    private void checkDates(X509Certificate certificate, String source) {
        var end = CertificateEnd.of(certificate, source);
        if (end.hasPassed(now)) {
            end.problem(now).ifPresent(problems);
        } else if (start(certificate).isAfter(now.plus(CLOCK_SKEW))) {
            problem(source + " is not valid before " + start(certificate), "wait, or correct this machine's clock");
        } else {
            end.problem(now).map(Problem::line).ifPresent(warnings);
        }
    }

    /// A server connects to the others, so it is a TLS client too.
    private void checkUsages(X509Certificate certificate, String source) throws CertificateException {
        List<String> usages = certificate.getExtendedKeyUsage();
        if (usages != null && !usages.contains(ANY_USAGE) && !usages.containsAll(SERVER_AND_CLIENT)) {
            problem(source + " lacks the key usage serverAuth or clientAuth", "issue it with both");
        }
    }

    private void checkName(X509Certificate certificate, String expected, String source) throws CertificateException {
        List<String> names = CertificateNames.of(certificate);
        String wildcard = "*" + expected.substring(expected.indexOf('.'));
        if (!names.contains(expected) && !names.contains(wildcard)) {
            problem(
                    source + " has the DNS names " + names + ", but a server of this datacenter needs " + expected,
                    "issue it for that name, or correct -datacenter");
        }
    }

    private void checkSignature(List<X509Certificate> chain, List<X509Certificate> authorities, String source) {
        Instant at = Collections.max(List.of(now, start(chain.getFirst())));
        List<TrustPath> paths = TrustPath.allOf(chain, authorities, at);
        if (paths.isEmpty()) {
            problem(
                    source + " is not signed by a valid authority in CONSUL_TLS_CA",
                    "give its authority there, and any intermediate certificates behind the servers' own");
            return;
        }
        if (paths.stream().allMatch(path -> path.faultOfAuthority().isPresent())) {
            String fault = paths.getFirst().faultOfAuthority().orElseThrow();
            problem("the authority of " + source + " in CONSUL_TLS_CA " + fault, "issue it by another authority");
        }
        if (refusesSha1 && paths.stream().allMatch(TrustPath::usesSha1)) {
            problem(source + " is signed with SHA-1, which this Consul refuses", "issue it with SHA-256");
        }
    }

    /// At its start Consul reads only the first certificate of its chain. If a later one is damaged, the other agents
    /// refuse the chain.
    private void checkChainIntact(Secret certificate, List<X509Certificate> chain) {
        if (PemBlock.allOf(certificate.value()).size() > chain.size()) {
            problem(certificate.variable() + " has a damaged certificate", "give the whole chain again");
        }
    }

    private static Instant start(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private void problem(String what, String remedy) {
        problems.accept(new Problem(what, remedy));
    }
}
