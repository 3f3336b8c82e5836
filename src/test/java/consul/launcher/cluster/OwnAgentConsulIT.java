package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a launcher says and does to the one agent that it started, and to its data.
@Tag("slow")
final class OwnAgentConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final LocalAgent.Spec SERVER = LocalAgent.Spec.server("i-0dd00000000000061", SUBNET.address(61));

    @TempDir
    private Path directory;

    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void create() {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(SERVER.address()));
    }

    private LocalAgent form(Map<String, String> variables, String... arguments) {
        LocalAgent server = cluster.start(SERVER, variables, arguments);
        cluster.awaitFormed();
        return server;
    }

    /// The node id of a configuration file, which no file in the data directory has.
    @Test
    void tellsItsOwnAgentToLeaveThatWasGivenItsNodeId() {
        LocalAgent own = form(Map.of(
                "CONSUL_LEAVE",
                "always",
                "CONSUL_LOCAL_CONFIG",
                "{\"performance\": {\"raft_multiplier\": 1},"
                        + " \"node_id\": \"0AE5A7D1-0B1C-4F5A-9DD3-6A5C9C9D0B61\"}"));

        cluster.ec2().command("notice", "id=" + SERVER.id() + ",kind=autoscaling");

        own.awaitLog("waiting for the end of this instance");
    }

    /// A client that finds no server logs an error with each question for the leader.
    @Test
    void addsNoLineToTheLogOfAClientThatFindsNoServer() {
        LocalAgent client = cluster.start(LocalAgent.Spec.client("i-0dd00000000000063", SUBNET.address(63)));
        LocalCluster.until(
                "some lines of its own", () -> client.log().split("failed to sync remote state", -1).length > 2);

        assertFalse(client.log().contains("Request error"), client::log);
    }

    /// Nothing is missing for the start, so nothing is asked before it.
    @Test
    void foreseesTheEndOfAnInstanceWhoseNameAndAddressAreGiven() {
        Path mounted = directory.resolve("mounted");
        LocalAgent server =
                form(Map.of(), "-node=" + SERVER.id(), "-advertise=" + SERVER.address(), "-data-dir=" + mounted);
        LocalCluster.until(
                "the owner of the data, which recovery needs, where the data is",
                () -> Files.exists(mounted.resolve("launcher/owner")));
        assertFalse(Files.exists(Path.of(server.environment().get("CONSUL_DATA_DIR"), "launcher")));

        cluster.ec2().command("notice", "id=" + SERVER.id() + ",kind=spot");

        server.awaitLog("not leaving the cluster: this is the only voter");
        String log = server.log();
        assertTrue(
                log.indexOf("this is EC2 instance " + SERVER.id() + ", by metadata asked after the start")
                        > log.indexOf("launcher: starting consul agent"),
                log);
    }

    /// Data that came with the machine image which was made of a server.
    @Test
    void saysAtTheStartAndByDoctorThatAnotherInstanceWroteItsData() throws IOException {
        Path data = directory.resolve(SERVER.id()).resolve("data");
        Files.writeString(Files.createDirectories(data.resolve("launcher")).resolve("owner"), "i-0bb00000000000032\n");

        LocalAgent server = form(Map.of());

        String said = "the data in " + data + " is that of i-0bb00000000000032, and this is " + SERVER.id();
        server.awaitLog("[WARN]  launcher: " + said);
        Running.Finished doctor = cluster.ask(server, "doctor", "agent");
        assertTrue(doctor.stdout().contains(said), doctor::toString);
    }

    /// No process holds the launcher's lock where Consul has taken its place.
    @Test
    void isNotStartedTwiceInExecMode() {
        LocalAgent server = form(Map.of("CONSUL_LAUNCHER_MODE", "exec", "CONSUL_DATA_DIR_WAIT", "0"));

        Running.Finished second = cluster.ask(server, "run", "agent", "-server").exits(1);

        assertTrue(
                second.stderr()
                        .contains("the data directory "
                                + server.environment().get("CONSUL_DATA_DIR")
                                + " is in use by an agent that runs here (process "
                                + server.process().pid() + ")"),
                second::toString);
    }
}
