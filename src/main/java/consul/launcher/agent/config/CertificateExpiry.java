package consul.launcher.agent.config;

import consul.launcher.common.settings.Variables;
import consul.launcher.common.tls.CertificateEnd;
import consul.launcher.common.tls.Pem;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.container.GeneratedFiles;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// When an agent's certificates and authorities expire, however they are configured. Each call reads their files again.
public record CertificateExpiry(Environment environment, ExplicitSettings configuration) {

    /// The one that expires first.
    public Optional<CertificateEnd> first() {
        return earliest(Stream.of(
                CertificateEnd.ofChain(in(Variables.CONSUL_TLS_CERT), "CONSUL_TLS_CERT"),
                CertificateEnd.ofAuthorities(in(Variables.CONSUL_TLS_CA), "CONSUL_TLS_CA"),
                firstInOwnFiles()));
    }

    /// As above, among the files that Consul's configuration and the variables of Consul's CLI name.
    public Optional<CertificateEnd> firstInOwnFiles() {
        Stream<Optional<CertificateEnd>> chains = files(Variables.CONSUL_CLIENT_CERT, "cert_file")
                .map(file -> CertificateEnd.ofChain(in(file), "the certificate in " + file));
        Stream<Optional<CertificateEnd>> authorities = files(Variables.CONSUL_CACERT, "ca_file", "ca_path")
                .map(file -> CertificateEnd.ofAuthorities(in(file), "the authority in " + file));
        return earliest(Stream.concat(chains, authorities));
    }

    /// The name of a variable that is set, but gives no certificate.
    public Optional<String> unreadableVariable() {
        return Stream.of(Variables.CONSUL_TLS_CERT, Variables.CONSUL_TLS_CA)
                .filter(environment::hasEitherForm)
                .filter(variable -> in(variable).isEmpty())
                .map(variable -> environment.formOf(variable).name())
                .findFirst();
    }

    private static Optional<CertificateEnd> earliest(Stream<Optional<CertificateEnd>> ends) {
        return ends.flatMap(Optional::stream).min(Comparator.comparing(CertificateEnd::time));
    }

    private Stream<String> files(Variable<Path> variable, String... keys) {
        Stream<String> ofLauncher = environment.value(variable).map(Path::toString).stream();
        return Stream.concat(configuration.tlsFiles(keys).stream(), ofLauncher)
                .filter(file -> !GeneratedFiles.includes(file));
    }

    private List<X509Certificate> in(Variable<String> variable) {
        try {
            return Pem.certificates(environment.readEitherForm(variable).value().orElse(""), variable.name());
        } catch (TlsException e) {
            return List.of();
        }
    }

    /// @param name of a file or a directory
    private static List<X509Certificate> in(String name) {
        List<X509Certificate> all = new ArrayList<>();
        try {
            for (Path file : Pem.filesIn(Path.of(name))) {
                all.addAll(Pem.certificates(file));
            }
            return all;
        } catch (TlsException | InvalidPathException e) {
            return List.of();
        }
    }
}
