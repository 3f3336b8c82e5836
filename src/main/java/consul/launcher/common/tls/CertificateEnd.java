package consul.launcher.common.tls;

import consul.launcher.common.log.Docs;
import consul.launcher.common.variable.Problem;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// When a certificate expires, and from when on its renewal is overdue.
///
/// @param source the variable or the file that holds it
public record CertificateEnd(Instant time, Instant overdueAt, String source) {

    private static final Duration LONGEST_WARNING = Duration.ofDays(30);

    /// The renewal is overdue in the last tenth of a certificate's life, and at most 30 days before its end. Tools that
    /// renew short-lived certificates do so earlier, usually after two thirds.
    public static CertificateEnd of(X509Certificate certificate, String source) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration life = Duration.between(certificate.getNotBefore().toInstant(), end);
        Duration warning = Collections.min(List.of(life.abs().dividedBy(10), LONGEST_WARNING));
        return new CertificateEnd(end, end.minus(warning), source);
    }

    /// During a rotation a bundle has several authorities. Of those that have issued the chain, or else of all, the one
    /// that expires last counts.
    public static Optional<CertificateEnd> ofAuthority(
            List<X509Certificate> chain, List<X509Certificate> bundle, String source) {
        List<X509Certificate> issuing = bundle.stream()
                .filter(each -> chain.stream().anyMatch(link -> hasSigned(each, link)))
                .toList();
        List<X509Certificate> candidates = issuing.isEmpty() ? bundle : issuing;
        return candidates.stream().map(each -> of(each, source)).max(Comparator.comparing(CertificateEnd::time));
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

    public boolean hasPassed(Instant now) {
        return !time.isAfter(now);
    }

    /// Also true once it has passed.
    public boolean isOverdue(Instant now) {
        return now.isAfter(overdueAt) || hasPassed(now);
    }

    /// Negative once it has passed.
    public long daysLeft(Instant now) {
        return Math.floorDiv(
                Duration.between(now, time).toSeconds(), Duration.ofDays(1).toSeconds());
    }

    /// Empty unless the renewal is overdue.
    public Optional<Problem> problem(Instant now) {
        if (!isOverdue(now)) {
            return Optional.empty();
        }
        String what =
                hasPassed(now) ? " expired at " + time : " expires at " + time + ", and then new connections fail";
        return Optional.of(new Problem(source + what, "issue a new one (" + Docs.page("rotation.md") + ")"));
    }
}
