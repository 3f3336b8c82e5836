package consul.launcher.agent.api;

import consul.launcher.common.http.Http;
import consul.launcher.common.http.UnixSocketFactory;
import consul.launcher.common.settings.ConfiguredHttps;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.tls.AgentCredentials;
import consul.launcher.common.tls.CertificateNames;
import consul.launcher.common.tls.ClientCertificate;
import consul.launcher.common.tls.Pem;
import consul.launcher.common.tls.Tls;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Variable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import okhttp3.Dns;
import okhttp3.HttpUrl;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;

/// The HTTP client, URL and token by which one agent is reached.
final class AgentEndpoint {

    private final Http http;
    private final String baseUrl;
    private final ApiTokens tokens;

    /// Null without TLS.
    private final @Nullable ClientCertificate certificate;

    private AgentEndpoint(Http http, String baseUrl, ConsulApiSettings settings) {
        this(http, baseUrl, new ApiTokens(settings), null);
    }

    private AgentEndpoint(Http http, String baseUrl, ApiTokens tokens, @Nullable ClientCertificate certificate) {
        this.certificate = certificate;
        this.http = http;
        this.baseUrl = baseUrl;
        this.tokens = tokens;
    }

    static AgentEndpoint of(Address address, ConsulApiSettings settings) throws TlsException {
        return switch (address) {
            case Address.Unix(Path socket) -> unix(socket, settings);
            case Address.Tcp tcp when tcp.https() -> https(tcp, settings);
            case Address.Tcp tcp -> cleartext(tcp, settings);
        };
    }

    /// The endpoint for [RequestRoute#VERIFIED_SERVER]. It trusts only `CONSUL_TLS_CA`. A server expects the DNS
    /// name of its own certificate, and shows that certificate if asked for one. A client takes any server's name.
    static AgentEndpoint ofServer(Address.Tcp address, ConsulApiSettings settings) throws TlsException {
        SecuritySettings security = settings.security();
        List<X509Certificate> authorities = certificates(security, Variables.CONSUL_TLS_CA);
        ClientCertificate certificate = ClientCertificate.read(settings.tls());
        if (security.usesAutoEncrypt()) {
            Http http = Tls.clientOfAnyServer(authorities, certificate, address.host());
            return new AgentEndpoint(http, urlWithHost(address, "server"), new ApiTokens(settings), certificate);
        }
        List<X509Certificate> own = certificates(security, Variables.CONSUL_TLS_CERT);
        Optional<String> key = security.read(Variables.CONSUL_TLS_KEY).value();
        if (settings.tls().certificate().isEmpty() && key.isPresent()) {
            certificate = ClientCertificate.ofServer(own, key.get());
        }
        Http http = Tls.client(authorities, certificate, address.host());
        String url = urlWithHost(address, CertificateNames.ofServers(own.getFirst()));
        return new AgentEndpoint(http, url, new ApiTokens(settings), certificate);
    }

    /// The endpoint for [RequestRoute#CONFIGURED_HTTPS].
    static AgentEndpoint byConfiguration(Address.Tcp address, ConsulApiSettings settings) throws TlsException {
        ConfiguredHttps https = settings.security().configuredHttps().orElseThrow();
        var credentials = AgentCredentials.read(https.https(), https.rpc(), settings.tls());
        Http http = credentials.client(address.host(), https.serverName());
        String url = urlWithHost(address, https.serverName().orElse("server"));
        return new AgentEndpoint(http, url, new ApiTokens(settings), credentials.certificate());
    }

    private static List<X509Certificate> certificates(SecuritySettings security, Variable<String> variable)
            throws TlsException {
        return Pem.certificates(security.read(variable).value().orElse(""), variable.name());
    }

    private static AgentEndpoint unix(Path socket, ConsulApiSettings settings) {
        Http http = new Http(Http.cleartext().socketFactory(new UnixSocketFactory(socket)));
        return new AgentEndpoint(http, "http://localhost", settings);
    }

    /// The URL has the name in the agent's certificate, while the connection goes to the address.
    private static AgentEndpoint https(Address.Tcp address, ConsulApiSettings settings) throws TlsException {
        String name =
                settings.tls().serverName().map(AgentEndpoint::withoutPort).orElse(address.host());
        ClientCertificate certificate = ClientCertificate.read(settings.tls());
        Http http = Tls.client(settings.tls(), certificate, address.host());
        return new AgentEndpoint(http, urlWithHost(address, name), new ApiTokens(settings), certificate);
    }

    /// Consul's CLI accepts a TLS server name with a port, such as `name:8501`.
    private static String withoutPort(String name) {
        return name.split(":", 2)[0];
    }

    private static AgentEndpoint cleartext(Address.Tcp address, ConsulApiSettings settings) {
        if (HttpUrl.parse(address.toString()) != null) {
            return new AgentEndpoint(new Http(Http.cleartext()), address.toString(), settings);
        }
        // okhttp's URLs can't hold every host that the JDK can, such as an IPv6 address with a zone.
        Http http = new Http(Http.cleartext().dns(_ -> Dns.SYSTEM.lookup(address.host())));
        return new AgentEndpoint(http, urlWithHost(address, "localhost"), settings);
    }

    private static String urlWithHost(Address.Tcp address, String host) {
        return new Address.Tcp(address.https(), host, address.port(), address.path()).toString();
    }

    AgentEndpoint with(ConnectionLimit limit) {
        return new AgentEndpoint(http.with(limit), baseUrl, tokens, certificate);
    }

    Optional<String> takeCertificateFault() {
        return certificate == null ? Optional.empty() : certificate.takeFault();
    }

    ApiTokens tokens() {
        return tokens;
    }

    Http http() {
        return http;
    }

    /// @throws IOException if HTTP can't carry the address or the token
    Request toHttp(ApiRequest request, String token) throws IOException {
        Map<String, String> headers = Map.of();
        if (!token.equals(ApiTokens.NONE)) {
            headers = Map.of("X-Consul-Token", token);
        }
        try {
            return Http.request(request.method(), baseUrl + request.path(), headers, request.body());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
