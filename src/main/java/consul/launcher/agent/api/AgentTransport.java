package consul.launcher.agent.api;

import consul.launcher.agent.api.ApiAnswer.Denied;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ApiAnswer.Refused;
import consul.launcher.agent.api.ApiAnswer.Unreachable;
import consul.launcher.common.http.Http;
import consul.launcher.common.http.HttpException;
import consul.launcher.common.http.HttpResponse;
import consul.launcher.common.http.TcpProbe;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.json.JsonList;
import consul.launcher.common.log.ResourceLimits;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Problem;
import java.io.IOException;
import java.io.Reader;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import okhttp3.Headers;
import okhttp3.Request;
import okhttp3.Response;

/// Sends requests to one agent, and turns each response or failure into an [ApiAnswer]. Safe for several threads.
final class AgentTransport {

    static final int MAX_DOCUMENT_BYTES = 4 * 1024 * 1024;

    /// A JVM's first handshake can take longer than callers wait for a plain answer.
    private static final Duration SHORTEST_TLS_TIMEOUT = Duration.ofSeconds(1);

    /// The connect timeout for other hosts. It can be short, because a host's kernel accepts a connection even while
    /// the agent is busy.
    private static final Duration OTHER_HOST_CONNECTION = Duration.ofSeconds(3);

    /// The HTTP status for a request that needs TLS.
    private static final int UPGRADE_REQUIRED = 426;

    /// Converts a response, or its body, to a value.
    interface Parser<S, T> {
        T parse(S source) throws IOException, JsonException;
    }

    /// One exchange with the agent.
    private interface Attempt<T> {
        ApiAnswer<T> send(Http http, Request request, Duration limit) throws IOException;
    }

    private final ApiLocation location;
    private final ConsulApiSettings settings;
    private final Duration timeout;
    private final EndpointCache endpoints;
    private final RequestRoute route;
    private final DeniedRequests denials;

    /// The transport to the other server's HTTPS port. It takes the tokens, and requests that are refused or denied
    /// here.
    private final Optional<AgentTransport> fallback;

    /// @param timeout for the connection, and again for the response, unless a request has its own
    /// @param problems receives each problem with the token file, once per change of that file, and a warning when
    ///     the [ConnectionLimit] is reached
    /// @param node the agent's node name, if it is known
    AgentTransport(
            ApiLocation location,
            ConsulApiSettings settings,
            Duration timeout,
            Consumer<Problem> problems,
            Optional<String> node) {
        this(location, settings, timeout, problems, node, RequestRoute.LOCAL_AGENT, Optional.empty());
    }

    private AgentTransport(
            ApiLocation location,
            ConsulApiSettings settings,
            Duration timeout,
            Consumer<Problem> problems,
            Optional<String> node,
            RequestRoute route,
            Optional<AgentTransport> fallback) {
        this.denials = new DeniedRequests(node);
        this.route = route;
        this.fallback = fallback;
        this.location = location;
        this.settings = settings;
        this.timeout = timeout;
        this.endpoints = new EndpointCache(location, settings, route, problems);
    }

    SecuritySettings security() {
        return settings.security();
    }

    Address address() {
        return location.current();
    }

    /// A transport to the agent on another host, with the same port, token and certificates. If the servers have HTTPS,
    /// tokens are sent [only there][#byHttps]. With `CONSUL_SERVER_ACCESS=strict`, so are all requests.
    AgentTransport at(String host, Duration limit) {
        Address.Tcp other = switch (address()) {
            case Address.Tcp tcp -> new Address.Tcp(tcp.https(), host, tcp.port(), tcp.path());
            case Address.Unix _ -> new Address.Tcp(settings.requiresTls(), host, ConsulApiSettings.PORT);
        };
        boolean isConfigured = security().configuredHttps().isPresent();
        // The configuration may accept more names than the one that the user demands.
        boolean isUsersChoice =
                isConfigured && other.https() && settings.tls().serverName().isPresent();
        if (!security().serversHaveHttps() || isUsersChoice) {
            return to(other, limit, RequestRoute.OTHER_HOST, Optional.empty());
        }
        Address https =
                other.https() ? other : new Address.Tcp(true, host, security().httpsPort());
        Duration tlsLimit = Collections.max(List.of(limit, SHORTEST_TLS_TIMEOUT));
        RequestRoute tlsRoute = isConfigured ? RequestRoute.CONFIGURED_HTTPS : RequestRoute.VERIFIED_SERVER;
        AgentTransport byTls = to(https, tlsLimit, tlsRoute, Optional.empty());
        return security().isStrict() ? byTls : to(other, limit, RequestRoute.OTHER_HOST, Optional.of(byTls));
    }

    private AgentTransport to(
            Address other, Duration limit, RequestRoute otherRoute, Optional<AgentTransport> ifRefused) {
        return new AgentTransport(
                ApiLocation.fixed(other), settings, limit, _ -> {}, Optional.empty(), otherRoute, ifRefused);
    }

    void checkCertificates() throws TlsException {
        endpoints.current();
    }

    ApiAnswer<Headers> headers(ApiRequest request) {
        return send(request, Response::headers);
    }

    ApiLiveness liveness(ApiRequest request) {
        try {
            AgentEndpoint endpoint = endpoints.current();
            return endpoint.http().stream(
                    endpoint.toHttp(request, ApiTokens.NONE), timeoutOf(request), _ -> ApiLiveness.ALIVE);
        } catch (HttpException e) {
            return ApiLiveness.of(e);
        } catch (IOException e) {
            return ApiLiveness.UNKNOWN;
        }
    }

    ApiAnswer<String> text(ApiRequest request) {
        return text(request, text -> text);
    }

    <T> ApiAnswer<T> text(ApiRequest request, Parser<String, T> parser) {
        return send(request, response -> parser.parse(Http.text(response, MAX_DOCUMENT_BYTES)));
    }

    <T> ApiAnswer<T> json(ApiRequest request, Json.Mapper<T> mapper) {
        return text(request, text -> mapper.map(Json.parse(text)));
    }

    /// Reads a JSON list as it arrives, and keeps only the mapper's result for each element.
    <T> ApiAnswer<List<T>> list(ApiRequest request, Json.Mapper<T> mapper) {
        return stream(request, body -> JsonList.map(body, mapper));
    }

    /// @param parser must limit how much it reads, as [JsonList] does
    <T> ApiAnswer<T> stream(ApiRequest request, Parser<Reader, T> parser) {
        return send(request, response -> parser.parse(response.body().charStream()));
    }

    /// Copies the response into a file. The timeout says how long the transfer may stall.
    ApiAnswer<Path> download(ApiRequest request, Path file, LongConsumer progress) {
        return exchange(request, (http, call, limit) -> {
            HttpResponse response = http.download(call, file, limit, progress);
            return transferred(request, response, file);
        });
    }

    /// Sends a file as the request's body. The timeout says how long the transfer may stall.
    ApiAnswer<Path> upload(ApiRequest request, Path file, LongConsumer progress) {
        return exchange(request, (http, call, limit) -> {
            HttpResponse response = http.upload(call, file, limit, progress);
            return transferred(request, response, file);
        });
    }

    <T> ApiAnswer<T> send(ApiRequest request, Parser<Response, T> parser) {
        return exchange(
                request,
                (http, call, limit) -> http.stream(call, limit, response -> answer(request, response, parser)));
    }

    /// A request is repeated only after a denial or a refused connection, since the agent has then changed nothing.
    private <T> ApiAnswer<T> exchange(ApiRequest request, Attempt<T> attempt) {
        try {
            if (fallback.isPresent() && wouldExposeToken(request)) {
                return byHttps(fallback.get(), request, attempt);
            }
            ApiAnswer<T> answer = withEachToken(request, attempt);
            return answer instanceof Denied ? byFallback(request, attempt).orElse(answer) : answer;
        } catch (IOException e) {
            return isRefused(e) ? byFallback(request, attempt).orElseGet(() -> unreachable(e)) : unreachable(e);
        }
    }

    private boolean wouldExposeToken(ApiRequest request) throws TlsException {
        boolean isPlain = address() instanceof Address.Tcp tcp && !tcp.https();
        List<String> tokens = endpoints.current().tokens().forRequest(request, route);
        return isPlain && !tokens.equals(List.of(ApiTokens.NONE));
    }

    /// An agent that answers only by plain HTTP gets no token, unless servers may lack HTTPS. It counts as
    /// refusing, so that callers go on to ask it what needs no token, such as its datacenter.
    private <T> ApiAnswer<T> byHttps(AgentTransport https, ApiRequest request, Attempt<T> attempt) throws IOException {
        try {
            return https.withEachToken(request, attempt);
        } catch (IOException e) {
            ApiAnswer<T> failure = https.unreachable(e);
            if (!isRefused(e) || liveness(ApiRequest.get("/")) != ApiLiveness.ALIVE) {
                return failure;
            }
            // Consul opens both ports before it answers at either, so a server that is starting can't pass this.
            if (security().isHttpsOptional() && https.isPortClosed()) {
                return withEachToken(request, attempt);
            }
            return new Refused<>(UPGRADE_REQUIRED, "no token is sent by plain HTTP, and " + failure.describe());
        }
    }

    private boolean isPortClosed() {
        return address() instanceof Address.Tcp tcp
                && TcpProbe.port(new InetSocketAddress(tcp.host(), tcp.port()), timeout) == TcpProbe.Port.CLOSED;
    }

    /// Sends the request with each token in turn, until one isn't denied.
    private <T> ApiAnswer<T> withEachToken(ApiRequest request, Attempt<T> attempt) throws IOException {
        AgentEndpoint endpoint = endpoints.current();
        Http http = route == RequestRoute.LOCAL_AGENT
                ? endpoint.http()
                : endpoint.http().connectingWithin(OTHER_HOST_CONNECTION);
        ApiAnswer<T> answer = new Denied<>(request.ruleText());
        for (String token : endpoint.tokens().forRequest(request, route)) {
            if (denials.isStillDenied(request, token, this)) {
                continue;
            }
            answer = attempt.send(http, endpoint.toHttp(request, token), timeoutOf(request));
            denials.note(request, token, answer);
            if (!(answer instanceof Denied)) {
                return answer;
            }
        }
        return answer;
    }

    /// Includes a failed TLS handshake.
    private static boolean isRefused(IOException error) {
        return error instanceof HttpException failure && failure.kind() == HttpException.Kind.REFUSED;
    }

    /// Empty if there is no fallback, or the request didn't get through to the server that way.
    private <T> Optional<ApiAnswer<T>> byFallback(ApiRequest request, Attempt<T> attempt) {
        return fallback.map(other -> other.exchange(request, attempt))
                .filter(answer -> !(answer instanceof Unreachable<T> failure) || failure.sent());
    }

    private Duration timeoutOf(ApiRequest request) {
        return request.timeout().orElse(timeout);
    }

    private static <T> ApiAnswer<T> answer(ApiRequest request, Response response, Parser<Response, T> parser)
            throws IOException {
        if (!request.accepts(response.code())) {
            return refusal(request, response.code(), Http.text(response, MAX_DOCUMENT_BYTES));
        }
        try {
            return new Ok<>(parser.parse(response));
        } catch (JsonException e) {
            return new Refused<>(200, "not what Consul answers: " + e.getMessage());
        }
    }

    private static ApiAnswer<Path> transferred(ApiRequest request, HttpResponse response, Path file) {
        if (!request.accepts(response.status())) {
            return refusal(request, response.status(), response.body());
        }
        return new Ok<>(file);
    }

    private static <T> ApiAnswer<T> refusal(ApiRequest request, int status, String body) {
        if (status == 401 || status == 403) {
            return new Denied<>(request.ruleText(), HttpRestriction.in(body));
        }
        // Without that timeout the request would still hang, and a write may yet be applied. So this is no refusal.
        if (status == 500 && body.contains(ApiAnswer.RPC_TIMED_OUT)) {
            String why = "no answer from a server within limits.rpc_client_timeout: " + ApiAnswer.RPC_TIMED_OUT;
            return new Unreachable<>(why, /* sent= */ true, /* isRpcTimeout= */ true);
        }
        return new Refused<>(status, ScreenText.shortened(body));
    }

    private <T> ApiAnswer<T> unreachable(IOException error) {
        String cause = String.valueOf(error.getMessage());
        if (error instanceof HttpException failure && !failure.isSent()) {
            cause = endpoints.takeCertificateFault().orElse(cause);
            if (route == RequestRoute.LOCAL_AGENT && security().usesAutoEncrypt()) {
                cause += " (a client with CONSUL_TLS_CA opens its API only when a server has signed its certificate)";
            }
        }
        boolean isTooLong = error instanceof HttpException http && http.kind() == HttpException.Kind.TOO_LONG;
        String answer = isTooLong ? "too long an answer" : "no answer";
        String why = ResourceLimits.describe(error).orElse(answer + " from " + address() + ": " + cause);
        boolean sent = error instanceof HttpException http && http.isSent();
        // An agent that takes a request still listens there, and a search would read files on a disk that may stall.
        if (!sent) {
            location.expire();
        }
        return new Unreachable<>(why, sent);
    }
}
