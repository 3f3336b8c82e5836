package consul.launcher.common.http;

import consul.launcher.common.http.HttpException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;
import okhttp3.Call;
import okhttp3.ConnectionSpec;
import okhttp3.Interceptor;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/// Sends requests by okhttp: each once, bounded in time and size. Follows no redirect and keeps no connection. Safe for
/// several threads.
public final class Http {

    private static final Duration LONGEST_TRANSFER = Duration.ofHours(1);
    private static final int LONGEST_TEXT = 64 * 1024;

    /// okhttp treats a timeout of zero as no limit, and throws for any other timeout below a millisecond.
    private static final Duration SHORTEST_TIMEOUT = Duration.ofMillis(1);

    /// Reads a response while its connection is open.
    public interface ResponseReader<T> {
        T read(Response response) throws IOException;
    }

    private final OkHttpClient client;
    private final Duration longestConnect;

    /// @param settings [#settings] with the caller's changes, such as certificates or a proxy
    public Http(OkHttpClient.Builder settings) {
        this(settings.build(), LONGEST_TRANSFER);
    }

    private Http(OkHttpClient client, Duration longestConnect) {
        this.client = client;
        this.longestConnect = longestConnect;
    }

    /// The same client, with each call going through this interceptor.
    public Http with(Interceptor interceptor) {
        return new Http(client.newBuilder().addInterceptor(interceptor).build(), longestConnect);
    }

    /// The same client, which gives up on a TCP connection after this time even if a call's timeout is longer.
    public Http connectingWithin(Duration limit) {
        return new Http(client, limit);
    }

    /// No proxy, no redirects, no retries.
    public static OkHttpClient.Builder settings() {
        return new OkHttpClient.Builder()
                .proxy(Proxy.NO_PROXY)
                .followRedirects(false)
                .followSslRedirects(false)
                .retryOnConnectionFailure(false)
                .fastFallback(false)
                .addNetworkInterceptor(Http::withoutRetryAfter);
    }

    /// okhttp repeats any request, even a PUT, after a 503 with `Retry-After: 0`. No setting turns that off.
    private static Response withoutRetryAfter(Interceptor.Chain chain) throws IOException {
        return chain.proceed(chain.request())
                .newBuilder()
                .removeHeader("Retry-After")
                .build();
    }

    /// The [#settings] for `http://` only, with which okhttp doesn't load the JDK's TLS and its trust store.
    public static OkHttpClient.Builder cleartext() {
        return settings().connectionSpecs(List.of(ConnectionSpec.CLEARTEXT));
    }

    /// @param body ignored for a GET
    /// @throws IllegalArgumentException if the URL or a header is malformed; the message quotes no header's value
    public static Request request(String method, String url, Map<String, String> headers, String body) {
        Request.Builder request = new Request.Builder().url(url);
        request.method(method, method.equals("GET") ? null : RequestBody.create(body, null));
        try {
            headers.forEach(request::header);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("a header has a character that isn't printable ASCII");
        }
        return request.build();
    }

    /// Sends a request and waits for the whole response.
    ///
    /// @param timeout for the connection, and again for the response
    /// @param maxBytes the largest body that is accepted
    /// @throws HttpException if there is no response; [HttpException#kind] tells why
    public HttpResponse send(Request request, Duration timeout, int maxBytes) throws HttpException {
        return stream(request, timeout, response -> withBody(response, text(response, maxBytes)));
    }

    /// Sends a request and hands the response to a reader, which must limit how much it reads.
    ///
    /// @param timeout for the connection, and again for the response
    public <T> T stream(Request request, Duration timeout, ResponseReader<T> reader) throws HttpException {
        Duration usable = timeout.compareTo(SHORTEST_TIMEOUT) < 0 ? SHORTEST_TIMEOUT : timeout;
        return execute(request, usable, usable.multipliedBy(2), reader);
    }

    /// Reads the whole body of a response.
    ///
    /// @throws HttpException if it is larger than `maxBytes`
    public static String text(Response response, int maxBytes) throws IOException {
        BufferedSource source = response.body().source();
        if (source.request(maxBytes + 1L)) {
            throw new HttpException(Kind.TOO_LONG, response.code(), "more than " + maxBytes + " bytes");
        }
        return source.readUtf8();
    }

    /// Sends a request whose body is a file, through a small buffer.
    ///
    /// @param pause how long the transfer may stall
    /// @param progress gets the number of bytes sent so far
    public HttpResponse upload(Request request, Path file, Duration pause, LongConsumer progress) throws HttpException {
        Request withFile = request.newBuilder()
                .method(request.method(), new FileBody(file, progress))
                .build();
        return execute(withFile, pause, LONGEST_TRANSFER, Http::withStartOfBody);
    }

    /// Sends a request without a body, and copies the response's body into a file if the status is 200.
    ///
    /// @param pause how long the transfer may stall
    /// @param progress gets the number of bytes received so far
    public HttpResponse download(Request request, Path file, Duration pause, LongConsumer progress)
            throws HttpException {
        return execute(request, pause, LONGEST_TRANSFER, response -> {
            if (response.code() != 200) {
                return withStartOfBody(response);
            }
            try (OutputStream out = Files.newOutputStream(file)) {
                copy(response.body().byteStream(), out, progress);
            }
            return withBody(response, "");
        });
    }

    private static HttpResponse withStartOfBody(Response response) throws IOException {
        byte[] start = response.body().byteStream().readNBytes(LONGEST_TEXT);
        return withBody(response, new String(start, StandardCharsets.UTF_8));
    }

    private static HttpResponse withBody(Response response, String body) {
        return new HttpResponse(response.code(), body);
    }

    private static void copy(InputStream in, OutputStream out, LongConsumer progress) throws IOException {
        byte[] buffer = new byte[64 * 1024];
        long copied = 0;
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            out.write(buffer, 0, read);
            copied += read;
            progress.accept(copied);
        }
    }

    private <T> T execute(Request request, Duration pause, Duration total, ResponseReader<T> reader)
            throws HttpException {
        CallProgress progress = new CallProgress();
        Duration connect = pause.compareTo(longestConnect) < 0 ? pause : longestConnect;
        OkHttpClient limited = client.newBuilder()
                .connectTimeout(connect)
                .readTimeout(pause)
                // A request without a body never blocks on a write, and each timeout wakes okio's watchdog thread.
                .writeTimeout(request.body() == null ? Duration.ZERO : pause)
                .callTimeout(total)
                .eventListener(progress)
                .build();
        Request sent = request.newBuilder()
                // Without retries, a pooled connection to an agent that has restarted would fail the next request.
                .header("Connection", "close")
                // Otherwise okhttp asks for gzip, which only costs time on a local connection.
                .header("Accept-Encoding", "identity")
                .build();
        try (Response response = responseOf(limited.newCall(sent))) {
            return reader.read(response);
        } catch (HttpException e) {
            throw e;
        } catch (InterruptedIOException e) {
            throw progress.timedOut(progress.hasReachedHost() ? pause : connect);
        } catch (IOException e) {
            throw progress.failed(e);
        } finally {
            // An HTTP/2 connection would stay in the pool after a call that failed.
            client.connectionPool().evictAll();
        }
    }

    private static Response responseOf(Call call) throws IOException {
        try {
            return execute(call);
        } catch (IllegalStateException e) {
            // okhttp throws this for a negative status code.
            throw new ProtocolException(e.getMessage());
        }
    }

    /// A file as a request's body, which reports how much of it was sent.
    private static final class FileBody extends RequestBody {

        private final Path file;
        private final LongConsumer progress;

        FileBody(Path file, LongConsumer progress) {
            this.file = file;
            this.progress = progress;
        }

        @Override
        public @Nullable MediaType contentType() {
            return null;
        }

        @Override
        public long contentLength() throws IOException {
            return Files.size(file);
        }

        @Override
        public void writeTo(BufferedSink sink) throws IOException {
            try (InputStream in = Files.newInputStream(file)) {
                copy(in, sink.outputStream(), progress);
            }
        }
    }

    /// Executes a call. If a host has several addresses, okhttp throws the failure of the first. A failed TLS handshake
    /// at another address is more informative, and is thrown instead.
    public static Response execute(Call call) throws IOException {
        RequestLog log = RequestLog.of(call.request());
        try {
            Response response = call.execute();
            log.cameBack(Integer.toString(response.code()));
            return response;
        } catch (IOException e) {
            log.cameBack(CallProgress.describeUnanswered(e));
            for (Throwable other : e.getSuppressed()) {
                if (other instanceof SSLException handshake) {
                    throw handshake;
                }
            }
            throw e;
        }
    }
}
