package consul.launcher.operator.aws;

import consul.launcher.common.http.Http;
import consul.launcher.common.settings.Proxies;
import consul.launcher.common.settings.Settings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import okhttp3.Call;
import okhttp3.ConnectionSpec;
import okhttp3.Credentials;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.Okio;
import okio.Source;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;

/// The HTTP client for one AWS service: okhttp behind the SDK's interface. Sends each request once. Thread-safe.
///
/// The SDK's own light client, on `HttpURLConnection`, has no timeout for a stalled upload, and no limit on the size of
/// a response.
final class AwsHttp implements SdkHttpClient {

    /// A page of a hundred instances with fifty long tags each is smaller than this.
    static final int MAX_RESPONSE_BYTES = 4 << 20;

    /// The most tags and attributes in a document of S3. The SDK makes a tree of it, with some hundred bytes for each.
    /// A page of 1,000 objects has about half as many at most. EC2's pages have more, and are read as a stream.
    private static final int MAX_S3_MARKUP = 50_000;

    private static final String PROXY_AUTHORIZATION = "Proxy-Authorization";
    private static final Pattern ACTION = Pattern.compile("(?<=^Action=|&Action=)\\w++");

    /// What a successful response holds.
    enum Content {
        /// At most [#MAX_RESPONSE_BYTES], which are read into memory.
        DOCUMENT,
        /// A stream of any length.
        FILE
    }

    /// The limits of one request.
    ///
    /// @param silence how long the connection may stay idle
    /// @param total from connecting to the end of the response
    record Limits(Duration silence, Duration total, Content content) {}

    private final AwsService service;
    private final Optional<Proxies.Server> proxy;
    private final Authorities authorities;
    private final Limits limits;
    private final OkHttpClient client;

    AwsHttp(AwsService service, Settings settings, Limits limits) {
        this.service = service;
        this.proxy = settings.ec2Api().proxies().of(service.endpoint());
        this.authorities = Authorities.from(settings.environment());
        this.limits = limits;
        OkHttpClient.Builder builder = new OkHttpClient.Builder()
                .protocols(List.of(Protocol.HTTP_1_1))
                .followRedirects(false)
                .retryOnConnectionFailure(false)
                .connectTimeout(limits.silence())
                .readTimeout(limits.silence())
                .writeTimeout(limits.silence())
                .proxy(proxy.map(AwsHttp::toProxy).orElse(Proxy.NO_PROXY))
                .proxyAuthenticator((_, response) -> withLogin(response.request()));
        if ("https".equalsIgnoreCase(service.endpoint().getScheme())) {
            authorities.addTo(builder);
        } else {
            builder.connectionSpecs(List.of(ConnectionSpec.CLEARTEXT));
        }
        this.client = builder.build();
    }

    /// The proxy's name is looked up for each connection.
    private static Proxy toProxy(Proxies.Server server) {
        return new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(server.host(), server.port()));
    }

    /// The request to the proxy with its login; null if there is none, or the proxy didn't accept it.
    private @Nullable Request withLogin(Request request) {
        Optional<Proxies.Login> login = proxy.flatMap(Proxies.Server::login);
        if (login.isEmpty() || request.header(PROXY_AUTHORIZATION) != null) {
            return null;
        }
        String basic = Credentials.basic(login.get().user(), login.get().password(), StandardCharsets.UTF_8);
        return request.newBuilder().header(PROXY_AUTHORIZATION, basic).build();
    }

    AwsService service() {
        return service;
    }

    /// What the failures of this client's requests mean.
    AwsErrors errors() {
        String route =
                proxy.map(server -> ", by the proxy " + server.describe()).orElse("");
        return new AwsErrors(service, route, authorities.remedy());
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return prepareRequest(request, limits.total());
    }

    /// @param within shortens the total time of the [Limits]; positive
    ExecutableHttpRequest prepareRequest(HttpExecuteRequest request, Duration within) {
        Call call = client.newCall(toOkHttp(request));
        call.timeout().timeout(Math.min(within.toNanos(), limits.total().toNanos()), TimeUnit.NANOSECONDS);
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                // An idle connection may have been dropped on the way, which would cost an attempt.
                client.connectionPool().evictAll();
                return toSdk(Http.execute(call));
            }

            @Override
            public void abort() {
                call.cancel();
            }
        };
    }

    private static Request toOkHttp(HttpExecuteRequest request) {
        SdkHttpRequest head = request.httpRequest();
        Request.Builder result = new Request.Builder().url(head.getUri().toString());
        try {
            head.forEachHeader((name, values) -> result.header(name, String.join(",", values)));
        } catch (IllegalArgumentException e) {
            // okhttp's message would quote the value, which may be a session token.
            throw new IllegalArgumentException("a header has a character that isn't printable ASCII");
        }
        // Not every proxy and S3 server answers `Expect: 100-continue`. The header isn't signed.
        result.removeHeader("Expect");
        RequestBody body = null;
        if (head.method() == SdkHttpMethod.POST || head.method() == SdkHttpMethod.PUT) {
            long length =
                    Long.parseLong(head.firstMatchingHeader("Content-Length").orElse("-1"));
            body = streamed(request.contentStreamProvider().orElse(InputStream::nullInputStream), length);
        }
        if (head.method() == SdkHttpMethod.POST) {
            request.contentStreamProvider().map(AwsHttp::action).ifPresent(action -> result.tag(String.class, action));
        }
        return result.method(head.method().name(), body).build();
    }

    /// The `Action` in the form of a query API, for the debug level.
    private static @Nullable String action(ContentStreamProvider form) {
        try (Scanner scanner = new Scanner(form.newStream(), StandardCharsets.UTF_8)) {
            return scanner.findInLine(ACTION);
        }
    }

    private static RequestBody streamed(ContentStreamProvider content, long length) {
        return new RequestBody() {
            // The request has the header already.
            @Override
            public @Nullable MediaType contentType() {
                return null;
            }

            @Override
            public long contentLength() {
                return length;
            }

            @Override
            public void writeTo(BufferedSink sink) throws IOException {
                try (Source source = Okio.source(content.newStream())) {
                    sink.writeAll(source);
                }
            }
        };
    }

    private HttpExecuteResponse toSdk(Response response) throws IOException {
        SdkHttpResponse head = SdkHttpResponse.builder()
                .statusCode(response.code())
                .headers(response.headers().toMultimap())
                .build();
        return HttpExecuteResponse.builder()
                .response(head)
                .responseBody(AbortableInputStream.create(body(response)))
                .build();
    }

    private InputStream body(Response response) throws IOException {
        if (limits.content() == Content.FILE && response.isSuccessful()) {
            return response.body().byteStream();
        }
        try (response) {
            BufferedSource source = response.body().source();
            if (source.request(MAX_RESPONSE_BYTES + 1L)) {
                // Not an IOException, since that would be retried.
                throw SdkClientException.create("more than " + MAX_RESPONSE_BYTES + " bytes");
            }
            byte[] document = source.readByteArray();
            if (service.id().equals("s3") && countMarkup(document) > MAX_S3_MARKUP) {
                throw SdkClientException.create("more than " + MAX_S3_MARKUP + " XML tags and attributes");
            }
            return new ByteArrayInputStream(document);
        }
    }

    private static long countMarkup(byte[] document) {
        return IntStream.range(0, document.length)
                .filter(i -> document[i] == '<' || document[i] == '=')
                .count();
    }

    @Override
    public void close() {
        client.connectionPool().evictAll();
    }
}
