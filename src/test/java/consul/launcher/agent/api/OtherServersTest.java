package consul.launcher.agent.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.command.Draft;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.MockServers;
import consul.launcher.testkit.ServerCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import mockwebserver3.MockWebServer;
import mockwebserver3.QueueDispatcher;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which tokens another server gets, and by which route.
final class OtherServersTest {

    private static final String HOST = "127.0.73.1";

    private final HeldCertificate authority = newAuthority();
    private final Map<String, String> variables = new HashMap<>(ClusterSecrets.tokens());

    @AutoClose
    private final MockWebServer plain = denying();

    @AutoClose
    private final MockWebServer https = denying();

    @BeforeEach
    void startPlain() throws IOException {
        variables.putAll(new ServerCertificate(authority, serversOf(authority)).variables());
        plain.start(InetAddress.ofLiteral(HOST), ConsulApiSettings.PORT);
    }

    @Test
    void changesRaftWithTheManagementTokenOnlyByHttps() throws Exception {
        startHttps(authority);

        var _ = other().removePeer("id");

        assertEquals(List.of(), tokensAt(plain));
        assertTrue(tokensAt(https).contains(variables.get(ClusterSecrets.MANAGEMENT)));
    }

    @Test
    void sendsAClientsTokensOnlyByHttps() throws Exception {
        variables.keySet().removeAll(List.of(ClusterSecrets.MANAGEMENT, "CONSUL_TLS_CERT", "CONSUL_TLS_KEY"));
        variables.put("CONSUL_ACL_POLICY", "deny");

        assertSendsTokensOnlyByHttps();
    }

    @Test
    void sendsNoTokenInPlainTextToAServerWithHttpsWhileTlsIsTurnedOn() throws Exception {
        variables.put("CONSUL_TLS_VERIFY", "none");

        assertSendsTokensOnlyByHttps();
    }

    @Test
    void showsTheServersCertificateIfHttpsDemandsOne() throws Exception {
        HandshakeCertificates shown = new HandshakeCertificates.Builder()
                .heldCertificate(serversOf(authority))
                .addTrustedCertificate(authority.certificate())
                .build();
        https.useHttps(shown.sslSocketFactory());
        https.requireClientAuth();
        https.start(InetAddress.ofLiteral(HOST), ConsulApiSettings.HTTPS_PORT);

        var _ = other().self();

        assertFalse(tokensAt(https).isEmpty());
    }

    @Test
    void sendsNoTokenToAnAgentWithoutHttps() throws Exception {
        ApiAnswer<?> answer = assertInstanceOf(ApiAnswer.Refused.class, other().self());

        assertTrue(answer.describe().contains("no token is sent by plain HTTP"), answer::describe);
        assertEquals(List.of(), tokensAt(plain));
    }

    @Test
    void asksAServerWithoutHttpsInPlainTextWhileTlsIsTurnedOn() throws Exception {
        variables.put("CONSUL_TLS_VERIFY", "none");

        var _ = other().self();

        assertFalse(tokensAt(plain).isEmpty());
    }

    @Test
    void asksInPlainTextIfItsOwnHttpsIsOff() throws Exception {
        ConfiguredAgent server = Draft.of("agent -server -https-port=-1").definition();
        variables.putAll(
                Discovery.of(server, Optional.empty(), new Diagnostics()).implied());

        var _ = other().self();

        assertFalse(tokensAt(plain).isEmpty());
    }

    private void assertSendsTokensOnlyByHttps() throws Exception {
        startHttps(authority);

        var _ = other().self();

        assertEquals(List.of(), tokensAt(plain));
        assertFalse(tokensAt(https).isEmpty());
    }

    @Test
    void sendsNothingInPlainTextIfStrict() throws Exception {
        variables.put("CONSUL_SERVER_ACCESS", "strict");
        startHttps(authority);

        var _ = other().self();

        assertEquals(0, plain.getRequestCount());
        assertEquals(
                security().strictRecoveryToken().orElseThrow(), tokensAt(https).getFirst());
    }

    @Test
    void asksAtTheHttpsPortOfItsOwnServer() throws Exception {
        variables.put("CONSUL_SERVER_ACCESS", "strict");
        ConfiguredAgent server = Draft.of("agent -server -https-port=8443").definition();
        variables.putAll(
                Discovery.of(server, Optional.empty(), new Diagnostics()).implied());
        startHttps(authority, 8443);

        var _ = other().self();

        assertFalse(tokensAt(https).isEmpty());
    }

    @Test
    void sendsNoTokenToAServerOfAnotherAuthority() throws Exception {
        startHttps(newAuthority());

        assertInstanceOf(ApiAnswer.Refused.class, other().removePeer("id"));

        assertEquals(List.of(), tokensAt(plain));
        assertEquals(List.of(), tokensAt(https));
    }

    private ConsulClient other() throws TlsException {
        var own = new ConsulApiSettings.Address.Tcp(false, "127.0.73.2", ConsulApiSettings.PORT);
        var settings = ConsulApiSettings.from(new Environment(variables));
        return new ConsulClient(own, settings, Eventually.PATIENCE).at(HOST, Eventually.PATIENCE);
    }

    private SecuritySettings security() {
        return new SecuritySettings(new Environment(variables));
    }

    private void startHttps(HeldCertificate signer) throws IOException {
        startHttps(signer, ConsulApiSettings.HTTPS_PORT);
    }

    private void startHttps(HeldCertificate signer, int port) throws IOException {
        HandshakeCertificates shown = new HandshakeCertificates.Builder()
                .heldCertificate(serversOf(signer))
                .build();
        https.useHttps(shown.sslSocketFactory());
        https.start(InetAddress.ofLiteral(HOST), port);
    }

    private static MockWebServer denying() {
        QueueDispatcher dispatcher = new QueueDispatcher();
        dispatcher.setFailFast(MockServers.reply(403, "Permission denied"));
        MockWebServer server = new MockWebServer();
        server.setDispatcher(dispatcher);
        return server;
    }

    private static List<String> tokensAt(MockWebServer server) throws InterruptedException {
        List<String> tokens = new ArrayList<>();
        for (int i = 0; i < server.getRequestCount(); i++) {
            tokens.addAll(server.takeRequest().getHeaders().values("X-Consul-Token"));
        }
        return tokens;
    }

    private static HeldCertificate newAuthority() {
        return new HeldCertificate.Builder().certificateAuthority(0).build();
    }

    private static HeldCertificate serversOf(HeldCertificate signer) {
        return new HeldCertificate.Builder()
                .signedBy(signer)
                .addSubjectAlternativeName("server.dc1.consul")
                .build();
    }
}
