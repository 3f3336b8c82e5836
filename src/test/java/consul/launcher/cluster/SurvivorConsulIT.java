package consul.launcher.cluster;

import static consul.launcher.cluster.WithSnapshots.has;
import static consul.launcher.cluster.WithSnapshots.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the survivor of an outage does among other instances, snapshots and clusters.
@Execution(ExecutionMode.CONCURRENT)
final class SurvivorConsulIT extends WithTaggedServers {

    private static final String DIVERGED = "this server's raft log is another cluster's";
    private static final String CHECK = """
            {"Node": "other", "Address": "192.0.2.1", "Check": {"Name": "other", "Status": "critical"}}""";

    @Test
    void recoversBesideAClientWithTheTagAndNamesAnInstanceThatWouldBlock() {
        prepare(2, "");
        launch(4, "clients");
        cluster.start(LocalAgent.Spec.client(instance(4), server(4).address()), variables, "-http-port=8510");
        List<LocalAgent> servers = form(2);
        LocalAgent survivor = servers.getFirst();
        write(survivor, "old");
        LocalCluster.until(
                "the client to join",
                () -> survivor.get("/v1/agent/members").orElse("").contains(instance(4)));

        launch(5, "others");
        String warning = "runs no agent of this cluster, and would block a quorum recovery: " + instance(5);
        Running.Finished doctor = cluster.ask(survivor, "doctor");
        assertTrue(doctor.stdout().contains(warning), doctor::stdout);
        LocalCluster.until(
                "a status in time",
                () -> cluster.ask(survivor, "status").stdout().contains(warning));

        cluster.ec2().command("terminate", "id=" + instance(5));
        lose(servers.getLast(), "terminate");
        LocalCluster.until(survivor::logTail, () -> survivor.peers().size() == 1 && has(survivor, "old"));
    }

    @Tag("slow")
    @Test
    void namesASnapshotThatIsNewerThanItsLogAndLeavesTheChoiceToYou() {
        prepare(3, "");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("store"));
        List<LocalAgent> servers = form(3);
        LocalCluster.until(
                "a snapshot", () -> servers.stream().anyMatch(it -> it.log().contains("saved snapshot")));
        servers.getFirst().kill();
        LocalAgent other = servers.get(1);
        write(other, "late");
        LocalCluster.until(
                "a newer snapshot", () -> cluster.ask(other, "snapshot", "save").exitCode() == 0);
        servers.subList(1, 3).forEach(server -> lose(server, "terminate"));

        LocalAgent survivor = startServer(1);
        survivor.awaitLog("consul-launcher recovery apply ");

        assertTrue(survivor.log().contains("by itself: a snapshot is newer than the voter's log"), survivor::logTail);
        assertEquals(Optional.empty(), survivor.leader());
        cluster.ask(survivor, "recovery", "apply", "--yes", named("recovery apply", survivor))
                .exits(0);
        assertFalse(has(survivor, "late"));
        cluster.ask(survivor, "snapshot", "restore", "--yes", named("snapshot restore", survivor))
                .exits(0);
        LocalCluster.until("the late write", () -> has(survivor, "late"));
    }

    /// The argument that the log gives a command.
    private static String named(String command, LocalAgent agent) {
        return Pattern.compile("consul-launcher " + command + " (\\S+)")
                .matcher(agent.log())
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElseThrow();
    }

    /// The other cluster is bootstrapped by a server that doesn't wait, as one without a launcher.
    @Tag("slow")
    @Test
    void isNeverReadyOnceItHasFollowedTheLeaderOfAnotherCluster() {
        prepare(2, "");
        // With quick elections Consul 1.8 would depose the other leader again and again.
        LocalAgent survivor = startServer(1, "-hcl=performance { raft_multiplier = 10 }");
        LocalAgent lost = startServer(2);
        writeKeys(survivor);
        awaitCompleteLog(survivor);
        lost.kill();
        LocalCluster.until(survivor::logTail, () -> !survivor.isReady());

        variables.put("CONSUL_QUORUM_RECOVERY", "off");
        LocalAgent stranger = startServer(3, "-hcl=bootstrap=true bootstrap_expect=0");
        LocalCluster.until(survivor::logTail, () -> survivor.log().contains(DIVERGED) || survivor.isReady());
        assertFalse(survivor.isReady(), survivor::logTail);

        survivor.kill();
        stranger.kill();
        variables.put("CONSUL_QUORUM_RECOVERY", "auto");
        LocalAgent restarted = startServer(1);
        LocalCluster.until(restarted::logTail, () -> restarted.log().split("a mix of both", -1).length > 2);
        assertFalse(restarted.isReady());
    }

    @Tag("slow")
    @Test
    void staysAwayFromAnEmptyClusterAtItsAddressWhoseHttpsIsClosed() throws IOException {
        prepare(2, "");
        List<LocalAgent> servers = form(2);
        writeKeys(servers.getFirst());
        awaitCompleteLog(servers.getFirst());
        servers.forEach(LocalAgent::kill);
        Path data = servers.getFirst().data();
        Path volume = Files.move(data, data.resolveSibling("detached"));
        Unchecked.delete(servers.getLast().data());
        variables.put("CONSUL_QUORUM_RECOVERY", "off");
        List<LocalAgent> empty = List.of(startServer(1), startServer(2), startServer(3));
        empty.forEach(cluster::awaitVoter);
        empty.getFirst().kill();
        write(empty.getLast(), "empty");
        Unchecked.delete(data);
        Files.move(volume, data);
        variables.put("CONSUL_QUORUM_RECOVERY", "auto");

        LocalAgent survivor = returnLateWithHttps(servers.getFirst());

        assertFalse(survivor.process().isAlive(), survivor::logTail);
        survivor.awaitLog("a cluster that may be an empty one");

        // ECS starts the task again and again, while that cluster's log grows, or it loses its leader.
        writeKeys(empty.getLast());
        writeKeys(empty.getLast());
        assertEquals(200, empty.getLast().put("/v1/catalog/register", CHECK));
        assertFalse(returnLateWithHttps(survivor).process().isAlive(), "beside a longer log");
        empty.get(1).kill();
        LocalCluster.until("no leader", () -> empty.getLast().leader().isEmpty());
        assertFalse(returnLateWithHttps(survivor).process().isAlive(), "beside no leader");
    }

    @Tag("slow")
    @Test
    void startsBesideItsOwnLeaderWhoseHttpsIsClosed() throws IOException {
        prepare(3, "\"disable_coordinates\": true, ");
        List<LocalAgent> servers = form(3);
        awaitCompleteLog(servers.getFirst());
        servers.getFirst().kill();
        String name = servers.getFirst().spec().id();
        LocalCluster.until(
                "its failure in the catalog",
                () -> servers.getLast()
                        .get("/v1/health/state/critical")
                        .orElse("")
                        .contains(name));

        LocalAgent returned = returnLateWithHttps(servers.getFirst());

        assertTrue(returned.answers(), returned::logTail);
    }

    @Tag("slow")
    @Test
    void staysAwayFromAnEmptyClusterThatDeniesItsToken() throws IOException {
        leaveDataBesideAnEmptyCluster("-hcl=acl { enabled = true default_policy = \"deny\" }");

        LocalAgent survivor = returnAndAwaitTheCheck();

        assertFalse(survivor.process().isAlive(), survivor::logTail);
        survivor.awaitLog("a cluster that may be an empty one");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void staysAwayFromARefusedClusterWhileARequestFailsUntilItIsTerminated(boolean ec2Fails) throws IOException {
        LocalAgent stranger = leaveDataBesideAnEmptyCluster();
        returnAndAwaitTheCheck().awaitLog("leads a cluster whose log ends");

        if (ec2Fails) {
            cluster.ec2().command("fault", "api=ec2,times=-1,code=UnauthorizedOperation");
        } else {
            stranger.kill();
        }
        LocalAgent refused = returnAndAwaitTheCheck();
        assertFalse(refused.process().isAlive(), refused::logTail);

        cluster.ec2().command("clear", "");
        lose(stranger, "terminate");
        LocalAgent started = returnAndAwaitTheCheck();
        assertTrue(started.answers(), started::logTail);
    }

    /// Ends the only server, as if it had written much and had been away for long. Returns the new cluster's leader.
    private LocalAgent leaveDataBesideAnEmptyCluster(String... arguments) throws IOException {
        prepare(1, "");
        LocalAgent survivor = form(1).getFirst();
        survivor.kill();
        Files.writeString(survivor.data().resolve("launcher/caught-up"), Instant.EPOCH + " 100000\n");

        variables.put("CONSUL_QUORUM_RECOVERY", "off");
        LocalAgent stranger = startServer(2, arguments);
        LocalCluster.until(stranger::logTail, () -> stranger.leader().isPresent());
        variables.put("CONSUL_QUORUM_RECOVERY", "auto");
        return stranger;
    }

    /// Starts the first server. Returns once it runs or has ended.
    private LocalAgent returnAndAwaitTheCheck(String... arguments) {
        LocalAgent server = startServer(1, arguments);
        LocalCluster.until(
                server::logTail, () -> server.answers() || !server.process().isAlive());
        return server;
    }

    /// Starts the first server with a token and with HTTPS, which the others lack. Returns once it runs or has ended.
    private LocalAgent returnLateWithHttps(LocalAgent before) throws IOException {
        Path mark = before.data().resolve("launcher/caught-up");
        String anHourAgo = Instant.now().minusSeconds(3600).toString();
        Files.writeString(mark, Files.readString(mark).replaceFirst("\\S+", anHourAgo));
        Path tls = Files.createTempDirectory(cluster.share("tls"), "server");
        var _ = ClusterSecrets.certificates(cluster.consul(), tls, 365);
        variables.put("CONSUL_HTTP_TOKEN", "a-token");
        return returnAndAwaitTheCheck("""
                -hcl=ca_file = "DIR/consul-agent-ca.pem" cert_file = "DIR/dc1-server-consul-0.pem"
                key_file = "DIR/dc1-server-consul-0-key.pem" verify_outgoing = true ports { https = 8501 }
                """.replace("DIR", tls.toString()));
    }

    private static void writeKeys(LocalAgent agent) {
        for (int key = 0; key < 100; key++) {
            write(agent, "key" + key);
        }
    }

    private static void awaitCompleteLog(LocalAgent server) {
        Instant written = Instant.now();
        awaitFile(server, "launcher/caught-up");
        LocalCluster.until(server::logTail, () -> {
            String mark = Files.readString(server.data().resolve("launcher/caught-up"));
            return Instant.parse(mark.split(" ", -1)[0]).isAfter(written);
        });
    }
}
