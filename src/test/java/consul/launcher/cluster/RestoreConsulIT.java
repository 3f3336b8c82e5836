package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.SnapshotFile;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The automatic restore of a lost cluster, before its first election.
@Execution(ExecutionMode.CONCURRENT)
final class RestoreConsulIT extends WithSnapshots {

    private static final String OWN_ACLS =
            "\"primary_datacenter\": \"dc1\", \"acl\": {\"enabled\": true, \"default_policy\": \"deny\"%s}, ";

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

    @Test
    void givesTheFirstLeaderOfThreeServersTheDataAndLeavesNoNoteInTheStore() {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        expectServers(2, 3, 4);

        List<LocalAgent> servers = List.of(startServer(2), startServer(3), startServer(4));

        for (LocalAgent server : servers) {
            LocalCluster.until(server::logTail, () -> server.leader().isPresent());
            assertEquals(Optional.empty(), server.get("/v1/kv/old?stale", 404), server::log);
        }
        servers.forEach(server -> server.awaitLog("launcher: restored "));
        for (LocalAgent server : servers) {
            LocalCluster.until(
                    server::logTail, () -> server.get("/v1/kv/old?stale").isPresent());
            LocalCluster.until(server::logTail, server::isInOwnRaftConfiguration);
        }
        assertEquals(3, servers.getFirst().voters().size());
        LocalCluster.until(() -> notes().toString(), () -> notes().isEmpty());
    }

    /// Without a leader Consul knows no token but its agent's recovery token, which these servers don't have.
    @Test
    @Tag("slow")
    void restoresWithoutAnyTokenThatWorksBeforeTheElection() {
        prepareWithOwnAcls();
        lose(formWithSnapshot(), "terminate");
        variables.putAll(cluster.variables(OWN_ACLS.formatted("") + QUICK_ELECTION, subnet.addresses(2, 3)));
        variables.put("BOOTSTRAP_EXPECT", "2");
        cluster.launchInstance(LocalAgent.Spec.server(instance(3), subnet.address(3)));

        List<LocalAgent> servers = List.of(startServer(2), startServer(3));

        servers.forEach(server -> server.awaitLog("launcher: restored "));
        LocalCluster.until(servers.getFirst()::logTail, () -> has(servers.getFirst(), "old"));
    }

    @Test
    @Tag("slow")
    void restoresAServerInBootstrapMode() {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        variables.put("BOOTSTRAP_EXPECT", "");

        LocalAgent server =
                cluster.start(LocalAgent.Spec.server(instance(2), subnet.address(2)), variables, "-bootstrap");

        LocalCluster.until(server::logTail, server::isReady);
        assertTrue(has(server, "old"), server::log);
    }

    @Test
    @Tag("slow")
    void restoresOnTheSameInstanceOnceTheStoreIsBack() throws IOException {
        prepare("");
        LocalAgent lost = formWithSnapshot();
        lost.kill();
        Files.move(lost.data(), directory.resolve("lost-data"));
        Path away = Files.move(store(), directory.resolve("away"));

        LocalAgent server = startServer(1);

        assertWaitsWithoutLeader(server, "mount it into the container");
        Files.move(away, store());
        LocalCluster.until(server::logTail, server::isReady);
        assertTrue(has(server, "old"), server::log);
    }

    @Test
    @Tag("slow")
    void namesAStoreThatDoesNotExistAtTheFirstStartAndGetsReadyOnceItDoes() throws IOException {
        prepare("");
        Files.delete(store());

        LocalAgent server = startServer(1);

        assertWaitsWithoutLeader(server, "mount it into the container");
        LocalCluster.until(server::logTail, () -> cluster.ask(server, "health").exitCode() == 0);
        Files.createDirectory(store());
        LocalCluster.until(server::logTail, server::isReady);
    }

    @Test
    void waitsForAPersonWithAdviseAndCompletesTheLaunchHookMeanwhile() {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        variables.put("CONSUL_SNAPSHOT_RESTORE", "advise");
        launchInGroupWithHook(2);

        LocalAgent server = startServer(2);

        assertWaitsWithoutLeader(server, "run 'consul-launcher snapshot restore ");
        LocalCluster.until(server::logTail, () -> !cluster.ec2().groupWaitsFor(instance(2)));
        String said =
                cluster.ask(server, "snapshot", "restore", "--yes").exits(0).stdout();
        assertTrue(said.contains("restored " + newest()), said);
        LocalCluster.until(server::logTail, () -> has(server, "old"));
    }

    @Test
    @Tag("slow")
    void startsAnEmptyClusterWhenAWaitingServerIsToldNotToRestore() {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        variables.put("CONSUL_SNAPSHOT_RESTORE", "advise");
        LocalAgent waiting = startServer(2);
        waiting.awaitLog("restore blocked");
        waiting.stop();
        variables.put("CONSUL_SNAPSHOT_RESTORE", "off");

        LocalAgent server = startServer(2);

        LocalCluster.until(server::logTail, server::isReady);
        assertFalse(has(server, "old"));
    }

    @Test
    void restoresNoSnapshotOfANewerConsulAndNamesOneThatFits() throws IOException {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        SnapshotName fitting = newest();
        var newer = new SnapshotName(
                fitting.time().plusSeconds(1), fitting.datacenter(), fitting.index(), "9.0.0", fitting.digest());
        Files.copy(store().resolve(fitting.toString()), store().resolve(newer.toString()));

        LocalAgent server = startServer(2);

        assertWaitsWithoutLeader(server, "snapshot restore " + fitting);
    }

    @Test
    @Tag("slow")
    void bringsNoManagementTokenBackThatTheVariableNoLongerHolds() {
        prepare("");
        secure(/* hasAcls= */ true, /* hasTls= */ false);
        lose(formWithSnapshot(), "terminate");
        variables.put(ClusterSecrets.MANAGEMENT, "0d9e6c1a-5b7f-4e28-a3c4-6f1b2d8e7a90");

        LocalAgent server = startServer(2);

        assertWaitsWithoutLeader(server, "other secrets than " + ClusterSecrets.MANAGEMENT);
    }

    @Test
    @Tag("slow")
    void takesOutASnapshotThatConsulDiesOfAndRestoresAnOlderOneByHand() throws IOException {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        SnapshotName good = newest();
        SnapshotName fatal = storeUnloadableSnapshot(good);

        LocalAgent server = startServer(2);

        assertWaitsWithoutLeader(server, "couldn't load the snapshot " + fatal);
        cluster.ask(server, "snapshot", "restore", "--yes", good.toString()).exits(0);
        LocalCluster.until(server::logTail, () -> has(server, "old"));
        assertEquals(1, server.log().split("it is taken out again", -1).length - 1, server::log);
    }

    @Test
    @Tag("slow")
    void waitsForAPersonAtAStoreWithoutAnOwner() throws IOException {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        Files.delete(store().resolve("cluster"));

        LocalAgent server = startServer(2);

        assertWaitsWithoutLeader(server, "doesn't record the tag");
        cluster.ask(server, "snapshot", "restore", "--yes").exits(0);
        LocalCluster.until(server::logTail, () -> has(server, "old"));
    }

    @Test
    void keepsARunningClusterReadyWhoseNewServersGetAWrongStore() {
        prepare("");
        variables.remove("CONSUL_SNAPSHOT_URL");
        LocalAgent old = startServer(1);
        write(old, "old");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + directory.resolve("mistyped"));
        variables.put("BOOTSTRAP_EXPECT", "2");

        LocalAgent next = startServer(2);

        LocalCluster.until(next::logTail, next::isReady);
        assertTrue(has(next, "old"), next::log);
    }

    /// Its token shows it no gossip, and it has no tag, so only the store tells it of the running cluster.
    @Test
    @Tag("slow")
    void keepsTheLaunchHookWaitingForAReplacementThatCannotJoin() {
        prepareWithOwnAcls();
        variables.keySet().removeAll(List.of("TAG_KEY", "TAG_VALUE"));
        formWithSnapshot();
        variables.put("CONSUL_ENCRYPT", "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=");
        variables.put("BOOTSTRAP_EXPECT", "3");
        launchInGroupWithHook(2);

        LocalAgent next = startServer(2);

        next.awaitLog("restore blocked");
        var report = new BootstrapReport(new LauncherFiles(next.data()));
        assertFalse(report.read(Instant.now()).orElseThrow().isForRestore());
        next.awaitLog("launch hook in not completed yet");
        assertTrue(cluster.ec2().groupWaitsFor(instance(2)));
    }

    @Test
    @Tag("slow")
    void restoresOnAnInstanceWhoseFirstServerHadTheWrongDatacenter() throws IOException {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        LocalAgent mistaken =
                cluster.start(LocalAgent.Spec.server(instance(2), subnet.address(2)), variables, "-datacenter=dc2");
        mistaken.awaitLog("snapshots of another datacenter");
        mistaken.stop();
        Files.move(mistaken.data(), directory.resolve("mistaken-data"));

        LocalAgent server = startServer(2);

        LocalCluster.until(server::logTail, () -> has(server, "old"));
    }

    @Test
    @Tag("slow")
    void logsASecondFailureThatHasAnotherCause() throws IOException {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        Files.writeString(
                store().resolve("cluster"), "interval=never\n" + Files.readString(store().resolve("cluster")));
        Path away = Files.move(store(), directory.resolve("away"));
        LocalAgent server = startServer(2);
        server.awaitLog("restore blocked: the store can't be read");

        Files.move(away, store());

        server.awaitLog("'cluster' in the snapshots' store is damaged");
    }

    /// The read of a pipe without a writer hangs, as does that of a file on an EFS that doesn't answer.
    @Test
    @Tag("slow")
    void namesAStoreThatHangsAndCompletesTheLaunchHookMeanwhile() throws IOException {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        Path owner = store().resolve("cluster");
        Files.delete(owner);
        Command.of("mkfifo", owner).run().exits(0);
        launchInGroupWithHook(2);

        LocalAgent server = startServer(2);

        server.awaitLog("restore blocked");
        LocalCluster.until(server::logTail, () -> cluster.ask(server, "health").exitCode() == 0);
        LocalCluster.until(server::logTail, () -> !cluster.ec2().groupWaitsFor(instance(2)));
    }

    /// A call on a mount that was detached may never end, although the new mount answers.
    @Test
    @Tag("slow")
    void restoresOnceAStoreThatHungIsMountedAgain() throws IOException {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        Path away = Files.move(store(), directory.resolve("away"));
        Command.of("mkfifo", store()).run().exits(0);
        LocalAgent server = startServer(2);
        server.awaitLog("restore blocked");
        String screen = cluster.ask(server, "doctor").stdout();
        assertTrue(screen.contains("restore blocked"), screen);

        Files.move(store(), directory.resolve("detached"));
        Files.move(away, store());

        LocalCluster.until(server::logTail, () -> has(server, "old"));
    }

    /// Release 0.12.0 left that key, and no cluster id, in an empty cluster whose restore was waiting.
    @Test
    @Tag("slow")
    void savesNothingInAnOwnerlessStoreWhileAnEarlierReleasesRestoreWaits() throws IOException {
        prepare("");
        lose(formWithSnapshot(), "terminate");
        SnapshotName lost = newest();
        Files.delete(store().resolve("cluster"));
        String url = variables.remove("CONSUL_SNAPSHOT_URL");
        LocalAgent empty = startServer(2);
        write(empty, "consul-launcher/restore-waits");
        empty.stop();
        variables.put("CONSUL_SNAPSHOT_URL", url);
        variables.put("CONSUL_SNAPSHOT_INTERVAL", "10s");

        LocalAgent server = startServer(2);

        LocalCluster.until(
                server::logTail, () -> server.log().matches("(?s).*(saved snapshot|no snapshot is taken).*"));
        assertEquals(lost, newest(), server::log);
        cluster.ask(server, "snapshot", "restore", "--yes", "latest").exits(0);
        assertTrue(has(server, "old"), server::log);
        cluster.ask(server, "snapshot", "save").exits(0);
    }

    private void prepareWithOwnAcls() {
        String token = "7f3c0a52-9d41-4c6b-8e17-2b5d6f8a9c01";
        prepare(OWN_ACLS.formatted(", \"tokens\": {\"master\": \"" + token + "\"}"));
        variables.put("CONSUL_HTTP_TOKEN", token);
        cluster.useToken(token);
    }

    private void launchInGroupWithHook(int number) {
        cluster.ec2().command("group", "name=servers,launch=in");
        variables.put("AWS_ENDPOINT_URL_AUTO_SCALING", cluster.apiEndpoint());
        variables.put("CONSUL_LAUNCH_HOOK", "in");
        String tags = ",tag:Role=consul,tag:aws:autoscaling:groupName=servers";
        cluster.ec2().command("launch", "id=" + instance(number) + ",address=" + subnet.address(number) + tags);
    }

    private void assertWaitsWithoutLeader(LocalAgent server, String text) {
        server.awaitLog(text);
        LocalCluster.until(server::logTail, () -> whyNotReady(server, text).isPresent());
        for (List<String> command : List.of(List.of("status"), List.of("doctor"), List.of("recovery", "status"))) {
            String screen = cluster.ask(server, command.toArray(String[]::new)).stdout();
            assertTrue(screen.contains("restore blocked"), () -> command + ":\n" + screen);
        }
        assertEquals(Optional.empty(), server.leader());
    }

    /// Its checksums are right, and its state is no MessagePack.
    private SnapshotName storeUnloadableSnapshot(SnapshotName earlier) throws IOException {
        Path file = SnapshotFile.write(directory.resolve("unloadable.snap"), 7, new byte[] {(byte) 0xc1, 1, 2, 3});
        var name = SnapshotName.of(
                SnapshotArchive.read(file), earlier.time().plusSeconds(1), earlier.datacenter(), earlier.version());
        Files.move(file, store().resolve(name.toString()));
        return name;
    }

    private void expectServers(int... numbers) {
        variables.putAll(cluster.variables(QUICK_ELECTION, subnet.addresses(numbers)));
        variables.put("BOOTSTRAP_EXPECT", String.valueOf(numbers.length));
    }

    private SnapshotName newest() {
        return stored("").stream()
                .flatMap(name -> SnapshotName.parse(name).stream())
                .max(SnapshotName::compareTo)
                .orElseThrow();
    }

    private List<Path> notes() {
        return Unchecked.list(store()).stream()
                .filter(file -> file.getFileName().toString().startsWith("restoring-"))
                .toList();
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

    /// In a container that has only the agent's address.
    private Command asApplication(LocalAgent agent, String... arguments) {
        return Command.launcher(List.of(arguments))
                .with("CONSUL_DATA_DIR", directory.resolve("nowhere"))
                .with("CONSUL_HTTP_ADDR", agent.spec().address() + ":8500");
    }
}
