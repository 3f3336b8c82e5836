package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import okio.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A staging cluster beside production's snapshot store. Production takes a snapshot each hour, and staging each
/// second, so the store looks quiet to staging.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class SharedStoreConsulIT extends WithSnapshots {
    private static final String FOREIGN = "the store has those of another cluster";
    private static final String CONFIRM = "echo dc1 | ";

    private final Map<String, String> ofStaging = new TreeMap<>();

    @SuppressWarnings("NullAway.Init")
    private LocalAgent production;

    private Map<String, String> checksums = Map.of();

    @BeforeEach
    void formProduction() {
        prepare("");
        production = formWithSnapshot();
        checksums = checksums();
        ofStaging.putAll(variables);
        ofStaging.putAll(cluster.variables("", List.of(subnet.address(4))));
        ofStaging.put("TAG_VALUE", "staging");
        ofStaging.put("CONSUL_SNAPSHOT_RESTORE", "off");
        ofStaging.put("CONSUL_SNAPSHOT_INTERVAL", "1s");
        ofStaging.put("CONSUL_SNAPSHOT_RETAIN", "1");
        ofStaging.put("TMPDIR", cluster.share("tmp").toString());
    }

    @Test
    void neitherRestoresNorLeavesANoteBesideTheSnapshotsOfAClusterThatRuns() {
        ofStaging.put("CONSUL_SNAPSHOT_RESTORE", "auto");
        LocalAgent staging = launchStaging();

        LocalCluster.until(
                staging::logTail, () -> staging.isReady() || staging.log().contains("restore blocked"));

        assertEquals(checksums, checksums());
        assertFalse(has(staging, "old"));
        String why = LocalCluster.value(staging::logTail, () -> whyNotReady(staging, "restore blocked"));
        assertTrue(why.contains("CONSUL_SNAPSHOT_URL of its own"), why);
        for (String command : List.of("status", "doctor")) {
            Running.Finished screen = cluster.ask(staging, command);
            assertTrue(screen.exitCode() != 0 && screen.stdout().contains("restore blocked"), screen::toString);
        }
        String refusal =
                cluster.ask(staging, "snapshot", "restore", "--yes").exits(1).stderr();
        assertTrue(refusal.contains("nothing was changed"), refusal);
        assertEquals(checksums, checksums());
    }

    /// A job saves this production, so its store may still record servers that were replaced since. The job has no tag.
    @Test
    void takesNoStoreOfAClusterWithAnotherTagAlthoughItsRecordedInstanceIsTerminated() {
        cluster.command(production, "snapshot", "save").without("TAG_").run().exits(0);
        checksums = checksums();
        lose(production, "terminate");
        ofStaging.put("CONSUL_SNAPSHOT_RESTORE", "auto");
        LocalAgent waiting = launchStaging();

        LocalCluster.until(
                waiting::logTail, () -> waiting.isReady() || waiting.log().contains("another tag or region"));
        assertFalse(has(waiting, "old"));

        waiting.stop();
        ofStaging.put("CONSUL_SNAPSHOT_RESTORE", "off");
        LocalAgent staging = startStaging();
        restoreByHand(staging);
        assertSavesNothing(staging);
    }

    @Test
    void leavesTheStoreAloneAfterARestoreByHandThatCanBeUndone() {
        LocalAgent staging = startStaging();
        write(staging, "own");

        Running.Finished restore = cluster.shell(staging, CONFIRM + "consul-launcher snapshot restore latest");

        assertSavesNothing(staging);
        String said = restore.exits(0).stdout();
        assertTrue(
                said.contains("another cluster's, with the servers "
                        + production.spec().id()),
                said);
        assertUndone(staging, said);
    }

    @Test
    void leavesTheStoreAloneAfterConsulsOwnRestoreAndAfterAnImportOfAllKeys() {
        LocalAgent staging = startStaging();
        write(staging, "own");
        Path snapshot = store().resolve(stored("").getLast());

        cluster.shell(staging, consul(production, "kv export") + " | " + consul(staging, "kv import") + " -")
                .exits(0);
        assertSavesNothing(staging);

        cluster.shell(staging, consul(staging, "snapshot restore") + " " + snapshot)
                .exits(0);
        assertSavesNothing(staging);
    }

    @Test
    void leavesAStoreAloneThatOnlyOneCommandNames() {
        ofStaging.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("staging's store"));
        LocalAgent staging = startStaging();
        staging.awaitLog("saved snapshot");
        write(staging, "own");
        String command = "CONSUL_SNAPSHOT_URL=file://" + store() + " consul-launcher snapshot ";

        String said = cluster.shell(staging, CONFIRM + command + "restore latest")
                .exits(0)
                .stdout();
        cluster.shell(staging, command + "save").exits(1);

        assertUndone(staging, said);
    }

    @Test
    void staysACopyWhenTheClusterThatWentOnBesideItIsLost() {
        ofStaging.put("TAG_VALUE", "consul");
        LocalAgent staging = startStaging();
        restoreByHand(staging);
        assertSavesNothing(staging);
        write(production, "later");
        cluster.ask(production, "snapshot", "save").exits(0);
        checksums = checksums();

        lose(production, "terminate");

        assertSavesNothing(staging);
    }

    @Test
    void takesTheStoreOverAfterARestoreByHandOnceTheOldInstanceIsTerminated() {
        ofStaging.put("TAG_VALUE", "consul");
        lose(production, "stop");
        LocalAgent successor = startStaging();
        restoreByHand(successor);
        assertSavesNothing(successor);

        lose(production, "terminate");

        successor.awaitLog("saved snapshot");
    }

    @Test
    void takesTheStoreOverByTheNamedStepIfEc2CannotBeAsked() throws IOException {
        ofStaging.put("TAG_VALUE", "consul");
        lose(production, "terminate");
        cluster.ec2().command("fault", "api=ec2,code=UnauthorizedOperation,times=-1");
        LocalAgent successor = startStaging();
        restoreByHand(successor);
        String refusal = assertSavesNothing(successor);
        assertTrue(refusal.contains("delete the file 'cluster' in file://" + store()), refusal);

        Files.delete(store().resolve("cluster"));

        successor.awaitLog("saved snapshot");
    }

    @Test
    void recordsANewServerWithoutWaitingForTheNextSnapshot() {
        LocalAgent next = addServer();

        LocalCluster.until(
                production::logTail,
                () -> Unchecked.read(store().resolve("cluster"))
                        .contains(next.spec().id()));
    }

    /// The old instance runs on, so EC2 shows no loss.
    @Test
    void keepsItsStoreWhenAllServersAreReplacedWhileTheStoreIsAway() throws IOException {
        Path away = Files.move(store(), directory.resolve("away"));
        LocalAgent next = addServer();
        production.put("/v1/agent/leave", "");
        production.process().await();
        next.awaitStatus(production.spec().id(), "left");
        write(next, "later");

        Files.move(away, store());

        cluster.ask(next, "snapshot", "save").exits(0);
    }

    private LocalAgent addServer() {
        variables.put("BOOTSTRAP_EXPECT", "");
        LocalAgent next = startServer(2);
        LocalCluster.until(production::logTail, () -> production.voters().size() == 2);
        return next;
    }

    private LocalAgent startStaging() {
        LocalAgent staging = launchStaging();
        LocalCluster.until(staging::logTail, () -> staging.leader().isPresent());
        return staging;
    }

    private LocalAgent launchStaging() {
        LocalAgent.Spec spec = LocalAgent.Spec.server("i-0a800000000000004", subnet.address(4));
        cluster.ec2().command("launch", spec.instance() + ",tag:Role=staging");
        return cluster.start(spec, ofStaging);
    }

    private void restoreByHand(LocalAgent server) {
        cluster.ask(server, "snapshot", "restore", "--yes").exits(0);
    }

    /// Neither by the command nor by the schedule. Returns the command's refusal.
    private String assertSavesNothing(LocalAgent staging) {
        assertTrue(has(staging, "old"));
        Running.Finished save = cluster.ask(staging, "snapshot", "save");
        assertEquals(checksums, checksums());
        assertTrue(save.exits(1).stderr().contains(FOREIGN), save::toString);
        awaitCheck(staging, "critical", FOREIGN);
        assertEquals(checksums, checksums());
        return save.stderr();
    }

    private void assertUndone(LocalAgent staging, String said) {
        assertFalse(has(staging, "own"));
        String undo = said.split("run:\n", 2)[1].lines().findFirst().orElseThrow();

        cluster.shell(staging, CONFIRM + undo).exits(0);

        assertTrue(has(staging, "own"));
        assertFalse(has(staging, "old"));
        assertEquals(checksums, checksums());
    }

    private static String consul(LocalAgent agent, String command) {
        return "consul " + command + " -http-addr=" + agent.spec().at(8500);
    }

    private Map<String, String> checksums() {
        Map<String, String> all = new TreeMap<>();
        for (Path file : Unchecked.list(store())) {
            byte[] content = Unchecked.io(() -> Files.readAllBytes(file));
            all.put(
                    file.getFileName().toString(),
                    ByteString.of(content).sha256().hex());
        }
        return all;
    }
}
