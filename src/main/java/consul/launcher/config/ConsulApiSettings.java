package consul.launcher.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Where the local agent's HTTP API is, and how to speak to it: the variables that every Consul tool honours
/// (https://developer.hashicorp.com/consul/commands#environment-variables).
///
/// @param address empty if the agent's own configuration decides
/// @param requiresTls plain HTTP is never used, whatever the address says
/// @param token after [#withTokenOfFile] also that of the file
public record ConsulApiSettings(
        Optional<Address> address, boolean requiresTls, Tls tls, Optional<String> token, Optional<Path> tokenFile) {

    /// Where the agent's API is, for every Consul tool.
    public static final String ADDRESS = "CONSUL_HTTP_ADDR";

    private static final String TOKEN = "CONSUL_HTTP_TOKEN";
    private static final String TOKEN_FILE = "CONSUL_HTTP_TOKEN_FILE";

    /// Consul's port for plain HTTP.
    public static final int PORT = 8500;

    private static final String UNIX = "unix://";

    /// An IPv6 address has brackets, unless no port follows. There is no user and no query.
    private static final Pattern TCP = Pattern.compile("(?:https?://)?"
            + "(?<host>\\[[L:]*]|[L]*|[L]*+:[L]*+:[L:]*+)(?::(?<port>[0-9]{1,5}))?(?<path>/[!-~&&[^?#@]]*)?"
                    .replace("L", "\\p{L}\\p{Nd}._%-"));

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

    /// The CA certificates to trust, and the certificate and key of this client, as PEM files or directories.
    public record Tls(
            Optional<Path> authority,
            Optional<Path> authorities,
            Optional<Path> certificate,
            Optional<Path> key,
            Optional<String> serverName,
            boolean verifies) {}

    /// Reads the variables; what is wrong goes to `problems`. The files that they name are read later, since a token
    /// is often made by help of the agent that is to start.
    public static ConsulApiSettings from(Environment environment, Consumer<Problem> problems) {
        boolean https = environment
                .readBoolean("CONSUL_HTTP_SSL", Booleans::ofGo, problems)
                .orElse(false);
        boolean hasToken = environment.get(TOKEN).isPresent();
        Tls tls = new Tls(
                file(environment, "CONSUL_CACERT"),
                file(environment, "CONSUL_CAPATH"),
                file(environment, "CONSUL_CLIENT_CERT"),
                file(environment, "CONSUL_CLIENT_KEY"),
                environment.read(
                        "CONSUL_TLS_SERVER_NAME",
                        value -> Optional.of(value).filter(name -> name.matches("[A-Za-z0-9._-]+")),
                        "give the name in the agent's certificate alone, such as server.dc1.consul",
                        problems),
                environment
                        .readBoolean("CONSUL_HTTP_SSL_VERIFY", Booleans::ofGo, problems)
                        .orElse(true));
        return new ConsulApiSettings(
                environment.read(
                        ADDRESS,
                        value -> parse(withoutUserAndQuery(value), https),
                        "give host:port, http://host:port, https://host:port or unix:///path/of/socket",
                        problems),
                https,
                tls,
                SecretFiles.value(environment, TOKEN, problems),
                hasToken ? Optional.empty() : file(environment, TOKEN_FILE));
    }

    /// An address without `user:password@` and `?query`. The agent's API needs neither, so they don't end a start.
    static String withoutUserAndQuery(String address) {
        if (address.startsWith(UNIX)) {
            return address;
        }
        String withoutUser = address.replaceFirst("^(https?://)?[^/?]*@", "$1");
        // A further @ may end a password with a question mark in it. Such an address stays whole, and is refused.
        return withoutUser.contains("@") ? address : withoutUser.replaceFirst("\\?.*", "");
    }

    private static Optional<Path> file(Environment environment, String name) {
        return environment.get(name).map(Path::of);
    }

    /// The same with the token of its file as it is now; what is wrong with it goes to `problems`.
    public ConsulApiSettings withTokenOfFile(Consumer<Problem> problems) {
        return tokenFile.isEmpty()
                ? this
                : new ConsulApiSettings(
                        address, requiresTls, tls, SecretFiles.read(TOKEN_FILE, tokenFile.get(), problems), tokenFile);
    }

    /// What is wrong with a token that is in its file already.
    public void checkTokenFile(Consumer<Problem> problems) {
        tokenFile
                .filter(file -> Files.isRegularFile(file)
                        && Files.isReadable(file)
                        && file.toFile().length() > 0)
                .ifPresent(file -> SecretFiles.read(TOKEN_FILE, file, problems));
    }

    /// The files and directories that the settings name.
    public List<Path> files() {
        return Stream.of(tokenFile, tls.authority(), tls.authorities(), tls.certificate(), tls.key())
                .flatMap(Optional::stream)
                .toList();
    }

    /// Reads an address as Consul's own tools do.
    ///
    /// @param requiresTls whether it is HTTPS even where the text says `http://`
    public static Optional<Address> parse(String text, boolean requiresTls) {
        if (text.startsWith(UNIX)) {
            String path = text.substring(UNIX.length());
            return path.isEmpty() ? Optional.empty() : Optional.of(new Address.Unix(Path.of(path)));
        }
        Matcher parts = TCP.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        boolean https = requiresTls || text.startsWith("https://");
        String host = group(parts, "host").replaceAll("[\\[\\]]", "");
        String port = group(parts, "port");
        int number = port.isEmpty() ? (https ? 443 : 80) : Integer.parseInt(port);
        return number > 0 && number < 65536
                ? Optional.of(new Address.Tcp(
                        https,
                        host.isEmpty() ? "127.0.0.1" : host,
                        number,
                        group(parts, "path").replaceFirst("/+$", "")))
                : Optional.empty();
    }

    private static String group(Matcher matcher, String name) {
        return Objects.requireNonNullElse(matcher.group(name), "");
    }
}
