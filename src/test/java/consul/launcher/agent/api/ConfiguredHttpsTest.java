package consul.launcher.agent.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.command.Draft;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.MockServers;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// By which route another server gets tokens if the user's own configuration sets up TLS. No certificate has an
/// address.
final class ConfiguredHttpsTest {

    private static final String HOST = "127.0.73.11";
    private static final String SERVERS = "server.dc1.consul";

    private static final String FILES = "ca_file=\"DIR/ca.pem\" cert_file=\"DIR/own.pem\" key_file=\"DIR/own.key\" ";
    private static final String VERIFIED = FILES + "verify_outgoing=true verify_server_hostname=true ";
    private static final String HTTPS = "ports{https=8501} ";
    private static final String OTHER_FILES = "tls{https{cert_file=\"DIR/ui.pem\" key_file=\"DIR/ui.key\"}} ";

    private final HeldCertificate authority = newAuthority();
    private final Map<String, String> variables = new HashMap<>(ClusterSecrets.tokens());

    @TempDir
    private Path directory;

    @AutoClose
    private final MockWebServer plain = denying();

    @AutoClose
    private final MockWebServer https = denying();

    private Address own = new Address.Tcp(false, "127.0.73.12", ConsulApiSettings.PORT);

    @BeforeEach
    void prepare() throws IOException {
        Files.writeString(directory.resolve("ca.pem"), authority.certificatePem());
        write("own", issued(authority, SERVERS));
        plain.start(InetAddress.ofLiteral(HOST), ConsulApiSettings.PORT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                VERIFIED + HTTPS,
                "tls{defaults{" + FILES + "verify_outgoing=true} internal_rpc{verify_server_hostname=true}} " + HTTPS,
                FILES + HTTPS,
                "ca_path=\"DIR/ca.pem\" cert_file=\"DIR/own.pem\" key_file=\"DIR/own.key\" " + HTTPS
            })
    void sendsTokensOnlyByHttpsAndShowsTheAgentsCertificate(String configuration) throws Exception {
        startDemandingHttps(issued(authority, SERVERS));

        assertOnlyByHttps(server(configuration));
    }

    @ParameterizedTest
    @ValueSource(strings = {VERIFIED + HTTPS, VERIFIED, VERIFIED + HTTPS + "addresses{https=\"127.0.0.1\"}"})
    void sendsAClientsTokensOnlyByHttps(String configuration) throws Exception {
        write("own", issued(authority, "client.dc1.consul"));
        startDemandingHttps(issued(authority, SERVERS));

        assertOnlyByHttps(other("agent", configuration));
    }

    @Test
    void sendsTheTokenOfAClientWithoutCertificateOnlyByHttps() throws Exception {
        variables.clear();
        variables.put("CONSUL_HTTP_TOKEN", "by-hand");
        startHttps(issued(authority, SERVERS), 8501);

        assertOnlyByHttps(other("agent", "ca_file=\"DIR/ca.pem\" auto_encrypt{tls=true}"));
    }

    @Test
    void asksAtTheHttpsPortAndForTheNameOfItsOwnCluster() throws Exception {
        startHttps(issued(authority, "server.west.example"), 8443);

        assertOnlyByHttps(server(VERIFIED + "ports{https=8443} datacenter=\"West\" domain=\"example.\""));
    }

    @Test
    void keepsTheManagementTokenFromOtherServers() throws Exception {
        startHttps(issued(authority, SERVERS), 8501);

        var _ = server(VERIFIED + HTTPS).removePeer("id");

        assertEquals(List.of(variables.get("CONSUL_ACL_AGENT_TOKEN")), tokensAt(https));
    }

    @ParameterizedTest
    @CsvSource({"true, client.dc1.consul", "false, server.dc1.consul"})
    void sendsNoTokenToAHostWithoutAServersCertificate(boolean isOfAuthority, String name) throws Exception {
        startHttps(issued(isOfAuthority ? authority : newAuthority(), name), 8501);

        assertNoToken(server(VERIFIED + HTTPS), "no token is sent by plain HTTP");
    }

    @Test
    void sendsNoTokenToAnAgentWithoutHttpsOnceTlsIsOn() throws Exception {
        assertNoToken(server(VERIFIED + HTTPS), "https://" + HOST + ":8501");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "agent -server | " + FILES + HTTPS,
                "agent -server | " + VERIFIED,
                "agent -server | " + HTTPS,
                "agent -server | " + VERIFIED + HTTPS + "addresses{https=\"127.0.0.1\"}",
                "agent -server | " + VERIFIED + HTTPS + "addresses{https=\"{{ GetPrivateIP }}\"}",
                "agent         | " + VERIFIED
            })
    void asksAServerWithoutHttpsInPlainTextWhereTheConfigurationPromisesNone(String command, String configuration)
            throws Exception {
        var _ = other(command, configuration).self();

        assertFalse(tokensAt(plain).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void usesHttpsThatHasOtherFilesThanRpc(boolean isOfAuthority) throws Exception {
        HeldCertificate signer = isOfAuthority ? authority : newAuthority();
        write("ui", issued(signer, "one.example.com"));
        startDemandingHttps(issued(signer, "two.example.com"));

        assertOnlyByHttps(server(VERIFIED + HTTPS + OTHER_FILES));
    }

    @Test
    void verifiesHttpsWithOtherFilesByItsOwnAuthority() throws Exception {
        HeldCertificate signer = newAuthority();
        write("ui-ca", signer);
        write("ui", issued(signer, "one.example.com"));
        startHttps(issued(newAuthority(), "one.example.com"), 8501);

        assertNoToken(
                server(VERIFIED + HTTPS + OTHER_FILES + "tls{https{ca_file=\"DIR/ui-ca.pem\"}}"), "no token is sent");
    }

    @Test
    void takesRenewedFilesWithoutARestart() throws Exception {
        ConsulClient local = local("agent -server", VERIFIED + HTTPS);
        var _ = local.at(HOST).self();
        HeldCertificate next = newAuthority();
        Files.writeString(directory.resolve("ca.pem"), next.certificatePem());
        write("own", issued(next, SERVERS));
        startHttps(issued(next, SERVERS), 8501);

        assertOnlyByHttps(local.at(HOST, Eventually.PATIENCE));
    }

    @Test
    void needsNoKeyIfHttpsAsksForNoCertificate() throws Exception {
        Files.delete(directory.resolve("own.key"));
        startHttps(issued(authority, SERVERS), 8501);

        assertOnlyByHttps(server(VERIFIED + HTTPS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"own.key", "ca.pem"})
    void sendsNoTokenAndNamesAFileThatItNeedsAndCantRead(String name) throws Exception {
        Files.delete(directory.resolve(name));
        startDemandingHttps(issued(authority, SERVERS));

        assertNoToken(server(VERIFIED + HTTPS), name);
    }

    @Test
    void needsNoServerNameBesideAnHttpsAddress() throws Exception {
        own = new Address.Tcp(true, "127.0.73.12", 8501);
        variables.put("CONSUL_CACERT", directory.resolve("ca.pem").toString());
        startHttps(issued(authority, SERVERS), 8501);

        assertOnlyByHttps(server(VERIFIED + HTTPS));
    }

    @Test
    void acceptsOnlyTheNameThatTheUserExpects() throws Exception {
        own = new Address.Tcp(true, "127.0.73.12", 8501);
        variables.put("CONSUL_CACERT", directory.resolve("ca.pem").toString());
        variables.put("CONSUL_TLS_SERVER_NAME", "consul.example.com");
        startHttps(issued(authority, "other.example.com"), 8501);

        assertNoToken(server(FILES + HTTPS), "no answer");
    }

    private void assertOnlyByHttps(ConsulClient other) throws InterruptedException {
        ApiAnswer<?> answer = other.self();

        assertEquals(List.of(), tokensAt(plain));
        assertFalse(tokensAt(https).isEmpty(), answer::describe);
    }

    private void assertNoToken(ConsulClient other, String reason) throws InterruptedException {
        ApiAnswer<?> answer = other.self();

        assertEquals(List.of(), tokensAt(plain));
        assertEquals(List.of(), tokensAt(https));
        assertTrue(answer.describe().contains(reason), answer::describe);
    }

    private ConsulClient server(String configuration) throws IOException {
        return other("agent -server", configuration);
    }

    private ConsulClient other(String command, String configuration) throws IOException {
        return local(command, configuration).at(HOST, Eventually.PATIENCE);
    }

    private ConsulClient local(String command, String configuration) throws IOException {
        ConfiguredAgent agent = Draft.of(command)
                .file(directory.resolve("config"), "tls.hcl", configuration.replace("DIR", directory.toString()))
                .definition();
        assertEquals(List.of(), agent.explicit().unreadable());
        variables.putAll(
                Discovery.of(agent, Optional.empty(), new Diagnostics()).implied());
        return new ConsulClient(own, ConsulApiSettings.from(new Environment(variables)), Eventually.PATIENCE);
    }

    private void write(String name, HeldCertificate held) throws IOException {
        Files.writeString(directory.resolve(name + ".pem"), held.certificatePem());
        Files.writeString(directory.resolve(name + ".key"), held.privateKeyPkcs8Pem());
    }

    private void startDemandingHttps(HeldCertificate shown) throws IOException {
        https.requireClientAuth();
        startHttps(shown, 8501);
    }

    private void startHttps(HeldCertificate shown, int port) throws IOException {
        https.useHttps(new HandshakeCertificates.Builder()
                .heldCertificate(shown)
                .addTrustedCertificate(authority.certificate())
                .build()
                .sslSocketFactory());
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

    private static HeldCertificate issued(HeldCertificate signer, String name) {
        return new HeldCertificate.Builder()
                .signedBy(signer)
                .addSubjectAlternativeName(name)
                .build();
    }
}
