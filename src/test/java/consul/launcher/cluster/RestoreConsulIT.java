package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The automatic restore of a lost cluster, among applications.
@Execution(ExecutionMode.CONCURRENT)
final class RestoreConsulIT extends WithSnapshots {

    private static final String UNSETTLED = "waiting for the decision whether a snapshot is restored";
    private static final String HELD_UP = "an instance that could hold the lost data is stopped";
    private static final String BY_HAND = "restore latest', which erases all that this cluster holds";

    @Test
    void keepsApplicationsAtASecureClientWaitingAndTheClientHealthy() {
        prepare("");
        secure(/* hasAcls= */ true, /* hasTls= */ false);
        LocalAgent client = startClient(3);
        LocalAgent lost = formWithSnapshot();
        client.awaitLog("healthy: the agent works");
        lose(lost, "stop");
        LocalCluster.until("the client to notice the loss", () -> !client.isReady());
        // The lost cluster's first start can have left the same line.
        int logged = client.log().length();

        try (Running waiting = asApplication(client, "wait", "--timeout", "10m").start()) {
            LocalAgent server = startServer(2);
            server.awaitLog(HELD_UP);
            server.awaitLog("created the token of CONSUL_ACL_DEFAULT_TOKEN");
            join(client, server);
            LocalCluster.until(
                    client::logTail,
                    () -> !waiting.isAlive() || client.log().substring(logged).contains(UNSETTLED));

            assertTrue(waiting.isAlive(), "the application was started before the restore");
            String why = asApplication(client, "ready").run().exits(1).stdout();
            assertTrue(why.contains(UNSETTLED), why);
            cluster.ask(client, "ready").exits(1);
            cluster.ask(client, "health").exits(0);
            awaitCheck(server, "critical", HELD_UP);

            lose(lost, "terminate");
            server.awaitLog("launcher: restored ");
            waiting.await().exits(0);
        }
        assertTrue(has(client, "old"));
        LocalCluster.until(client::logTail, client::isReady);
        assertFalse(client.log().contains("not healthy"), client::log);
    }

    @Test
    void savesWhatApplicationsWroteAndRestoresOverItIfToldTo() {
        prepare("");
        variables.put("CONSUL_SNAPSHOT_OVERWRITE", "true");
        LocalAgent lost = formWithSnapshot();
        lose(lost, "stop");
        LocalAgent server = startServer(2);
        write(server, "new");
        lose(lost, "terminate");

        LocalCluster.until(server::logTail, server::isReady);
        assertTrue(has(server, "old"), server::log);
        assertFalse(has(server, "new"));

        server.awaitLog("launcher: restored ");
        Path replaced = store().resolve(stored("replaced-").getFirst());
        cluster.consul()
                .run(server.spec().address(), "snapshot", "restore", replaced.toString())
                .exits(0);
        LocalCluster.until("the saved key", () -> has(server, "new"));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void givesAnApplicationItsKeyAndKeepsItsWriteByDefault(boolean hasAcls, boolean hasTls) {
        prepare("");
        secure(hasAcls, hasTls);
        lose(formWithSnapshot(), "terminate");
        LocalAgent server = startServer(2);
        LocalAgent client = startClient(3);

        asApplication(client, "wait", "--timeout", "4m")
                .run(Duration.ofMinutes(5))
                .exits(0);

        assertTrue(has(client, "old"), server::log);
        assertEquals(200, client.put("/v1/kv/new", "value"));
        server.awaitLog("launcher: restored ");
        assertTrue(has(server, "new"));
    }

    /// The store names the instance, but its server has lost the data.
    @Test
    void keepsWhatApplicationsWroteAndStaysHealthyButNotReadyUntilARestoreByHand() throws IOException {
        prepare("");
        LocalAgent lost = formWithSnapshot();
        lost.kill();
        Files.move(lost.data(), directory.resolve("lost-data"));
        List<String> snapshots = stored("");
        Path away = Files.move(store(), directory.resolve("away"));

        LocalAgent server = startServer(1);
        write(server, "new");
        Files.move(away, store());

        server.awaitLog("the new cluster has data of its own already: key new");
        awaitCheck(server, "critical", BY_HAND);
        LocalAgent client = startClient(3);
        LocalCluster.until(client::logTail, () -> client.leader().isPresent());
        for (LocalAgent agent : List.of(server, client)) {
            String why = asApplication(agent, "wait", "--timeout", "1s")
                    .run()
                    .exits(1)
                    .stderr();
            assertTrue(why.contains(BY_HAND), why);
            assertTrue(whyNotReady(agent, BY_HAND).isPresent());
            LocalCluster.until(
                    agent::logTail, () -> cluster.ask(agent, "health").exitCode() == 0);
        }
        assertTrue(has(server, "new"));
        assertEquals(snapshots, stored(""));

        cluster.ask(server, "snapshot", "restore", "--yes", "latest").exits(0);

        LocalCluster.until(client::logTail, () -> server.isReady() && client.isReady());
        awaitCheck(server, "passing", "newest snapshot");
    }

    @Test
    void completesBothHooksWhileARestoreIsBlocked() {
        prepare("");
        lose(formWithSnapshot(), "stop");
        cluster.ec2().command("group", "name=servers,launch=in,termination=out");
        variables.put("AWS_ENDPOINT_URL_AUTO_SCALING", cluster.apiEndpoint());
        variables.put("CONSUL_LAUNCH_HOOK", "in");
        variables.put("CONSUL_TERMINATION_HOOK", "out");
        LocalAgent leader = startInGroup(2);
        leader.awaitLog(HELD_UP);
        awaitHook(leader);
        // The only voter never leaves.
        variables.put("BOOTSTRAP_EXPECT", "");
        LocalAgent follower = startInGroup(3);
        LocalCluster.until(leader::logTail, () -> leader.voters().size() == 2);

        cluster.ec2().command("notice", "id=" + follower.spec().id() + ",kind=autoscaling");

        awaitHook(follower);
        assertFalse(leader.isReady());
    }

    @Test
    void namesAStoreThatDoesNotExistAtTheFirstStartAndGetsReadyOnceItDoes() throws IOException {
        prepare("");
        Files.delete(store());
        LocalAgent server = startServer(1);

        awaitCheck(server, "critical", "mount it into the container");

        assertTrue(whyNotReady(server, "mount it into the container").isPresent());
        LocalCluster.until(server::logTail, () -> cluster.ask(server, "health").exitCode() == 0);
        Files.createDirectory(store());
        LocalCluster.until(server::logTail, server::isReady);
    }

    @Test
    void withdrawsItsNoticeOfARestoreAfterAStartWithoutAStore() throws IOException {
        prepare("");
        Files.delete(store());
        LocalAgent waiting = startServer(1);
        awaitCheck(waiting, "critical", "mount it into the container");
        waiting.stop();
        variables.remove("CONSUL_SNAPSHOT_URL");

        LocalAgent server = startServer(1);

        LocalCluster.until(server::logTail, server::isReady);
        assertFalse(server.get("/v1/agent/services").orElseThrow().contains("consul-restore"));
    }

    @Test
    void keepsARunningClusterReadyWhoseNewServersGetAWrongStore() {
        prepare("");
        variables.remove("CONSUL_SNAPSHOT_URL");
        LocalAgent old = startServer(1);
        write(old, "old");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + directory.resolve("mistyped"));
        variables.put("BOOTSTRAP_EXPECT", "");

        LocalAgent next = startServer(2);

        LocalCluster.until(next::logTail, next::isReady);
        assertTrue(has(next, "consul-launcher/cluster"), "nothing tells later servers that the cluster isn't new");
    }

    @Test
    void restoresOverTheConfigEntriesThatConsulBootstraps() {
        prepare("""
                "config_entries": {"bootstrap": [{"kind": "service-defaults", "name": "web", "protocol": "http"}]},
                """);
        lose(formWithSnapshot(), "terminate");

        LocalAgent server = startServer(2);

        LocalCluster.until(server::logTail, server::isReady);
        assertTrue(has(server, "old"), server::log);
    }

    private LocalAgent startInGroup(int number) {
        String tags = ",tag:Role=consul,tag:aws:autoscaling:groupName=servers";
        cluster.ec2().command("launch", "id=" + instance(number) + ",address=" + subnet.address(number) + tags);
        return startServer(number);
    }

    private void awaitHook(LocalAgent server) {
        LocalCluster.until(
                server::logTail,
                () -> !cluster.ec2().groupWaitsFor(server.spec().id()));
    }

    private void secure(boolean hasAcls, boolean hasTls) {
        if (hasAcls) {
            variables.putAll(ClusterSecrets.tokens());
            variables.put("CONSUL_ACL_POLICY", "deny");
            cluster.useToken(variables.getOrDefault(ClusterSecrets.MANAGEMENT, ""));
        }
        if (hasTls) {
            variables.putAll(ClusterSecrets.certificates(cluster));
        }
    }

    /// Sooner than the client's launcher would.
    private static void join(LocalAgent client, LocalAgent server) {
        String path = "/v1/agent/join/" + client.spec().address();
        LocalCluster.until(server::logTail, () -> server.put(path, "") == 200);
    }

    /// In a container that has only the agent's address.
    private Command asApplication(LocalAgent agent, String... arguments) {
        return Command.launcher(List.of(arguments))
                .with("CONSUL_DATA_DIR", directory.resolve("nowhere"))
                .with("CONSUL_HTTP_ADDR", agent.spec().address() + ":8500");
    }
}
