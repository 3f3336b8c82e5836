package consul.launcher.watch.status;

import consul.launcher.common.settings.Variables;
import consul.launcher.common.tls.Pem;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Variable;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/// When the certificates of `CONSUL_TLS_CERT` and `CONSUL_TLS_CA` expire. Each call reads their files again.
public record CertificateExpiry(Environment environment) {

    /// A rotation leaves old CAs in the bundle, so the CA that expires last counts.
    Optional<Long> daysLeft(Instant now) {
        Optional<Instant> ofChain = ends(Variables.CONSUL_TLS_CERT).min(Comparator.naturalOrder());
        Optional<Instant> ofAuthority = ends(Variables.CONSUL_TLS_CA).max(Comparator.naturalOrder());
        return Stream.concat(ofChain.stream(), ofAuthority.stream())
                .min(Comparator.naturalOrder())
                .map(end -> daysBetween(now, end));
    }

    /// The name of a variable that is set, but gives no certificate.
    public Optional<String> unreadableVariable() {
        return Stream.of(Variables.CONSUL_TLS_CERT, Variables.CONSUL_TLS_CA)
                .filter(environment::hasEitherForm)
                .filter(variable -> ends(variable).findAny().isEmpty())
                .map(variable -> environment.formOf(variable).name())
                .findFirst();
    }

    private static long daysBetween(Instant start, Instant end) {
        return Math.floorDiv(
                Duration.between(start, end).toSeconds(), Duration.ofDays(1).toSeconds());
    }

    private Stream<Instant> ends(Variable<String> variable) {
        String text = environment.readEitherForm(variable).value().orElse("");
        try {
            return Pem.certificates(text, variable.name()).stream()
                    .map(link -> link.getNotAfter().toInstant());
        } catch (TlsException e) {
            return Stream.empty();
        }
    }
}
