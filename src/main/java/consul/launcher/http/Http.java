package consul.launcher.http;

import consul.launcher.http.HttpException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.ConnectionSpec;
import okhttp3.EventListener;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.BufferedSink;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/// Sends requests by okhttp: each once, bounded in time and size. Follows no redirect and keeps no connection. Safe for
/// several threads.
public final class Http {

    private static final Duration LONGEST_TRANSFER = Duration.ofHours(1);
    private static final int LONGEST_TEXT = 64 * 1024;

    private final OkHttpClient client;

    /// @param settings [#settings] with the caller's changes, such as certificates or a proxy
    public Http(OkHttpClient.Builder settings) {
        this.client = settings.build();
    }

    /// No proxy, no redirects, and no repetition but okhttp's own of a 503 that says `Retry-After: 0`.
    public static OkHttpClient.Builder settings() {
        return new OkHttpClient.Builder()
                .proxy(Proxy.NO_PROXY)
                .followRedirects(false)
                .followSslRedirects(false)
                .retryOnConnectionFailure(false)
                .fastFallback(false);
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
        return execute(request, timeout, timeout.multipliedBy(2), response -> {
            BufferedSource source = response.body().source();
            if (source.request(maxBytes + 1L)) {
                throw new HttpException(Kind.TOO_LONG, response.code(), "more than " + maxBytes + " bytes");
            }
            return source.readUtf8();
        });
    }

    /// Sends a request whose body is a file, through a small buffer.
    ///
    /// @param pause how long nothing may happen
    /// @param progress gets the number of bytes sent so far
    public HttpResponse upload(Request request, Path file, Duration pause, LongConsumer progress) throws HttpException {
        RequestBody body = new RequestBody() {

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
        };
        Request withFile = request.newBuilder().method(request.method(), body).build();
        return execute(withFile, pause, LONGEST_TRANSFER, response -> text(response.body()));
    }

    /// Sends a request without a body, and copies the response's body into a file if the status is 200.
    ///
    /// @param pause how long nothing may happen
    /// @param progress gets the number of bytes received so far
    public HttpResponse download(Request request, Path file, Duration pause, LongConsumer progress)
            throws HttpException {
        return execute(request, pause, LONGEST_TRANSFER, response -> {
            if (response.code() != 200) {
                return text(response.body());
            }
            try (OutputStream out = Files.newOutputStream(file)) {
                copy(response.body().byteStream(), out, progress);
            }
            return "";
        });
    }

    /// The beginning of what a server says besides a file.
    private static String text(ResponseBody body) throws IOException {
        return new String(body.byteStream().readNBytes(LONGEST_TEXT), StandardCharsets.UTF_8);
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

    /// What is done with the body of a response.
    private interface BodyReader {
        String read(Response response) throws IOException;
    }

    private HttpResponse execute(Request request, Duration timeout, Duration limit, BodyReader reader)
            throws HttpException {
        Progress progress = new Progress();
        Call call = client.newBuilder()
                .connectTimeout(timeout)
                .readTimeout(timeout)
                .writeTimeout(timeout)
                .callTimeout(limit)
                .eventListener(progress)
                .build()
                .newCall(request);
        try (Response response = call.execute()) {
            progress.status = response.code();
            return new HttpResponse(progress.status, response.headers(), reader.read(response));
        } catch (HttpException e) {
            throw e;
        } catch (InterruptedIOException e) {
            throw HttpException.timeout(progress.connected, progress.status, timeout);
        } catch (IOException e) {
            throw new HttpException(progress.connected ? Kind.BROKEN : Kind.REFUSED, progress.status, reason(e));
        } finally {
            // Kept, a connection would cost a thread that waits to close it.
            client.connectionPool().evictAll();
        }
    }

    private static String reason(Throwable e) {
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return HttpException.reason(cause);
    }

    /// How far a call got.
    private static final class Progress extends EventListener {

        private boolean connected;
        private int status;

        @Override
        public void connectionAcquired(Call call, Connection connection) {
            connected = true;
        }
    }
}
