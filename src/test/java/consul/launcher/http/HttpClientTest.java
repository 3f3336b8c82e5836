package consul.launcher.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.http.HttpException.Kind;
import consul.launcher.testkit.MockServers;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.SocketEffect;
import okio.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpClientTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final String HEAD = "HTTP/1.1 200 OK\r\n";

    @AutoClose
    private final MockWebServer server = MockServers.start("127.0.0.1");

    /// The contract that both implementations keep.
    static Stream<HttpClient> clients() {
        return Stream.of(new PlainHttpClient(), new OkHttpAdapter(OkHttpAdapter.settings()));
    }

    private void answer(String body) {
        server.enqueue(new MockResponse.Builder().body(body).build());
    }

    private HttpResponse get(HttpClient client) throws HttpException {
        return client.send(HttpRequest.get(server.url("/a?b").toString(), Map.of("X-Token", "secret")), LONG, 100);
    }

    private HttpException failure(HttpClient client, Duration timeout) {
        HttpRequest request = HttpRequest.get(server.url("/").toString(), Map.of());
        return assertThrows(HttpException.class, () -> client.send(request, timeout, 100));
    }

    @ParameterizedTest
    @MethodSource("clients")
    void sendsARequestAndReadsItsResponse(HttpClient client) throws Exception {
        server.enqueue(new MockResponse.Builder()
                .code(404)
                .addHeader("X-Some", "thing")
                .body("nönë")
                .build());

        HttpResponse response = get(client);

        assertEquals("404 nönë", response.status() + " " + response.body());
        assertEquals(Optional.of("thing"), response.header("x-SOME"));
        var request = server.takeRequest();
        assertEquals("GET /a?b HTTP/1.1", request.getRequestLine());
        assertEquals("secret", request.getHeaders().get("X-Token"));
        assertEquals(
                server.getHostName() + ":" + server.getPort(),
                request.getHeaders().get("Host"));
        assertNull(request.getBody());
    }

    @ParameterizedTest
    @MethodSource("clients")
    void sendsABody(HttpClient client) throws Exception {
        answer("");
        answer("");
        client.send(new HttpRequest("PUT", server.url("/").toString(), Map.of(), ""), LONG, 100);
        client.send(new HttpRequest("POST", server.url("/").toString(), Map.of(), "bödy"), LONG, 100);

        assertEquals("0", server.takeRequest().getHeaders().get("Content-Length"));
        assertEquals(ByteString.encodeUtf8("bödy"), server.takeRequest().getBody());
    }

    @ParameterizedTest
    @MethodSource("clients")
    void readsAChunkedBody(HttpClient client) throws Exception {
        server.enqueue(new MockResponse.Builder().chunkedBody("hello world", 4).build());

        assertEquals("hello world", get(client).body());
    }

    @ParameterizedTest
    @MethodSource("clients")
    void refusesALargerBodyThanAccepted(HttpClient client) {
        answer("x".repeat(101));
        server.enqueue(
                new MockResponse.Builder().chunkedBody("x".repeat(101), 51).build());

        assertEquals(Kind.TOO_LONG, failure(client, LONG).kind());
        assertEquals(Kind.TOO_LONG, failure(client, LONG).kind());
    }

    @ParameterizedTest
    @MethodSource("clients")
    void followsNoRedirectWithItsToken(HttpClient client) throws Exception {
        server.enqueue(new MockResponse.Builder()
                .code(302)
                .addHeader("Location", "/elsewhere")
                .build());

        assertEquals(302, get(client).status());
        assertEquals(1, server.getRequestCount());
    }

    /// What the server can't have acted on may be sent again.
    @ParameterizedTest
    @MethodSource("clients")
    void distinguishesWhatWasNotSentFromWhatWasNotAnswered(HttpClient client) {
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

        HttpException closed = failure(client, LONG);
        HttpException silent = failure(client, SHORT);
        HttpException stalled = failure(client, SHORT);

        assertEquals(Kind.BROKEN, closed.kind());
        assertFalse(closed.isSent());
        assertEquals("connected, but no answer within 1 s", silent.getMessage());
        assertTrue(silent.isSent());
        assertEquals("200 the body did not end in time", stalled.status() + " " + stalled.getMessage());
    }

    @ParameterizedTest
    @MethodSource("clients")
    void namesARefusedConnection(HttpClient client) throws IOException {
        try (Socket taken = new Socket()) {
            taken.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
            HttpRequest request = HttpRequest.get("http://127.0.0.1:" + taken.getLocalPort() + "/", Map.of());

            HttpException refused = assertThrows(HttpException.class, () -> client.send(request, LONG, 100));

            assertEquals(Kind.REFUSED, refused.kind());
            assertFalse(refused.isSent());
        }
    }

    /// Answers one request byte for byte, and closes the connection.
    private static HttpResponse raw(String answer) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread.ofVirtual().start(() -> {
                try (Socket connection = listener.accept()) {
                    connection.getInputStream().read(new byte[1000]);
                    connection.getOutputStream().write(answer.getBytes(UTF_8));
                } catch (IOException e) {
                    // The client finds no answer.
                }
            });
            HttpRequest request = HttpRequest.get("http://127.0.0.1:" + listener.getLocalPort() + "/", Map.of());
            return new PlainHttpClient().send(request, LONG, 100);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                HEAD + "\r\nto the end",
                "HTTP/1.0 200 OK\n\nto the end",
                HEAD + "Transfer-Encoding: chunked\r\n\r\n6;x=y\r\nto the\r\n4 \r\n end\r\n0\r\nTrailer: 1\r\n\r\n"
            })
    void readsWhatOtherServersSend(String answer) throws IOException {
        assertEquals("to the end", raw(answer).body());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "SSH-2.0-OpenSSH_9.2\r\n",
                "HTTP/1.1 2xx OK\r\n\r\n",
                "HTTP/1.1 99\r\n\r\n",
                HEAD,
                HEAD + "no header\r\n\r\n",
                HEAD + "Content-Length: -1\r\n\r\n",
                HEAD + "Content-Length: -4294967294\r\n\r\nok",
                HEAD + "Content-Length: two\r\n\r\n",
                HEAD + "Content-Length: 2\r\n\r\no",
                HEAD + "Transfer-Encoding: chunked\r\n\r\n2\r\nokay\r\n"
            })
    void refusesWhatIsNotHttp(String answer) {
        assertEquals(
                Kind.BROKEN,
                assertThrows(HttpException.class, () -> raw(answer)).kind());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"HTTP/1.1 200 ", HEAD + "A", HEAD + "\r\n", HEAD + "Content-Length: 9999999999999999\r\n\r\n"})
    void refusesWhatHasNoEnd(String answer) {
        HttpException e = assertThrows(HttpException.class, () -> raw(answer + "x".repeat(9000)));

        assertFalse(e.toString().contains("closed"), e::toString);
    }

    /// A server that never pauses for long could keep a caller for as long as it wants to.
    @ParameterizedTest
    @MethodSource("clients")
    void limitsTheTimeOfTheWholeResponse(HttpClient client) throws IOException {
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
            HttpRequest request = HttpRequest.get("http://127.0.0.1:" + listener.getLocalPort() + "/", Map.of());

            assertEquals(
                    Kind.SILENT,
                    assertThrows(HttpException.class, () -> client.send(request, SHORT, 1 << 30))
                            .kind());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a\r\nX-Token: x", "/a\n", "/\u0000"})
    void refusesWhatWouldBeginAnotherHeader(String text) {
        assertThrows(IllegalArgumentException.class, () -> HttpRequest.get("http://localhost" + text, Map.of()));
        assertThrows(IllegalArgumentException.class, () -> HttpRequest.get("http://localhost/", Map.of("A", text)));
    }
}
