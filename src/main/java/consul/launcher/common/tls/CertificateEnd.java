package consul.launcher.common.tls;

import consul.launcher.common.log.Docs;
import consul.launcher.common.variable.Problem;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// When a certificate expires.
///
/// @param source the variable or the file that holds it
public record CertificateEnd(Instant time, String source) {

    public static final int DAYS_OF_WARNING = 30;

    /// A chain expires with its first link.
    public static Optional<CertificateEnd> ofChain(List<X509Certificate> chain, String source) {
        return ends(chain).min(Comparator.naturalOrder()).map(time -> new CertificateEnd(time, source));
    }

    /// During a rotation a bundle has several authorities. Of those that have issued the chain, or else of all, the one
    /// that expires last counts.
    public static Optional<CertificateEnd> ofAuthority(
            List<X509Certificate> chain, List<X509Certificate> bundle, String source) {
        List<X509Certificate> issuing = bundle.stream()
                .filter(each -> chain.stream().anyMatch(link -> hasSigned(each, link)))
                .toList();
        return ends(issuing.isEmpty() ? bundle : issuing)
                .max(Comparator.naturalOrder())
                .map(time -> new CertificateEnd(time, source));
    }

    /// A renewed authority may have the name or the key of the old one, so both are compared.
    private static boolean hasSigned(X509Certificate authority, X509Certificate link) {
        try {
            link.verify(authority.getPublicKey());
            return link.getIssuerX500Principal().equals(authority.getSubjectX500Principal());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static Stream<Instant> ends(List<X509Certificate> certificates) {
        return certificates.stream().map(each -> each.getNotAfter().toInstant());
    }

    public boolean hasPassed(Instant now) {
        return !time.isAfter(now);
    }

    /// Negative once it has passed.
    public long daysLeft(Instant now) {
        return Math.floorDiv(
                Duration.between(now, time).toSeconds(), Duration.ofDays(1).toSeconds());
    }

    /// Empty unless it is near, or has passed.
    public Optional<Problem> problem(Instant now) {
        if (daysLeft(now) >= DAYS_OF_WARNING) {
            return Optional.empty();
        }
        String what =
                hasPassed(now) ? " expired at " + time : " expires at " + time + ", and then new connections fail";
        return Optional.of(new Problem(source + what, "issue a new one (" + Docs.page("rotation.md") + ")"));
    }
}
