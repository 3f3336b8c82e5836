package consul.launcher.image;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.ChangeLog;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.testcontainers.DockerClientFactory;

/// Who can read a server's management token and TLS key, if other containers share its `/dev/shm`.
@NeedsImage
@Tag("slow")
final class SecretsContainerIT {

    private static final String RUN = "/opt/consul-launcher/run";

    private final String token = UUID.randomUUID().toString();
    private final DockerClient docker = DockerClientFactory.lazyClient();

    /// Is mounted at `/secrets`.
    @TempDir
    private Path secrets;

    @TempDir
    private Path scratch;

    @BeforeEach
    void makeSecrets() throws IOException {
        Files.setPosixFilePermissions(secrets, PosixFilePermissions.fromString("rwxr-xr-x"));
        replaceCertificates();
    }

    /// @param memory a further directory that gets a tmpfs
    @ParameterizedTest
    @CsvSource({
        "0,         supervise, false, /tmp",
        "0,         exec,      true,  /tmp",
        "0,         supervise, true,  /tmp",
        "1234:1234, supervise, false, /tmp",
        "1234:1234, exec,      false, /tmp",
        "1234:1234, supervise, true,  /tmp",
        "1234:1234, supervise, true,  " + RUN
    })
    void keepsThemFromRootInAnotherContainerAlsoAfterAReload(
            String user, String mode, boolean isReadOnly, String memory) throws IOException {
        var root = Launched.host(host -> host.withReadonlyRootfs(isReadOnly));
        try (Launched server = start(user, mode, memory, root)) {
            if (mode.equals("supervise")) {
                replaceCertificates();
                kill(server, "HUP");
                awaitCertificate(server);
            }

            assertEquals("", sharedMemoryOf(server));
        }
    }

    /// `docker commit` and `docker export` copy that layer.
    @ParameterizedTest
    @CsvSource({"0, KILL", "1234, TERM"})
    void leavesNoneInTheLayerOfAContainerThatHasEnded(String user, String signal) {
        try (Launched server = start(user, "supervise", "/tmp", _ -> {})) {
            kill(server, signal);
            server.await(Launched.PATIENCE);

            assertEquals(List.of(), secretsInLayerOf(server));
        }
    }

    @Test
    void keepsOneCopyWhenAKilledContainerIsStartedAgain() {
        try (Launched server = start("1234", "supervise", "/tmp", _ -> {})) {
            kill(server, "KILL");
            server.await(Launched.PATIENCE);
            // It takes the number of the mount namespace that has just ended.
            try (var _ = Launched.start(Images.LAUNCHER, it -> it.withEntrypoint("sleep"), "600")) {
                docker.startContainerCmd(server.container().getContainerId()).exec();
                awaitCertificate(server);
            }

            assertEquals(1, secretsInLayerOf(server).size());
        }
    }

    private Launched start(String user, String mode, String memory, Consumer<CreateContainerCmd> more) {
        var variables = Launched.variables(
                "CONSUL_LAUNCHER_MODE=" + mode,
                "CONSUL_METADATA=none",
                ClusterSecrets.MANAGEMENT + "=" + token,
                "CONSUL_ACL_AGENT_TOKEN=" + UUID.randomUUID(),
                "CONSUL_TLS_CA_FILE=/secrets/CONSUL_TLS_CA",
                "CONSUL_TLS_CERT_FILE=/secrets/CONSUL_TLS_CERT",
                "CONSUL_TLS_KEY_FILE=/secrets/CONSUL_TLS_KEY");
        var mounts = Launched.host(host -> host.withIpcMode("shareable")
                .withBinds(Bind.parse(secrets + ":/secrets:ro"))
                .withTmpFs(Map.of("/consul/data", "uid=" + user.split(":", 2)[0], memory, "")));
        Launched server = Launched.start(
                Images.LAUNCHER,
                variables.andThen(mounts).andThen(more).andThen(it -> it.withUser(user)),
                "agent",
                "-server",
                "-bootstrap-expect=1",
                "-bind=127.0.0.1",
                "-hcl=performance { raft_multiplier = 1 }");
        try {
            awaitCertificate(server);
            return server;
        } catch (AssertionError e) {
            server.close();
            throw e;
        }
    }

    private void replaceCertificates() throws IOException {
        Path directory = Files.createTempDirectory(scratch, "tls");
        for (var file :
                ClusterSecrets.certificates(RealConsul.find(), directory, 365).entrySet()) {
            Files.writeString(secrets.resolve(file.getKey()), file.getValue());
        }
    }

    /// Waits until the server shows a certificate of the latest authority, and accepts the management token.
    private void awaitCertificate(Launched server) {
        Eventually.value(
                () -> "an answer by HTTPS\n" + server.container().getLogs(),
                Launched.PATIENCE,
                () -> Optional.of(server.tell(
                        "consul",
                        "acl",
                        "policy",
                        "list",
                        "-http-addr=https://127.0.0.1:8501",
                        "-ca-file=/secrets/CONSUL_TLS_CA",
                        "-token=" + token)));
    }

    private void kill(Launched server, String signal) {
        docker.killContainerCmd(server.container().getContainerId())
                .withSignal(signal)
                .exec();
    }

    /// The files that root in another container finds in the shared `/dev/shm`.
    private static String sharedMemoryOf(Launched server) {
        var beside = Launched.host(
                host -> host.withIpcMode("container:" + server.container().getContainerId()));
        Launched.Ended listing =
                Launched.run(Images.LAUNCHER, beside.andThen(it -> it.withEntrypoint("ls")), "-RA", "/dev/shm");
        assertEquals(0, listing.exitCode(), listing::toString);
        return listing.stdout().replace("/dev/shm:", "").strip();
    }

    private List<String> secretsInLayerOf(Launched server) {
        return docker.containerDiffCmd(server.container().getContainerId()).exec().stream()
                .map(ChangeLog::getPath)
                .filter(path -> path.endsWith("/secrets.json"))
                .toList();
    }
}
