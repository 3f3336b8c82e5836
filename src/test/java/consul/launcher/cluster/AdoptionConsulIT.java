package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.LocalCluster.Entrypoint;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The launcher on data that the official script's Consul wrote, and with the flags of such a set-up.
@Tag("slow")
final class AdoptionConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final LocalAgent.Spec SERVER = LocalAgent.Spec.server("i-0ad00000000000011", SUBNET.address(11));
    private static final LocalAgent.Spec CLIENT = LocalAgent.Spec.client("i-0ad00000000000012", SUBNET.address(12));
    private static final String NAME = "ip-10-0-77-11.eu-central-1.compute.internal";
    private static final String BY_TAG = "-retry-join=provider=aws tag_key=Role tag_value=consul region=eu-central-1";

    @TempDir
    private Path directory;

    private LocalCluster cluster() {
        return LocalCluster.ofBuiltLauncher(directory, List.of(SERVER.address()));
    }

    private static LocalAgent startByScript(LocalCluster cluster, String name) {
        LocalAgent server = cluster.start(
                Entrypoint.SCRIPT,
                SERVER,
                Map.of(),
                List.of("-server", "-bootstrap-expect=1", "-node=" + name, "-datacenter=prod"));
        LocalCluster.until(
                name + " in the catalog",
                () -> server.get("/v1/catalog/nodes").orElse("").contains(name));
        return server;
    }

    private Path data(String name) {
        return directory.resolve(SERVER.id()).resolve("data").resolve(name);
    }

    private static void assertPlans(LocalCluster cluster, String... texts) {
        String plan = cluster.ask(cluster.agent(SERVER.id()), "plan", "agent")
                .exits(0)
                .stdout()
                .replaceAll(" +", " ");
        for (String text : texts) {
            assertTrue(plan.contains(text), plan);
        }
    }

    @Test
    void readsNameAndDatacenterFromWhicheverOfConsulsFilesHasThem() throws IOException {
        try (LocalCluster cluster = cluster()) {
            LocalAgent server = startByScript(cluster, NAME);
            assertTrue(server.get("/v1/snapshot").isPresent());
            server.stop();
            String datacenter = "is of datacenter prod, but this server starts in dc1";
            String fromRaft = "-node=" + NAME + " data in " + data("raft");

            assertPlans(cluster, "-node=" + NAME + " data in " + data("serf/local.snapshot"), datacenter);

            // The volume has moved to an address that another member had.
            Files.writeString(
                    data("serf/local.snapshot"),
                    "alive: " + NAME + " 10.0.0.1:8301\nalive: other " + SUBNET.address(11) + ":8301\n");
            assertPlans(cluster, fromRaft);

            // Only the raft log is left.
            Files.move(data("serf"), directory.resolve("serf"));
            Files.move(data("raft/snapshots"), directory.resolve("snapshots"));
            assertPlans(cluster, fromRaft, datacenter);

            // Only a raft snapshot is left.
            Files.move(data("raft"), directory.resolve("raft"));
            Files.move(
                    directory.resolve("snapshots"),
                    Files.createDirectory(data("raft")).resolve("snapshots"));
            assertPlans(cluster, fromRaft);
        }
    }

    @Test
    void startsAServerThatWasRenamedUnderItsLastName() {
        try (LocalCluster cluster = cluster()) {
            startByScript(cluster, "first").stop();
            startByScript(cluster, "second").stop();

            LocalAgent moved = cluster.start(SERVER, Map.of(), "-datacenter=prod");

            LocalCluster.until("the server to be ready", moved::isReady);
            assertEquals(Set.of("second"), moved.living());
        }
    }

    @Test
    void joinsAServerThatStartsLaterByTheTagInTheArguments() {
        try (LocalCluster cluster = cluster()) {
            cluster.ec2().denySearchOfConsul();
            cluster.ec2().command("launch", "id=" + SERVER.id() + ",address=" + SERVER.address() + ",tag:Role=consul");
            LocalAgent client = cluster.start(CLIENT, ec2Api(cluster), BY_TAG);
            client.awaitLog("waiting for servers: found by tag, but can't join");

            cluster.start(SERVER);

            client.awaitLog("waiting for servers: joined " + SERVER.id());
            client.awaitStatus(SERVER.id(), "alive");
        }
    }

    @Test
    void findsTheServersBeforeItBecomesAConsulThatCannot() throws IOException {
        Path wrapper = Files.createDirectory(directory.resolve("bin")).resolve("consul");
        Files.writeString(wrapper, """
                #!/bin/sh
                [ "$1" != version ] || exec echo Consul v1.22.0
                exec %s "$@"
                """.formatted(RealConsul.find().binary()));
        Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (LocalCluster cluster = cluster()) {
            cluster.ec2().denySearchOfConsul();
            LocalAgent server = cluster.start(SERVER);
            LocalCluster.until("the server to be ready", server::isReady);
            Map<String, String> variables = ec2Api(cluster);
            variables.put("CONSUL_LAUNCHER_MODE", "exec");
            variables.put("PATH", wrapper.getParent() + ":" + System.getenv("PATH"));

            LocalAgent client = cluster.start(CLIENT, variables, BY_TAG);

            String doctor = cluster.ask(client, "doctor", "agent", BY_TAG).stdout();
            assertTrue(doctor.contains("can't search by tag while AWS_ENDPOINT_URL_EC2 is set"), doctor);
            client.awaitStatus(SERVER.id(), "alive");
        }
    }

    /// The variables that lead to the mock's EC2 API, without a tag or anything to join.
    private static Map<String, String> ec2Api(LocalCluster cluster) {
        Map<String, String> variables = cluster.variables("", List.of());
        variables.putAll(Map.of("TAG_KEY", "", "TAG_VALUE", "", "CONSUL_LOCAL_CONFIG", ""));
        return variables;
    }
}
