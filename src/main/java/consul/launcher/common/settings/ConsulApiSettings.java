package consul.launcher.common.settings;

import consul.launcher.common.tls.TlsFiles;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.SecretFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Where the local agent's HTTP API is, and how to speak to it: the variables that every Consul tool honours
/// (https://developer.hashicorp.com/consul/commands#environment-variables).
///
/// @param address empty if the agent's own configuration decides
/// @param requiresTls plain HTTP is never used, whatever the address says
/// @param token the variable's token; after [#withTokenOfFile], the file's
/// @param tokenFile empty if the variable has a token, which takes precedence over the file
/// @param security has further tokens, where variables turn ACLs on
public record ConsulApiSettings(
        Optional<Address> address,
        boolean requiresTls,
        TlsFiles tls,
        Optional<String> token,
        Optional<Path> tokenFile,
        SecuritySettings security) {

    /// Consul's port for plain HTTP.
    public static final int PORT = 8500;

    /// The port at which servers with `CONSUL_TLS_CERT` answer HTTPS, unless the user sets another.
    public static final int HTTPS_PORT = 8501;

    /// An address of the API.
    public sealed interface Address {

        /// @param host name or IP address, IPv6 without brackets
        /// @param path what stands before every request's path, such as a reverse proxy's; empty, or with a
        ///     slash at its beginning and none at its end
        record Tcp(boolean https, String host, int port, String path) implements Address {

            public Tcp(boolean https, String host, int port) {
                this(https, host, port, "");
            }

            @Override
            public String toString() {
                String literal = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
                return (https ? "https://" : "http://") + literal + ":" + port + path;
            }
        }

        record Unix(Path socket) implements Address {
            @Override
            public String toString() {
                return "unix://" + socket;
            }
        }
    }

    /// Reads the variables, but not the files that they name: a token is often created by the agent that is to start.
    public static ConsulApiSettings from(Environment environment) {
        SecuritySettings security = SecuritySettings.from(environment);
        // If CONSUL_HTTP_SSL is mistyped and there is a token, use TLS: the token must not be sent in plain text by
        // mistake.
        boolean hasToken = environment.hasEitherForm(Variables.CONSUL_HTTP_TOKEN) || security.managesAcls();
        boolean requiresTls = environment.valueOrSafe(Variables.CONSUL_HTTP_SSL, hasToken);
        Optional<Address> address = environment
                .value(Variables.CONSUL_HTTP_ADDR)
                .flatMap(text -> ApiAddressParser.parse(text, requiresTls));
        TlsFiles tls = new TlsFiles(
                environment.value(Variables.CONSUL_CACERT),
                environment.value(Variables.CONSUL_CAPATH),
                environment.value(Variables.CONSUL_CLIENT_CERT),
                environment.value(Variables.CONSUL_CLIENT_KEY),
                environment.value(Variables.CONSUL_TLS_SERVER_NAME),
                environment.valueOrDefault(Variables.CONSUL_HTTP_SSL_VERIFY));
        Optional<Path> tokenFile = Optional.empty();
        if (!environment.has(Variables.CONSUL_HTTP_TOKEN)) {
            tokenFile = environment.value(Variables.CONSUL_HTTP_TOKEN.fileForm());
        }
        return new ConsulApiSettings(
                address, requiresTls, tls, environment.value(Variables.CONSUL_HTTP_TOKEN), tokenFile, security);
    }

    /// Whether a request may be sent with a token. Call it after [#withTokenOfFile].
    public boolean hasToken() {
        return token.isPresent() || security.managesAcls();
    }

    /// The token: that of the variable, or what its file holds now.
    public Reading<String> readToken() {
        if (tokenFile.isEmpty()) {
            return new Reading<>(token, List.of());
        }
        return SecretFiles.read(Variables.CONSUL_HTTP_TOKEN, tokenFile.get());
    }

    /// These settings with the value of [#readToken]. Its problems go to `problems`.
    public ConsulApiSettings withTokenOfFile(Consumer<Problem> problems) {
        Reading<String> reading = readToken();
        reading.problems().forEach(problems);
        return new ConsulApiSettings(address, requiresTls, tls, reading.value(), tokenFile, security);
    }

    /// What is wrong with the token in its file. A missing or empty file is no problem: the token may come later.
    public List<Problem> tokenFileProblems() {
        if (tokenFile.isEmpty() || !hasContent(tokenFile.get())) {
            return List.of();
        }
        return readToken().problems();
    }

    private static boolean hasContent(Path file) {
        return Files.isRegularFile(file)
                && Files.isReadable(file)
                && file.toFile().length() > 0;
    }

    /// The files and directories that the settings name.
    public List<Path> files() {
        List<Path> files = new ArrayList<>(security.tokenFiles());
        Stream.of(tokenFile, tls.authority(), tls.authorities(), tls.certificate(), tls.key())
                .flatMap(Optional::stream)
                .forEach(files::add);
        return files;
    }
}
