package consul.launcher.cluster;

import static consul.launcher.cluster.WithSnapshots.has;
import static consul.launcher.cluster.WithSnapshots.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A cluster is bootstrapped only if no earlier one can exist, and every set-up still gets its first leader.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class BootstrapConsulIT extends WithTaggedServers {

    private static final String DENY = "\"acl\": {\"enabled\": true, \"default_policy\": \"deny\"}, ";
    private static final String BLOCKED = "bootstrap blocked: " + instance(1) + " may hold the data";
    private static final String SURVIVOR = "bootstrap blocked: " + instance(1) + " may be a survivor";

    /// `-hcl` is the strongest way to set the number.
    @Test
    void waitsForAStoppedServerAlsoAfterARestartAndThenGetsItsData() {
        prepare(1, "");
        LocalAgent old = form(1).getFirst();
        write(old, "old");
        lose(old, "stop");

        LocalAgent replacement = startServer(2, "-hcl=bootstrap_expect=1");
        awaitWaiting(replacement, BLOCKED, 1);
        replacement.kill();
        LocalAgent restarted = startServer(2, "-hcl=bootstrap_expect=1");
        awaitWaiting(restarted, BLOCKED, 2);

        cluster.ec2().command("start", "id=" + instance(1));
        startServer(1);
        awaitReady(restarted);
        assertTrue(has(restarted, "old"));
        LocalCluster.until(
                "the mark's end", () -> Files.notExists(restarted.data().resolve("launcher/founder")));
    }

    /// No variable says that the group holds only servers, and EC2 lists no terminated instance with the tag.
    @Test
    void waitsForASilentSurvivorThatDoctorNamesAndThenGetsItsData() {
        prepare(3, "");
        for (int number = 1; number <= 3; number++) {
            cluster.ec2().command("launch", server(number).instance() + tagsOf("servers") + ",age=86400");
        }
        List<LocalAgent> old = form(3);
        write(old.getFirst(), "old");
        LocalCluster.until(
                "its own copy", () -> old.getFirst().get("/v1/kv/old?stale").isPresent());
        old.forEach(LocalAgent::kill);
        old.subList(1, 3).forEach(this::terminateAndUntag);

        LocalAgent first = startServer(4);
        List<LocalAgent> others = List.of(startServer(5), startServer(6));
        awaitWaiting(first, SURVIVOR, 1);
        first.stop();
        LocalAgent nextTask = startServer(4);
        awaitWaiting(nextTask, SURVIVOR, 2);

        String diagnosis = cluster.ask(nextTask, "doctor").exits(1).stdout();
        List<String> problems =
                diagnosis.lines().filter(row -> row.matches(".{12}problem .*")).toList();
        assertEquals(1, problems.size(), diagnosis);
        assertTrue(problems.getFirst().matches("leader .*" + SURVIVOR + ".*take the tag off it.*"), diagnosis);

        startServer(1);
        others.forEach(WithTaggedServers::awaitReady);
        assertTrue(has(others.getFirst(), "old"));
    }

    private void terminateAndUntag(LocalAgent server) {
        cluster.ec2().command("launch", server.spec().instance());
        lose(server, "terminate");
    }

    /// @param starts how many the server has had
    private static void awaitWaiting(LocalAgent server, String line, int starts) {
        LocalCluster.until(
                server::logTail, () -> !server.peers().isEmpty() || server.log().split(line, -1).length > starts);
        assertEquals(List.of(), server.peers(), server::logTail);
    }

    @Test
    void treatsACommandThatBeginsWithConsulAlikeAndRestoresIt() throws IOException {
        prepare(1, "");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("store"));
        variables.put("CONSUL_SNAPSHOT_RESTORE", "auto");
        LocalAgent old = form(1).getFirst();
        old.awaitLog("saved snapshot");
        write(old, "old");
        cluster.ask(old, "snapshot", "save").exits(0);
        lose(old, "stop");

        LocalAgent replacement = startByConsulAgent(2);
        awaitWaiting(replacement, BLOCKED, 1);
        lose(old, "terminate");

        awaitReady(replacement);
        assertTrue(has(replacement, "old"), replacement::log);
        assertFalse(replacement.log().contains("asked after the start"), replacement::log);
    }

    private LocalAgent startByConsulAgent(int number) throws IOException {
        Path script = Files.writeString(
                directory.resolve("consul-launcher"),
                "#!/bin/sh\nshift\nexec '" + cluster.launcher() + "' run consul \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        cluster.useLauncher(server(number), script);
        Path home = directory.resolve(instance(number));
        return startServer(
                number,
                "-server",
                "-bootstrap-expect=1",
                "-node=own-name",
                "-bind=" + server(number).address(),
                "-client=" + server(number).address(),
                "-data-dir=" + home.resolve("data"),
                "-config-dir=" + home.resolve("config"));
    }

    /// Each has another HTTP port, so no launcher reaches the other's API. Its token is of no use either.
    @Test
    void bootstrapsServersThatCanAskEachOtherOnlyByRpc() {
        prepare(2, DENY);

        LocalAgent first = startServer(1);
        startServer(2, "-http-port=8510");

        first.awaitPeers(2);
        awaitReady(first);
    }

    /// As before `consul acl bootstrap`. Without a token, the launcher can't read the members.
    @Test
    void bootstrapsWithoutATokenBesideAClientOfTheServersGroup() {
        prepare(1, DENY);
        launch(2, "servers");
        cluster.start(LocalAgent.Spec.client(instance(2), server(2).address()), variables, "-http-port=8510");

        startServer(1).awaitPeers(1);
    }

    @Test
    void bootstrapsWhereEc2IsDenied() {
        prepare(1, "");
        cluster.ec2().command("fault", "api=ec2,code=UnauthorizedOperation,times=-1");

        LocalAgent server = startServer(1);

        awaitReady(server);
        assertTrue(server.log().contains("can't be ruled out: no answer from EC2"), server::log);
    }

    @Test
    void bootstrapsWhereTheLauncherCannotAskItsOwnAgent() {
        prepare(1, "");
        variables.put("CONSUL_HTTP_ADDR", subnet.address(1) + ":1");

        LocalAgent server = startServer(1);

        server.awaitPeers(1);
        assertTrue(server.log().contains("the launcher can't ask the local agent"), server::log);
    }
}
