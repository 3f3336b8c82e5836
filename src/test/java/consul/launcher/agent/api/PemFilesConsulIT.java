package consul.launcher.agent.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The launcher takes the PEM files that `consul members` takes, and names the fault of the others.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PemFilesConsulIT {

    private static final String ADDRESS = Subnet.reserve().address(1);

    private final RealConsul consul = RealConsul.find();
    private Path home;
    private Running agent;

    @BeforeAll
    void startAgent(@TempDir Path directory) throws IOException {
        home = directory;
        writeFiles();
        String configuration = """
                verify_incoming = true
                ca_file = "consul-agent-ca.pem"
                cert_file = "dc1-server-consul-0.pem"
                key_file = "dc1-server-consul-0-key.pem"
                ports { http = -1 https = 8501 grpc = -1 }
                """;
        agent = consul.command("agent", "-dev", "-bind=" + ADDRESS, "-client=" + ADDRESS, "-hcl", configuration)
                .in(home)
                .start();
        Eventually.until(agent::toString, () -> consulAccepts(variables("CACERT=ca")));
    }

    @AfterAll
    void stopAgent() {
        agent.close();
    }

    private void writeFiles() throws IOException {
        consul.command("tls", "ca", "create").in(home).run().exits(0);
        consul.command("tls", "cert", "create", "-server").in(home).run().exits(0);
        consul.command("tls", "cert", "create", "-client").in(home).run().exits(0);
        String authority = Files.readString(home.resolve("consul-agent-ca.pem"));
        String certificate = Files.readString(home.resolve("dc1-client-consul-0.pem"));
        String key = Files.readString(home.resolve("dc1-client-consul-0-key.pem"));
        HeldCertificate stranger = new HeldCertificate.Builder().build();

        Files.createDirectories(home.resolve("tree/below"));
        write("tree/below/ca", authority);
        write("ca", authority);
        write("cert", certificate);
        write("key", key);
        write("both", certificate + key);
        write("all", ("Bag Attributes\n" + key + certificate + authority + "# end\n").replace("\n", " \r\n"));
        write("bundle", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n" + authority);
        write("relabelled", key.replace("EC PRIVATE", "PRIVATE"));
        write("locked", "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");
        write("escaped", certificate.replace("\n", "\\n"));
        write("cut", certificate.substring(0, 200));
        write("stranger", stranger.certificatePem() + stranger.privateKeyPkcs8Pem());
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(home.resolve(name), text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CLIENT_CERT=both CLIENT_KEY=both",
                "CLIENT_CERT=all CLIENT_KEY=all CACERT=all",
                "CLIENT_KEY=relabelled",
                "CACERT=bundle",
                "CACERT= CAPATH=tree",
                "CACERT= CAPATH=ca",
                "CAPATH=missing"
            })
    void takesTheFilesThatConsulTakes(String files) {
        assertTrue(consulAccepts(variables(files)));
        assertEquals("", problem(variables(files)));
    }

    @Test
    void ignoresAPortInTheServerName() {
        Map<String, String> variables = variables("CACERT=ca");
        variables.put("CONSUL_TLS_SERVER_NAME", "localhost:8501");

        assertTrue(consulAccepts(variables));
        assertEquals("", problem(variables));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CLIENT_CERT= CLIENT_KEY=                 | asks for a client certificate: set CONSUL_CLIENT_CERT
            CLIENT_KEY=                              | CONSUL_CLIENT_KEY is not set
            CLIENT_KEY=stranger                      | stranger is not the key of the first certificate in
            CLIENT_CERT=stranger CLIENT_KEY=stranger | stranger is signed by an authority that the agent doesn't trust
            CLIENT_CERT=key CLIENT_KEY=cert          | key holds no certificate: it has a private key
            CLIENT_KEY=locked                        | locked has a password
            CLIENT_CERT=escaped                      | escaped holds no certificate: its line breaks
            CLIENT_CERT=cut                          | cut holds no certificate: it is cut off or damaged
            CLIENT_CERT=missing                      | no such file or directory; correct CONSUL_CLIENT_CERT
            """)
    void namesTheFaultOfFilesThatConsulRefuses(String files, String fault) {
        assertFalse(consulAccepts(variables(files)));
        String problem = problem(variables(files));
        assertTrue(problem.contains(fault), problem);
    }

    /// @param files the variables that differ from a working set, without `CONSUL_`
    private Map<String, String> variables(String files) {
        Map<String, String> variables = new HashMap<>();
        variables.put("CONSUL_HTTP_ADDR", "https://" + ADDRESS + ":8501");
        variables.put("CONSUL_TLS_SERVER_NAME", "localhost");
        for (String assignment : ("CACERT=ca CLIENT_CERT=cert CLIENT_KEY=key " + files).split(" ", -1)) {
            String[] parts = assignment.split("=", 2);
            variables.put("CONSUL_" + parts[0], parts[1].isEmpty() ? "" : home + "/" + parts[1]);
        }
        return variables;
    }

    private boolean consulAccepts(Map<String, String> variables) {
        return consul.command("members").with(variables).run().exitCode() == 0;
    }

    private static String problem(Map<String, String> variables) {
        ConsulApiSettings settings = ConsulApiSettings.from(new Environment(variables));
        try {
            var client = new ConsulClient(settings.address().orElseThrow(), settings, Eventually.PATIENCE);
            ApiAnswer<String> answer = client.leader();
            return answer instanceof ApiAnswer.Ok ? "" : answer.describe();
        } catch (TlsException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
