package consul.launcher.watch.protection;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.Alarm;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A protection that fails on a running server: the log, `status`, `doctor` and the template's alarms agree.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Needs({"botocore.py", "yaml.py"})
final class FaultsConsulIT {

    private static final String INSTANCE = "i-0a47000000000000a";

    @TempDir
    private Path directory;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each test forms it on an address of its own
    private LocalCluster cluster;

    private final Map<String, String> variables = new TreeMap<>();
    private final String address = Subnet.reserve().address(1);

    @Test
    void snapshotsWithAWrongUrlAreNotOffInSilence() {
        prepare();
        variables.put("CONSUL_SNAPSHOT_URL", "s3://s3://bucket/consul");

        LocalAgent server = start();

        allSay(server, "snapshots", "CONSUL_SNAPSHOT_URL");
        awaitAlarm(server, "old-snapshot");
    }

    @Test
    void aFailingRoundShowsWhileTheNewestSnapshotIsYoung() throws IOException {
        prepare();
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("store"));
        LocalAgent first = start();
        first.awaitLog("saved snapshot");
        first.stop();
        // A round that has to save can't, and the newest snapshot is as young as before.
        Path newest = snapshotIn(cluster.share("store"));
        Files.move(newest, dated(newest, Instant.now().minus(70, ChronoUnit.MINUTES)));
        variables.put("TMPDIR", "/proc/none");

        LocalAgent server = start();

        allSay(server, "snapshots", "/proc/none");
    }

    @Test
    void aSnapshotOfTheFutureIsNoRecentOne() throws IOException {
        prepare();
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("store"));
        LocalAgent server = start();
        server.awaitLog("saved snapshot");

        Path newest = snapshotIn(cluster.share("store"));
        Files.move(newest, dated(newest, Instant.now().plus(400, ChronoUnit.DAYS)));

        for (String command : List.of("status", "doctor")) {
            String output = cluster.ask(server, command).exits(1).stdout();
            assertTrue(output.matches("(?s).*\n(warning: )?snapshots [^\n]*not working: [^\n]*future.*"), output);
        }
    }

    @Test
    void aMissingRightAndAMissingHookAreNamedUntilTheyAreThere() {
        prepare();
        cluster.ec2().command("fault", "api=ec2,code=UnauthorizedOperation,times=-1");
        cluster.ec2().command("group", "name=servers,termination=other");
        variables.put("CONSUL_QUORUM_RECOVERY", "auto");
        variables.put("CONSUL_TERMINATION_HOOK", "out");
        variables.put("CONSUL_AUTOSCALING_GROUP", "servers");
        variables.put("AWS_ENDPOINT_URL_AUTO_SCALING", cluster.apiEndpoint());

        LocalAgent server = start("-bootstrap");

        allSay(server, "recovery", "ec2:DescribeInstances");
        allSay(server, "hooks", "has no hook out");

        cluster.ec2().command("clear", "");
        cluster.ec2().command("group", "name=servers,termination=out");
        LocalCluster.until(server::logTail, () -> !Files.exists(server.data().resolve("launcher/faults")));
        assertFalse(cluster.ask(server, "status").stdout().contains("not working"));
    }

    private void prepare() {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address));
        variables.putAll(cluster.variables("\"performance\": {\"raft_multiplier\": 1}, ", List.of(address)));
        variables.put("CONSUL_STATUS_LOG", Alarm.MARK);
        variables.put("CONSUL_LAUNCHER_JVM_OPTIONS", "-Dconsul.launcher.statusSeconds=2");
    }

    private LocalAgent start(String... arguments) {
        LocalAgent server = cluster.start(LocalAgent.Spec.server(INSTANCE, address), variables, arguments);
        LocalCluster.until(server::log, () -> server.leader().isPresent());
        return server;
    }

    private void allSay(LocalAgent server, String protection, String cause) {
        server.awaitLog(protection + " not working");
        server.awaitLog(cause);
        String line = "(?s).*" + protection + ",? [^\n]*not working: [^\n]*" + cause + ".*";
        for (String command : List.of("status", "doctor")) {
            String output = cluster.ask(server, command).exits(1).stdout();
            assertTrue(output.matches(line), output);
        }
        awaitAlarm(server, "waiting");
    }

    /// Waits for a status line that raises the alarm if it is repeated for long enough.
    private static void awaitAlarm(LocalAgent server, String name) {
        Alarm alarm = Alarm.ofTemplate().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        LocalCluster.until(server::log, () -> alarm.isBreachedBy(statusLines(server)));
    }

    private static List<JsonNode> statusLines(LocalAgent server) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : server.log().lines().toList()) {
            if (line.startsWith("{") && line.endsWith("}")) {
                lines.add(new ObjectMapper().readTree(line));
            }
        }
        return lines;
    }

    private static Path snapshotIn(Path store) {
        return Unchecked.list(store).stream()
                .filter(file -> file.toString().endsWith(".snap"))
                .findFirst()
                .orElseThrow();
    }

    private static Path dated(Path snapshot, Instant time) {
        String stamp = time.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
        return snapshot.resolveSibling(stamp + snapshot.getFileName().toString().substring(stamp.length()));
    }
}
