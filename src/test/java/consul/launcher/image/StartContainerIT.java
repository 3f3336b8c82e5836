package consul.launcher.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import consul.launcher.testkit.Eventually;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.images.builder.ImageFromDockerfile;

/// Starts that work as with the official image, also under the restrictions that operators put on containers.
@NeedsImage
final class StartContainerIT {

    private static final String AGENT = "consul consul agent -data-dir=/consul/data -config-dir=/consul/config";

    /// An agent that needs its data directory, and no other agent, and is quick to be its own leader.
    private static final String[] ALONE = {
        "agent",
        "-server",
        "-bootstrap-expect=1",
        "-node=alone",
        "-advertise=127.0.0.1",
        "-bind=127.0.0.1",
        "-hcl=performance { raft_multiplier = 1 }"
    };

    /// The container stands for a sidecar that shares the agent's volume.
    @ParameterizedTest
    @CsvSource({"16, 0", "128, 1"})
    void readyTrustsItsFileOnlyIfNoJvmHasRoomToCheckTheLock(long mebibytes, int exitCode) {
        var limit = Launched.host(host -> host.withMemory(mebibytes << 20).withMemorySwap(mebibytes << 20));
        var shell = limit.andThen(command -> command.withEntrypoint("sh", "-c"));

        String ready = "echo >/consul/data/.launcher-ready && consul-launcher ready";

        assertEquals(exitCode, Launched.run(Images.LAUNCHER, shell, ready, "sh").exitCode());
    }

    @Test
    void startsADevelopmentServerByDefaultAsTheOfficialImageDoes() {
        try (Launched ours = Launched.start(Images.LAUNCHER, _ -> {});
                Launched official = Launched.start(Images.baseOf(Images.LAUNCHER), _ -> {})) {
            ours.awaitLeader();
            official.awaitLeader();

            assertEquals(List.of(AGENT + " -dev -client 0.0.0.0"), ours.consuls());
            assertEquals(official.consuls(), ours.consuls());
            String log = ours.log(OutputFrame.OutputType.STDERR);
            assertTrue(log.contains("launcher: starting consul agent as 100:1000 by su-exec, supervised"), log);
        }
    }

    static List<String> withAndWithoutAotCache() {
        return List.of(Images.LAUNCHER, Images.UNTRAINED);
    }

    @ParameterizedTest
    @MethodSource("withAndWithoutAotCache")
    void passesHupOnWithoutAWarningOfTheJvm(String image) {
        try (Launched launched = Launched.start(image, _ -> {}, "agent", "-dev").awaitLeader()) {
            launched.tell("kill", "-HUP", "1");

            Eventually.until(
                    "the reload",
                    () -> launched.log(OutputFrame.OutputType.STDOUT).contains("signal=hangup"));
            String log = launched.stop().stderr();
            assertFalse(log.contains("WARNING"), log);
        }
    }

    @Test
    void worksBehindDockersOwnInit() {
        try (Launched launched = Launched.start(
                        Images.LAUNCHER, Launched.host(host -> host.withInit(true)), "agent", "-dev")
                .awaitLeader()) {
            assertTrue(launched.processes().getFirst().contains("docker-init"), launched.processes()::toString);

            assertEquals(1, launched.stop().exitCode());
        }
    }

    /// Docker makes every port unprivileged, other runtimes don't.
    @Test
    void servesDnsOnItsOwnPortAsAnUnprivilegedUser() {
        Consumer<CreateContainerCmd> privileged =
                Launched.host(host -> host.withSysctls(Map.of("net.ipv4.ip_unprivileged_port_start", "1024")));
        Launched.Ended refused = Launched.run(Images.LAUNCHER, privileged, "agent", "-dev", "-dns-port=53");
        assertTrue((refused.stdout() + refused.stderr()).contains("permission denied"), refused::toString);

        try (Launched launched = Launched.start(
                        Images.LAUNCHER,
                        privileged.andThen(Launched.variables("CONSUL_ALLOW_PRIVILEGED_PORTS=")),
                        "agent",
                        "-dev",
                        "-dns-port=53")
                .awaitLeader()) {
            String hosts = launched.tell("nslookup", "consul.service.consul", "127.0.0.1");

            assertTrue(hosts.contains("127.0.0.1"), hosts);
            assertTrue(launched.consuls().getFirst().startsWith("consul "), launched.processes()::toString);
        }
    }

    /// @param user that Consul runs as
    record Restriction(String name, String user, Consumer<CreateContainerCmd> settings) {

        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Restriction> restrictions() {
        Consumer<CreateContainerCmd> consul = command -> command.withUser("consul");
        Consumer<CreateContainerCmd> powerless = Launched.host(host -> host.withCapDrop(Capability.ALL));
        return Stream.of(
                new Restriction(
                        "a read-only root file system",
                        "consul",
                        Launched.host(host ->
                                host.withReadonlyRootfs(true).withTmpFs(Map.of("/consul/data", "", "/tmp", "")))),
                new Restriction("the Consul user without any capability", "consul", consul.andThen(powerless)),
                new Restriction(
                        "a root without capabilities",
                        "root",
                        // The directory is Consul's, and a root without capabilities may not write everywhere.
                        powerless
                                .andThen(Launched.host(host -> host.withTmpFs(Map.of("/consul/data", "mode=755"))))
                                .andThen(Launched.variables("CONSUL_DISABLE_PERM_MGMT="))),
                new Restriction(
                        "exactly the capabilities that a change of user needs",
                        "consul",
                        powerless.andThen(
                                Launched.host(host -> host.withCapAdd(Capability.SETUID, Capability.SETGID)))));
    }

    @ParameterizedTest
    @MethodSource("restrictions")
    void runsUnder(Restriction restriction) {
        runsAs(restriction.user(), Images.LAUNCHER, restriction.settings());
    }

    private static void runsAs(String user, String image, Consumer<CreateContainerCmd> settings) {
        try (Launched launched = Launched.start(image, settings, ALONE).awaitLeader()) {
            assertEquals(1, launched.consuls().size(), launched.processes()::toString);
            assertTrue(launched.consuls().getFirst().startsWith(user + " "), launched.processes()::toString);
        }
    }

    /// A named volume keeps its owner when it is mounted, as a directory of the host does.
    @ParameterizedTest
    @ValueSource(strings = {"0:0", "5000:5000"})
    void takesOverAMountedDataDirectoryOfAnotherOwner(String owner) {
        String volume = "consul-launcher-test-" + UUID.randomUUID();
        Consumer<CreateContainerCmd> mounted =
                Launched.host(host -> host.withBinds(Bind.parse(volume + ":/consul/data:nocopy")));
        try {
            Launched.run(Images.LAUNCHER, mounted.andThen(it -> it.withEntrypoint("chown")), owner, "/consul/data");
            try (Launched launched =
                    Launched.start(Images.LAUNCHER, mounted, ALONE).awaitLeader()) {
                assertEquals(
                        "100:1000\n100:1000\n",
                        launched.tell("stat", "-c", "%u:%g", "/consul/data", "/consul/data/raft"));
            }
        } finally {
            DockerClientFactory.lazyClient().removeVolumeCmd(volume).exec();
        }
    }

    /// The UBI variant of the official image (rule 27), by a stand-in: user 100 with group 0, directories of that
    /// group, and no program that changes the user or shows addresses. Its data directory has another name, since
    /// no build changes the owner of a volume.
    @Test
    void runsInTheUbiImageAsItsOwnUserAnyUserAndRoot() {
        String image = build("ubi", """
                RUN for program in su-exec gosu setpriv setcap ip; do rm -f "$(command -v "$program")"; done; \\
                    mkdir /consul/ubi && chown 100:0 /consul/config /consul/ubi && chmod 775 /consul/config /consul/ubi
                ENV CONSUL_DATA_DIR=/consul/ubi CONSUL_BIND_INTERFACE=lo
                USER 100:0
                """);

        runsAs("consul", image, _ -> {});
        runsAs("1234", image, command -> command.withUser("1234:0"));
        runsAs(
                "root",
                image,
                Launched.variables("CONSUL_ALLOW_PRIVILEGED_PORTS=").andThen(command -> command.withUser("0:0")));
    }

    /// As people make them from the official one: with a configuration file and a script around the entrypoint.
    @Test
    void worksInAnImageMadeFromIt() {
        String image = build("own", """
                RUN echo '{"log_level": "warn"}' >/consul/config/own.json && \\
                    printf '#!/bin/sh\\nexport CONSUL_LOCAL_CONFIG="{\\\\"datacenter\\\\": \\\\"own\\\\"}"\\n' >/own && \\
                    echo 'exec docker-entrypoint.sh agent -dev "$@"' >>/own && chmod 755 /own
                ENTRYPOINT ["/own"]
                """);

        try (Launched launched = Launched.start(image, _ -> {}, "-node=named").awaitLeader()) {
            assertTrue(launched.tell("consul", "members").matches("(?s).*named .* own .*"));
            assertEquals("640 100:1000\n", launched.tell("stat", "-c", "%a %u:%g", "/consul/config/local.json"));
            assertEquals(1, launched.stop().exitCode());
        }
    }

    private static String build(String name, String instructions) {
        return new ImageFromDockerfile(Images.LAUNCHER + "-" + name, false)
                .withFileFromString("Dockerfile", "FROM " + Images.LAUNCHER + "\nUSER root\n" + instructions)
                .withBuildImageCmdModifier(command -> command.withNetworkMode(Launched.NO_NETWORK))
                .get();
    }
}
