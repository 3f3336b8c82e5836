package consul.launcher.cli.doctor;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.cli.CommandLine;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.ServerCertificate;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What `doctor` and the log say of real agents that need a person.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class DoctorConsulIT {

    private static final String OLD_KEY = "DoctorOldKey0123DoctorOldKey0123";
    private static final String NEW_KEY = "DoctorNewKey0123DoctorNewKey0123";

    @TempDir
    private Path directory;

    private final Subnet subnet = Subnet.reserve();
    private final Map<String, String> variables = new TreeMap<>();

    @Test
    void namesAServerThatIsMissing() {
        List<String> addresses = subnet.addresses(11, 12, 13);
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, addresses)) {
            List<LocalAgent> servers =
                    addresses.stream().map(address -> start(cluster, address)).toList();
            cluster.awaitFormed();

            servers.getLast().kill();

            awaitDoctor(cluster, servers.getFirst(), "only 2 of 3 are alive");
            String missing = servers.getLast().spec().id();
            servers.getFirst().awaitStatus(missing, "failed");
            String status = cluster.ask(servers.getFirst(), "status").stdout();
            assertTrue(status.contains(missing), status);
        }
    }

    @Test
    void namesTheExpiredCertificateOfAnotherServer() throws IOException {
        List<String> addresses = subnet.addresses(21, 22);
        HeldCertificate authority =
                new HeldCertificate.Builder().certificateAuthority(0).build();
        HeldCertificate expired =
                forServers(authority).validityInterval(0, 1000).build();
        HeldCertificate renewed = forServers(authority).build();
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, addresses)) {
            startUnchecked(cluster, addresses.getFirst(), new ServerCertificate(authority, expired));
            variables.putAll(new ServerCertificate(authority, renewed).variables());
            LocalAgent deployed = start(cluster, addresses.getLast());

            String said = awaitDoctor(cluster, deployed, "the certificate of old has expired");

            assertFalse(said.contains("the tag and the security group"), said);
        }
    }

    @Test
    void leavesNoErrorInTheLogOfAServerWithTls() {
        String address = subnet.address(51);
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address))) {
            variables.putAll(ClusterSecrets.certificates(cluster));
            LocalAgent server = start(cluster, address);
            cluster.awaitFormed();

            awaitDoctor(cluster, server, "leader      ok");
            server.stop();

            assertEquals(
                    List.of(),
                    server.log()
                            .lines()
                            .filter(line -> line.matches(".*(ERROR|WARN).*server\\.rpc.*"))
                            .toList());
        }
    }

    @Test
    void namesAReachedLimitOfConnections() throws IOException {
        String address = subnet.address(61);
        variables.put("CONSUL_MAX_CONNS_PER_CLIENT", "10");
        List<Socket> held = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address))) {
            LocalAgent server = start(cluster, address);
            cluster.awaitFormed();
            // Only served connections count: those of the launcher and the test kit may close, and free a place.
            LocalCluster.until("ten connections that Consul serves", () -> {
                servedConnection(address).ifPresent(held::add);
                return held.size() == 10;
            });

            String said = cluster.ask(server, "doctor").exits(1).stdout();

            assertTrue(said.contains("as many as limits.http_max_conns_per_client allows"), said);
        } finally {
            for (Socket socket : held) {
                socket.close();
            }
        }
    }

    /// An open connection to the API; empty if Consul turns it away.
    private static Optional<Socket> servedConnection(String address) throws IOException {
        byte[] served = "HTTP/1.1 200".getBytes(US_ASCII);
        Socket socket = new Socket(address, 8500);
        try {
            socket.getOutputStream().write("GET /v1/status/leader HTTP/1.1\r\nHost: consul\r\n\r\n".getBytes(US_ASCII));
            if (Arrays.equals(served, socket.getInputStream().readNBytes(served.length))) {
                return Optional.of(socket);
            }
        } catch (SocketException e) {
            // Consul has reset the connection.
        }
        socket.close();
        return Optional.empty();
    }

    @Test
    void namesTheLauncherThatKeepsAStartWaiting() throws IOException {
        String address = subnet.address(71);
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address))) {
            LocalAgent server = start(cluster, address);
            cluster.awaitFormed();
            CommandLine line = inAnotherContainer(server);

            line.run(directory, "", "doctor");

            line.out.assertHas("is in use by another launcher (process ");
        }
    }

    @Test
    void passesInAStandbyThatWaits() throws IOException {
        String address = subnet.address(81);
        variables.put("CONSUL_LEAVE", "never");
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address))) {
            start(cluster, address);
            var spec = LocalAgent.Spec.client("i-0ac00000000000082", subnet.address(82));
            variables.put("CONSUL_HTTP_ADDR", spec.at(8500));
            LocalAgent client = cluster.start(spec, variables);
            LocalCluster.until(client::logTail, client::isReady);
            CommandLine line = inAnotherContainer(client);
            line.variables.put("CONSUL_STANDBY", "true");
            line.variables.put("CONSUL_METADATA", "none");

            assertEquals(0, line.run(directory, "", "doctor"), line.out::toString);

            line.out.assertHas("so this standby waits");
        }
    }

    /// A command line with the agent's variables, which doesn't see the agent's process.
    private CommandLine inAnotherContainer(LocalAgent agent) throws IOException {
        var line = new CommandLine();
        line.variables.putAll(agent.environment());
        Files.createDirectories(directory.resolve("proc/self"));
        Files.copy(Path.of("/proc/self/status"), directory.resolve("proc/self/status"));
        return line;
    }

    @Test
    void namesAKeyringThatHasMissedARotationAndItsRemedyWorks() throws IOException {
        List<String> addresses = subnet.addresses(31, 32);
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, addresses)) {
            variables.put("CONSUL_ENCRYPT", OLD_KEY);
            LocalAgent early = start(cluster, addresses.getLast());
            LocalCluster.until(early::logTail, early::answers);
            early.stop();
            variables.put("CONSUL_ENCRYPT", NEW_KEY);
            start(cluster, addresses.getFirst());

            LocalAgent deployed = start(cluster, addresses.getLast());

            deployed.awaitLog("it has missed a rotation");
            awaitDoctor(cluster, deployed, "delete serf/*.keyring");
            String withRunningArguments = cluster.ask(deployed, "doctor").stdout();
            assertTrue(withRunningArguments.contains("delete serf/*.keyring"), withRunningArguments);
            deployed.stop();
            Files.delete(deployed.data().resolve("serf/local.keyring"));
            Files.delete(deployed.data().resolve("serf/remote.keyring"));
            start(cluster, addresses.getLast());
            cluster.awaitFormed();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"head", "end"})
    void namesADamagedRaftStoreAndLeavesItAlone(String lostPart) throws IOException {
        String address = subnet.address(41);
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address))) {
            LocalAgent sound = start(cluster, address);
            cluster.awaitFormed();
            sound.stop();
            assertFalse(cluster.ask(sound, "doctor", "agent").stdout().contains("damaged"));
            Path store = raftStore(sound);
            byte[] bytes = Files.readAllBytes(store);
            byte[] damaged = lostPart.equals("head") ? new byte[bytes.length] : Arrays.copyOf(bytes, 10_000);
            Files.write(store, damaged);

            LocalAgent again = start(cluster, address);

            assertNotEquals(0, again.process().await().exitCode());
            again.awaitLog(store + " is damaged");
            awaitDoctor(cluster, again, "troubleshooting.md#damaged-data");
            assertArrayEquals(damaged, Files.readAllBytes(store));
        }
    }

    private static Path raftStore(LocalAgent server) {
        Path newer = server.data().resolve("raft/wal/wal-meta.db");
        return Files.exists(newer) ? newer : server.data().resolve("raft/raft.db");
    }

    private static HeldCertificate.Builder forServers(HeldCertificate authority) {
        return new HeldCertificate.Builder().signedBy(authority).addSubjectAlternativeName("server.dc1.consul");
    }

    private LocalAgent start(LocalCluster cluster, String address) {
        variables.put("CONSUL_HTTP_ADDR", address + ":8500");
        return cluster.start(spec(address), variables);
    }

    /// By the official script, since the launcher refuses a certificate that has expired.
    private void startUnchecked(LocalCluster cluster, String address, ServerCertificate certificate)
            throws IOException {
        Path authority = Files.writeString(
                directory.resolve("ca.pem"), certificate.authority().certificatePem());
        Path own = Files.writeString(
                directory.resolve("own.pem"), certificate.own().certificatePem());
        Path key = Files.writeString(
                directory.resolve("key.pem"), certificate.own().privateKeyPkcs8Pem());
        String tls = "-hcl=ca_file=\"%s\" cert_file=\"%s\" key_file=\"%s\" verify_outgoing=true"
                .formatted(authority, own, key);
        cluster.start(LocalCluster.Entrypoint.SCRIPT, spec(address), Map.of(), List.of("-server", "-node=old", tls));
    }

    private static LocalAgent.Spec spec(String address) {
        return LocalAgent.Spec.server("i-0ac000000000000" + address.substring(address.length() - 2), address);
    }

    private static String awaitDoctor(LocalCluster cluster, LocalAgent agent, String text) {
        Supplier<String> doctor = () -> cluster.ask(agent, "doctor", "agent").stdout();
        return LocalCluster.value(
                () -> "'" + text + "' in " + doctor.get(),
                () -> Optional.of(doctor.get()).filter(said -> said.contains(text)));
    }
}
