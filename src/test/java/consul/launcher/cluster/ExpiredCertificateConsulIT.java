package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import consul.launcher.watch.health.HealthCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A real client with TLS files of its own, which its launcher asks by HTTPS, while a certificate expires.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class ExpiredCertificateConsulIT {

    /// Enough for the start on a busy machine.
    private static final Duration VALIDITY = Duration.ofSeconds(75);

    @TempDir
    private Path directory;

    private final Subnet subnet = Subnet.reserve();
    private final Instant end = Instant.now().plus(VALIDITY).truncatedTo(ChronoUnit.SECONDS);

    @ParameterizedTest
    @CsvSource({"supervise, client", "exec, client", "supervise, ca"})
    void isAnnouncedAndNamedAndRestartsNoClientThatWorks(String mode, String expiring) throws IOException {
        HeldCertificate authority = write("ca", expiring, new HeldCertificate.Builder().certificateAuthority(0));
        for (String role : List.of("server", "client")) {
            var builder = new HeldCertificate.Builder().addSubjectAlternativeName(role + ".dc1.consul");
            write(role, expiring, builder.signedBy(authority));
        }
        try (var cluster = LocalCluster.ofBuiltLauncher(directory, List.of(subnet.address(1)))) {
            cluster.start(LocalAgent.Spec.server("i-0d100000000000001", subnet.address(1)), tls("server"));
            LocalAgent client = startClient(cluster, mode);
            LocalCluster.until(
                    client::logTail, () -> cluster.ask(client, "health").exitCode() == 0);
            assertAllSay(cluster, client, file(expiring) + " expires at " + end);

            Instant confirmed = end.plus(HealthCheck.CONFIRMATION.multipliedBy(2));
            LocalCluster.until(client::logTail, () -> {
                cluster.ask(client, "health").exits(0);
                return Instant.now().isAfter(confirmed);
            });

            assertEquals(200, client.put("/v1/kv/written", "after the expiry"));
            String expiry = file(expiring) + " expired at " + end;
            assertSays(cluster, client, expiry);
            assertFalse(cluster.ask(client, "doctor").stdout().contains("start it if"));
            assertEquals(mode.equals("supervise"), client.log().contains(expiry), client::logTail);
        }
    }

    private LocalAgent startClient(LocalCluster cluster, String mode) {
        Map<String, String> variables = tls("client");
        variables.put("CONSUL_LAUNCHER_MODE", mode);
        variables.put("CONSUL_HTTP_ADDR", "https://" + subnet.address(2) + ":8501");
        variables.put("CONSUL_TLS_SERVER_NAME", "client.dc1.consul");
        variables.put("CONSUL_CACERT", file("ca"));
        variables.put("CONSUL_CLIENT_CERT", file("client"));
        variables.put("CONSUL_CLIENT_KEY", file("client-key"));
        return cluster.start(LocalAgent.Spec.client("i-0d100000000000002", subnet.address(2)), variables);
    }

    private static void assertAllSay(LocalCluster cluster, LocalAgent client, String text) {
        assertTrue(client.log().contains(text), client::log);
        assertSays(cluster, client, text);
    }

    private static void assertSays(LocalCluster cluster, LocalAgent client, String text) {
        for (String command : List.of("status", "doctor")) {
            String said = cluster.ask(client, command).stdout();
            assertTrue(said.contains(text), said);
        }
    }

    /// With the keys that every version of Consul reads.
    private Map<String, String> tls(String role) {
        return new TreeMap<>(Map.of("CONSUL_LOCAL_CONFIG", """
                {"ca_file": "%s", "cert_file": "%s", "key_file": "%s", "ports": {"https": 8501},
                 "verify_incoming": true, "verify_outgoing": true, "verify_server_hostname": true,
                 "retry_interval": "1s", "performance": {"raft_multiplier": 1}}
                """.formatted(file("ca"), file(role), file(role + "-key"))));
    }

    private HeldCertificate write(String name, String expiring, HeldCertificate.Builder builder) throws IOException {
        Instant last = name.equals(expiring) ? end : end.plus(Duration.ofDays(365));
        HeldCertificate made = builder.validityInterval(0, last.toEpochMilli()).build();
        Files.writeString(Path.of(file(name)), made.certificatePem());
        Files.writeString(Path.of(file(name + "-key")), made.privateKeyPkcs8Pem());
        return made;
    }

    private String file(String name) {
        return directory.resolve(name + ".pem").toString();
    }
}
