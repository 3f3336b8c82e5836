package consul.launcher.operator.aws;

import static consul.launcher.operator.aws.ScriptedEc2.instance;
import static consul.launcher.operator.aws.ScriptedEc2.page;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import okhttp3.Credentials;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// With a server in the place of a proxy. The names that are asked for don't exist.
@Timeout(60)
final class Ec2ClientProxyTest {

    private static final String STORE = "javax.net.ssl.trustStore";
    private static final String STORE_PASSWORD = "javax.net.ssl.trustStorePassword";
    private static final String HOST = "ec2.eu-central-1.amazonaws.com";

    @AutoClose
    private final ScriptedEc2 proxy = new ScriptedEc2();

    private String address() {
        return "127.0.0.1:" + proxy.server.getPort();
    }

    private static DescribeInstancesResult ask(String endpoint, Map<String, String> variables) {
        Ec2Client client = ScriptedEc2.client(
                URI.create(endpoint), variables, new CredentialSource("the test", () -> ScriptedEc2.CREDENTIALS));
        return client.byIds(List.of("i-1"), Ec2Client.TIMEOUT);
    }

    private static void assertFound(DescribeInstancesResult result) {
        assertInstanceOf(DescribeInstancesResult.Instances.class, result, result::toString);
    }

    private static String failure(DescribeInstancesResult result) {
        return assertInstanceOf(AwsFailure.class, result).message();
    }

    @Test
    void isAskedForAPlainEndpoint() {
        proxy.answers(page("", instance("i-1", "running")));

        assertFound(ask("http://ec2.example:8080", Map.of("http_proxy", "http://" + address() + "/")));

        RecordedRequest request = proxy.request();
        assertEquals("POST http://ec2.example:8080/ HTTP/1.1", request.getRequestLine());
        assertEquals("ec2.example:8080", request.getHeaders().get("Host"));
    }

    @Test
    void getsTheLoginThatItWants() {
        proxy.answers(407, "");
        proxy.answers(page("", instance("i-1", "running")));

        assertFound(ask("http://ec2.example", Map.of("HTTP_PROXY", "http://user:se%40cret@" + address())));

        assertNull(proxy.request().getHeaders().get("Proxy-Authorization"));
        assertEquals(
                Credentials.basic("user", "se@cret"),
                proxy.request().getHeaders().get("Proxy-Authorization"));
    }

    @Test
    void opensATunnelForHttpsAndGetsTheLoginAlone(@TempDir Path directory)
            throws IOException, GeneralSecurityException {
        HeldCertificate certificate =
                new HeldCertificate.Builder().addSubjectAlternativeName(HOST).build();
        proxy.server.useHttps(new HandshakeCertificates.Builder()
                .heldCertificate(certificate)
                .build()
                .sslSocketFactory());
        proxy.server.enqueue(new MockResponse.Builder().inTunnel().build());
        proxy.answers(page("", instance("i-1", "running")));
        trust(certificate, directory.resolve("trust.p12"));
        try {
            assertFound(ask("https://" + HOST, Map.of("HTTPS_PROXY", "http://user:secret@" + address())));
        } finally {
            System.clearProperty(STORE);
            System.clearProperty(STORE_PASSWORD);
        }

        RecordedRequest tunnel = proxy.request();
        assertEquals("CONNECT " + HOST + ":443 HTTP/1.1", tunnel.getRequestLine());
        assertEquals(Credentials.basic("user", "secret"), tunnel.getHeaders().get("Proxy-Authorization"));
        RecordedRequest inside = proxy.request();
        assertEquals("POST / HTTP/1.1", inside.getRequestLine());
        assertNull(inside.getHeaders().get("Proxy-Authorization"));
        assertNotNull(inside.getHeaders().get("Authorization"));
    }

    /// Replaces the JVM's own trust by one certificate.
    private static void trust(HeldCertificate certificate, Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("mock", certificate.certificate());
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "changeit".toCharArray());
        }
        System.setProperty(STORE, file.toString());
        System.setProperty(STORE_PASSWORD, "changeit");
    }

    @Test
    void isNamedWhereItDoesNotTakeTheLogin() {
        proxy.answers(407, "<html><body>Who are you?<br></body></html>");
        proxy.answers(407, "<html><body>Who are you?<br></body></html>");

        String message = failure(ask("http://ec2.example", Map.of("HTTP_PROXY", "http://user:secret@" + address())));

        assertTrue(message.contains("(HTTP 407, "), message);
        assertTrue(message.contains(", by the proxy " + address() + " of HTTP_PROXY)"), message);
        assertFalse(message.contains("secret"), message);
    }

    @Test
    void isNamedWhereItOpensNoTunnel() {
        for (int i = 0; i < 4; i++) {
            proxy.answers(403, "");
        }

        String message = failure(ask("https://" + HOST, Map.of("https_proxy", address())));

        assertTrue(message.contains("403, by the proxy " + address() + " of https_proxy, 4 attempts"), message);
    }

    @Test
    void isNotAskedForWhatNoProxyNames() {
        String message =
                failure(ask("http://ec2.invalid", Map.of("HTTP_PROXY", address(), "NO_PROXY", "other,.invalid")));

        assertFalse(message.contains("by the proxy"), message);
        assertEquals(0, proxy.server.getRequestCount());
    }

    /// The JVM's own settings may name another one.
    @Test
    void isThatOfTheVariablesAndOfNothingElse() {
        ProxySelector before = ProxySelector.getDefault();
        try (ScriptedEc2 ec2 = new ScriptedEc2()) {
            ec2.answers(page("", instance("i-1", "running")));
            ProxySelector.setDefault(new ProxySelector() {
                @Override
                public List<Proxy> select(URI uri) {
                    return List.of(new Proxy(Proxy.Type.HTTP, proxy.server.getSocketAddress()));
                }

                @Override
                public void connectFailed(URI uri, SocketAddress address, IOException e) {
                    // the test fails by itself
                }
            });

            assertFound(ask(ec2.endpoint().toString(), Map.of()));
        } finally {
            ProxySelector.setDefault(before);
        }
        assertEquals(0, proxy.server.getRequestCount());
    }
}
