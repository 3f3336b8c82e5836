package consul.launcher.agent.config;

import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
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
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// When an agent's certificates and authorities expire, however they are configured. Each call reads their files again.
public record CertificateExpiry(Environment environment, ExplicitSettings configuration) {

    /// More is a system's store, which could fill the heap.
    private static final long MOST_BYTES = 512 << 10;

    /// @param name of the variable or the file, for a message
    private record Source(String name, List<X509Certificate> certificates) {
        static final Source NONE = new Source("", List.of());
    }

    /// The one that expires first.
    public Optional<CertificateEnd> first() {
        return all().findFirst();
    }

    /// The first to expire among those whose renewal is overdue. A short-lived one may expire earlier.
    public Optional<CertificateEnd> overdue(Instant now) {
        return all().filter(end -> end.isOverdue(now)).findFirst();
    }

    /// Those of the open listeners and those by which the launcher asks the agent, in the order of their expiry.
    private Stream<CertificateEnd> all() {
        List<CertificateEnd> ends = new ArrayList<>(ofListener("internal_rpc"));
        if (configuration.port("https", 0) > 0) {
            ends.addAll(ofListener("https"));
        }
        int grpcTls = configuration.port("grpc_tls", configuration.isOn("-server", "server") ? 8503 : 0);
        if (configuration.port("grpc", 0) > 0 || grpcTls > 0) {
            ends.addAll(ofListener("grpc"));
        }
        if (asksByHttps()) {
            ends.addAll(ends(
                    ofCli(Variables.CONSUL_CLIENT_CERT, "certificate"), ofCli(Variables.CONSUL_CACERT, "authority")));
        }
        return ends.stream().sorted(Comparator.comparing(CertificateEnd::time));
    }

    /// Whether an expiry keeps this agent from connecting to the servers.
    ///
    /// @param served the chain that a server shows; empty if it isn't known
    public boolean preventsRpc(List<X509Certificate> served, Instant now) {
        if (!sendsRpcByTls()) {
            return false;
        }
        List<CertificateEnd> ofServer =
                ends(new Source("", served), served.isEmpty() ? Source.NONE : authorities("internal_rpc"));
        return Stream.concat(ofListener("internal_rpc").stream(), ofServer.stream())
                .anyMatch(end -> end.hasPassed(now));
    }

    /// The name of a variable that is set, but gives no certificate.
    public Optional<String> unreadableVariable() {
        return Stream.of(Variables.CONSUL_TLS_CERT, Variables.CONSUL_TLS_CA)
                .filter(environment::hasEitherForm)
                .map(this::ofVariable)
                .filter(source -> source.certificates().isEmpty())
                .map(Source::name)
                .findFirst();
    }

    private boolean asksByHttps() {
        var api = ConsulApiSettings.from(environment);
        boolean isNamed = api.address().orElse(null) instanceof Address.Tcp tcp && tcp.https();
        return isNamed || api.requiresTls() || configuration.port("http", ConsulApiSettings.PORT) <= 0;
    }

    private boolean sendsRpcByTls() {
        return environment.hasEitherForm(Variables.CONSUL_TLS_CA)
                || Stream.of("verify_outgoing", "verify_server_hostname", "auto_encrypt.tls")
                        .flatMap(key -> configuration.findUnderAnyName(key).stream())
                        .anyMatch(ExplicitSettings.Setting::isTrue);
    }

    private List<CertificateEnd> ofListener(String listener) {
        Source chain = file(listener, "cert_file")
                .map(file -> ofFile(file, "certificate"))
                .orElseGet(() -> ofVariable(Variables.CONSUL_TLS_CERT));
        return ends(chain, authorities(listener));
    }

    private Source authorities(String listener) {
        return file(listener, "ca_file")
                .or(() -> file(listener, "ca_path"))
                .map(file -> ofFile(file, "authority"))
                .orElseGet(() -> ofVariable(Variables.CONSUL_TLS_CA));
    }

    /// Empty if the user's configuration names none.
    private Optional<String> file(String listener, String key) {
        return configuration
                .findForTls(listener, key)
                .map(ExplicitSettings.Setting::value)
                .filter(file -> !file.isEmpty() && !GeneratedFiles.includes(file));
    }

    private static List<CertificateEnd> ends(Source chain, Source bundle) {
        Stream<CertificateEnd> ofLinks =
                chain.certificates().stream().map(link -> CertificateEnd.of(link, chain.name()));
        Optional<CertificateEnd> ofAuthority =
                CertificateEnd.ofAuthority(chain.certificates(), bundle.certificates(), bundle.name());
        return Stream.concat(ofLinks, ofAuthority.stream()).toList();
    }

    private Source ofCli(Variable<Path> variable, String kind) {
        return environment
                .value(variable)
                .map(file -> ofFile(file.toString(), kind))
                .orElse(Source.NONE);
    }

    private Source ofVariable(Variable<String> variable) {
        String name = environment.formOf(variable).name();
        Optional<String> text = environment.readEitherForm(variable).value();
        try {
            return new Source(name, text.isPresent() ? Pem.certificates(text.get(), name) : List.of());
        } catch (TlsException e) {
            return new Source(name, List.of());
        }
    }

    /// @param name of a file or a directory
    private static Source ofFile(String name, String kind) {
        try {
            List<Path> files = Pem.filesIn(Path.of(name));
            if (files.stream().mapToLong(file -> file.toFile().length()).sum() > MOST_BYTES) {
                return Source.NONE;
            }
            List<X509Certificate> all = new ArrayList<>();
            for (Path file : files) {
                all.addAll(Pem.certificates(file));
            }
            return new Source("the " + kind + " in " + name, all);
        } catch (TlsException | InvalidPathException e) {
            return Source.NONE;
        }
    }
}
