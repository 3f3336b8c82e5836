package consul.launcher.operator.aws;

import consul.launcher.config.Proxies;
import consul.launcher.config.Settings;
import consul.launcher.config.Sourced;
import consul.launcher.http.Http;
import consul.launcher.http.HttpException;
import consul.launcher.http.HttpResponse;
import consul.launcher.metadata.Identity;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsService.ErrorAnswer;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.xml.stream.XMLStreamException;
import okhttp3.Credentials;
import okhttp3.Protocol;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.retries.api.BackoffStrategy;

/// Client of one AWS service at one endpoint. The AWS SDK signs the requests and paces the retries, okhttp sends them.
final class AwsClient {

    /// A hundred instances with fifty long tags each have less.
    static final int MAX_RESPONSE_BYTES = 4 << 20;

    private static final int ATTEMPTS = 4;

    /// For the connection, and again for the response.
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// That of the SDK's standard mode, but slower at first, since a whole fleet may call at once.
    private static final BackoffStrategy BACKOFF =
            BackoffStrategy.exponentialDelay(Duration.ofMillis(500), Duration.ofSeconds(5));

    private static final String PROXY_AUTHORIZATION = "Proxy-Authorization";

    /// What is signed: a request, and whatever its service wants to be signed in another way.
    interface Signable extends Consumer<SignRequest.Builder<AwsCredentialsIdentity>> {}

    /// Sends a signed request.
    interface Exchange {
        HttpResponse run(Http http, Request request, Duration timeout) throws HttpException;
    }

    static HttpResponse exchange(Http http, Request request, Duration timeout) throws HttpException {
        return http.send(request, timeout, MAX_RESPONSE_BYTES);
    }

    /// Makes a client when it is first needed, since the AWS SDK stays in memory then.
    interface Source {

        AwsClient get() throws AwsException;

        /// The client of a service in this instance's region.
        static Source onDemand(Settings settings, Supplier<Identity> identity, Function<String, AwsService> service) {
            return new Source() {
                private @Nullable AwsClient made;

                @Override
                public synchronized AwsClient get() throws AwsException {
                    AwsClient client = made;
                    if (client == null) {
                        Sourced<String> region = settings.agent()
                                .region()
                                .or(() -> identity.get().region())
                                .orElseThrow(() ->
                                        new AwsException(AwsFailure.incomplete("no region is known; set AWS_REGION")));
                        client = new AwsClient(
                                service.apply(region.value()),
                                settings.ec2Api().proxies(),
                                Ec2Credentials.from(settings.environment()),
                                TIMEOUT);
                        made = client;
                    }
                    return client;
                }
            };
        }
    }

    private interface Answer {
        HttpResponse get() throws HttpException;
    }

    interface AnswerReader<T> {
        T read(String body) throws XMLStreamException;
    }

    private final AwsService service;
    private final Optional<Proxies.Server> proxy;
    private final Ec2Credentials credentials;
    private final Duration timeout;
    private final BackoffStrategy backoff;
    private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
    private final Http http;

    AwsClient(AwsService service, Proxies proxies, Ec2Credentials credentials, Duration timeout) {
        this(service, proxies, credentials, timeout, BACKOFF);
    }

    AwsClient(
            AwsService service,
            Proxies proxies,
            Ec2Credentials credentials,
            Duration timeout,
            BackoffStrategy backoff) {
        this.service = service;
        this.proxy = proxies.of(service.endpoint());
        this.credentials = credentials;
        this.timeout = timeout;
        this.backoff = backoff;
        http = new Http(Http.settings()
                .protocols(List.of(Protocol.HTTP_1_1))
                // A name that is looked up for each connection. Never the proxy of the JVM's own settings.
                .proxy(proxy.map(it ->
                                new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(it.host(), it.port())))
                        .orElse(Proxy.NO_PROXY))
                .proxyAuthenticator((_, response) -> withLogin(response.request())));
    }

    AwsService service() {
        return service;
    }

    /// Calls an action of a service that speaks the Query protocol: forms in, XML out.
    /// <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/Query-Requests.html>
    ///
    /// @param deadline as [System#nanoTime] has it; what the source of credentials takes comes on top
    <T> T call(String action, Map<String, String> parameters, long deadline, AnswerReader<T> reader)
            throws AwsException {
        Map<String, String> form = new LinkedHashMap<>(Map.of("Action", action));
        form.put("Version", service.version());
        form.putAll(parameters);
        String body = form.entrySet().stream()
                .map(parameter -> encoded(parameter.getKey()) + "=" + encoded(parameter.getValue()))
                .collect(Collectors.joining("&"));
        SdkHttpRequest request = SdkHttpRequest.builder()
                .method(SdkHttpMethod.POST)
                .uri(service.endpoint())
                .putHeader("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")
                .build();
        return send(
                action,
                sign -> sign.request(request).payload(ContentStreamProvider.fromUtf8String(body)),
                body,
                deadline,
                AwsClient::exchange,
                reader);
    }

    /// Sends a request, again after errors that pass.
    ///
    /// @param action as IAM policies name it
    <T> T send(String action, Signable request, String body, long deadline, Exchange exchange, AnswerReader<T> reader)
            throws AwsException {
        for (int attempt = 1; ; attempt++) {
            // Half of what is left, since a connection may take as long as the response. Taken before the credentials
            // are got, which isn't the service's time.
            Duration left = Duration.ofNanos(Math.max(2_000_000, deadline - System.nanoTime()))
                    .dividedBy(2);
            Duration limit = left.compareTo(timeout) < 0 ? left : timeout;
            try {
                Request signed = signed(request, body);
                return read(action, () -> exchange.run(http, signed, limit), reader, attempt);
            } catch (AwsException e) {
                boolean again = e.failure.isTransient() && attempt < ATTEMPTS;
                // The SDK counts the first attempt too.
                if (!again || !pause(backoff.computeDelay(attempt + 1), deadline)) {
                    throw e;
                }
            }
        }
    }

    private <T> T read(String action, Answer answer, AnswerReader<T> reader, int attempt) throws AwsException {
        HttpResponse response;
        try {
            response = answer.get();
        } catch (HttpException e) {
            String cause = e.getMessage() + way();
            throw e.kind() == HttpException.Kind.TOO_LONG
                    ? service.unexpected(cause)
                    : service.unreachable(cause, attempt);
        }
        try {
            if (response.status() < 300) {
                return reader.read(response.body());
            }
            throw service.error(action, error(response), attempt);
        } catch (XMLStreamException e) {
            String what = "HTTP " + response.status() + ", "
                    + response.header("Content-Type").orElse("no content type") + ": " + e.getMessage() + way();
            throw switch (response.status()) {
                case 429 -> service.throttled("HTTP 429", attempt);
                case 500, 502, 503, 504 -> service.unreachable(what, attempt);
                default -> service.unexpected(what);
            };
        }
    }

    private static ErrorAnswer error(HttpResponse response) throws XMLStreamException {
        Map<String, String> texts = new HashMap<>();
        AwsXml.read(response.body(), (path, text) -> texts.put(path.substring(path.lastIndexOf('/') + 1), text));
        String code = texts.getOrDefault("Code", "");
        if (code.isEmpty()) {
            throw new XMLStreamException("it has no error code");
        }
        return new ErrorAnswer(
                response.status(),
                code,
                texts.getOrDefault("Message", ""),
                // EC2 spells it in another way than the other services.
                texts.getOrDefault("RequestID", texts.getOrDefault("RequestId", "")),
                Optional.ofNullable(response.headers().getInstant("Date")));
    }

    private Request signed(Signable request, String body) throws AwsException {
        AwsCredentials identity = credentials.resolve(service);
        SdkHttpRequest signed = signer.sign(sign -> {
                    sign.identity(identity)
                            .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service.id())
                            .putProperty(AwsV4HttpSigner.REGION_NAME, service.region());
                    request.accept(sign);
                })
                .request();
        Map<String, String> headers = new HashMap<>(Map.of("User-Agent", "consul-launcher"));
        signed.forEachHeader((name, values) -> headers.put(name, values.getFirst()));
        return Http.request(signed.method().name(), signed.getUri().toString(), headers, body);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /// Sleeps, unless there would be no time left for another attempt.
    private static boolean pause(Duration pause, long deadline) {
        if (pause.toNanos() >= deadline - System.nanoTime()) {
            return false;
        }
        try {
            Thread.sleep(pause);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// The request to the proxy with its login; null if there is none, or the proxy didn't accept it.
    private @Nullable Request withLogin(Request request) {
        if (request.header(PROXY_AUTHORIZATION) != null) {
            return null;
        }
        return proxy.flatMap(Proxies.Server::login)
                .map(login -> Credentials.basic(login.user(), login.password(), StandardCharsets.UTF_8))
                .map(login ->
                        request.newBuilder().header(PROXY_AUTHORIZATION, login).build())
                .orElse(null);
    }

    /// For people, behind what went wrong.
    private String way() {
        return proxy.map(server -> ", by the proxy " + server.describe()).orElse("");
    }
}
