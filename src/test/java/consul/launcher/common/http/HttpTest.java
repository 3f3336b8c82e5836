package consul.launcher.common.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.http.HttpException.Kind;
import consul.launcher.testkit.MockServers;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.SocketEffect;
import okhttp3.Request;
import okio.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final String HEAD = "HTTP/1.1 200 OK\r\n";

    @AutoClose
    private final MockWebServer server = MockServers.start("127.0.0.1");

    private final Http client = new Http(Http.cleartext());

    private void answer(String body) {
        server.enqueue(new MockResponse.Builder().body(body).build());
    }

    private HttpResponse get() throws HttpException {
        return client.send(request(server.url("/a?b").toString(), Map.of("X-Token", "secret")), LONG, 100);
    }

    private HttpException failure(Duration timeout) {
        Request request = request(server.url("/").toString(), Map.of());
        return assertThrows(HttpException.class, () -> client.send(request, timeout, 100));
    }

    @Test
    void sendsARequestAndReadsItsResponse() throws Exception {
        server.enqueue(new MockResponse.Builder().code(404).body("nönë").build());

        HttpResponse response = get();

        assertEquals("404 nönë", response.status() + " " + response.body());
        var request = server.takeRequest();
        assertEquals("GET /a?b HTTP/1.1", request.getRequestLine());
        assertEquals("secret", request.getHeaders().get("X-Token"));
        assertEquals(
                server.getHostName() + ":" + server.getPort(),
                request.getHeaders().get("Host"));
        assertNull(request.getBody());
    }

    @Test
    void sendsABody() throws Exception {
        answer("");
        answer("");
        client.send(Http.request("PUT", server.url("/").toString(), Map.of(), ""), LONG, 100);
        client.send(Http.request("POST", server.url("/").toString(), Map.of(), "bödy"), LONG, 100);

        assertEquals("0", server.takeRequest().getHeaders().get("Content-Length"));
        assertEquals(ByteString.encodeUtf8("bödy"), server.takeRequest().getBody());
    }

    @Test
    void readsAChunkedBody() throws Exception {
        server.enqueue(new MockResponse.Builder().chunkedBody("hello world", 4).build());

        assertEquals("hello world", get().body());
    }

    @Test
    void refusesALargerBodyThanAccepted() {
        answer("x".repeat(101));
        server.enqueue(
                new MockResponse.Builder().chunkedBody("x".repeat(101), 51).build());

        assertEquals(Kind.TOO_LONG, failure(LONG).kind());
        assertEquals(Kind.TOO_LONG, failure(LONG).kind());
    }

    @Test
    void followsNoRedirectWithItsToken() throws Exception {
        server.enqueue(new MockResponse.Builder()
                .code(302)
                .addHeader("Location", "/elsewhere")
                .build());

        assertEquals(302, get().status());
        assertEquals(1, server.getRequestCount());
    }

    /// What the server can't have acted on may be sent again.
    @Test
    void distinguishesWhatWasNotSentFromWhatWasNotAnswered() {
        server.enqueue(new MockResponse.Builder()
                .onRequestStart(new SocketEffect.CloseSocket())
                .build());
        server.enqueue(new MockResponse.Builder()
                .onResponseStart(SocketEffect.Stall.INSTANCE)
                .build());
        server.enqueue(new MockResponse.Builder()
                .body("cut")
                .onResponseBody(SocketEffect.Stall.INSTANCE)
                .build());

        HttpException closed = failure(LONG);
        HttpException silent = failure(SHORT);
        HttpException stalled = failure(SHORT);

        assertEquals(Kind.BROKEN, closed.kind());
        assertFalse(closed.isSent());
        assertEquals("connected, but no answer within 1 s", silent.getMessage());
        assertTrue(silent.isSent());
        assertEquals("200 the body did not end in time", stalled.status() + " " + stalled.getMessage());
    }

    @Test
    void namesARefusedConnection() throws IOException {
        try (Socket taken = new Socket()) {
            taken.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
            Request request = request("http://127.0.0.1:" + taken.getLocalPort() + "/", Map.of());

            HttpException refused = assertThrows(HttpException.class, () -> client.send(request, LONG, 100));

            assertEquals(Kind.REFUSED, refused.kind());
            assertFalse(refused.isSent());
        }
    }

    @Test
    void triesEachAddressOfAName() throws IOException {
        answer("second");
        List<InetAddress> addresses = List.of(InetAddress.ofLiteral("127.0.0.2"), InetAddress.ofLiteral("127.0.0.1"));
        Http http = new Http(Http.cleartext().dns(_ -> addresses));

        HttpResponse response = http.send(request("http://agent:" + server.getPort(), Map.of()), LONG, 100);

        assertEquals("second", response.body());
    }

    @ParameterizedTest
    @CsvSource({"PUT, 503, 0", "POST, 503, 0", "GET, 503, 0", "GET, 503, 99999999999", "PUT, 408, 0", "PUT, 307, 0"})
    void sendsARequestOnceWhateverTheResponseAsksFor(String method, int status, String retryAfter) throws IOException {
        server.enqueue(new MockResponse.Builder()
                .code(status)
                .addHeader("Retry-After", retryAfter)
                .addHeader("Location", "/again")
                .build());
        answer("again");

        HttpResponse response = client.send(Http.request(method, server.url("/").toString(), Map.of(), ""), LONG, 100);

        assertEquals(status, response.status());
        assertEquals(1, server.getRequestCount());
    }

    @Test
    void asksForAnUncompressedResponseOnAConnectionOfItsOwn() throws Exception {
        answer("");

        get();

        var headers = server.takeRequest().getHeaders();
        assertEquals("close", headers.get("Connection"));
        assertEquals("identity", headers.get("Accept-Encoding"));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 0, 1})
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void givesUpWhenNoTimeIsLeft(long nanos) {
        server.enqueue(new MockResponse.Builder()
                .onResponseStart(SocketEffect.Stall.INSTANCE)
                .build());

        assertEquals(0, failure(Duration.ofNanos(nanos)).status());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                  | the connection was closed without an answer
            secret                                              | the connection was closed without an answer
            secret~                                             | not HTTP
            HTTP/1.1 -12 secret~~                               | not HTTP
            HTTP/1.1 200 OK~Transfer-Encoding: chunked~~1secret~ | the body is incomplete or malformed
            HTTP/1.1 200 OK~Content-Length: 50~~secret          | the body is incomplete or malformed
            """)
    void describesABrokenResponseWithoutQuotingIt(String response, String message) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread.ofVirtual().start(() -> {
                try (Socket connection = listener.accept()) {
                    connection
                            .getOutputStream()
                            .write(response.replace("~", "\r\n").getBytes(UTF_8));
                    connection.shutdownOutput();
                    connection.getInputStream().transferTo(OutputStream.nullOutputStream());
                } catch (IOException e) {
                    // The client has closed the connection.
                }
            });
            Request request = request("http://127.0.0.1:" + listener.getLocalPort() + "/", Map.of());

            HttpException broken = assertThrows(HttpException.class, () -> client.send(request, LONG, 100));

            assertEquals(Kind.BROKEN, broken.kind());
            assertEquals(message, broken.getMessage());
        }
    }

    private static Request request(String url, Map<String, String> headers) {
        return Http.request("GET", url, headers, "");
    }

    /// A server that never pauses for long could keep a caller for as long as it wants to.
    @Test
    void limitsTheTimeOfTheWholeResponse() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread.ofVirtual().start(() -> {
                try (Socket connection = listener.accept()) {
                    connection.setTcpNoDelay(true);
                    OutputStream out = connection.getOutputStream();
                    out.write((HEAD + "\r\n").getBytes(UTF_8));
                    while (true) {
                        out.write('x');
                    }
                } catch (IOException e) {
                    // The client has had enough.
                }
            });
            Request request = request("http://127.0.0.1:" + listener.getLocalPort() + "/", Map.of());

            assertEquals(
                    Kind.SILENT,
                    assertThrows(HttpException.class, () -> client.send(request, SHORT, 1 << 30))
                            .kind());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a\r\nX-Token: x", "/a\n", "/\u0000"})
    void refusesAMalformedHeaderWithoutQuotingIt(String text) {
        Exception refusal = assertThrows(
                IllegalArgumentException.class, () -> request("http://localhost/", Map.of("A", "secret" + text)));

        assertFalse(refusal.toString().contains("secret"), refusal::toString);
    }
}
