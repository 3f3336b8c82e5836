package consul.launcher.watch.protection;

import static consul.launcher.watch.protection.Protection.ACLS;
import static consul.launcher.watch.protection.Protection.ALARMS;
import static consul.launcher.watch.protection.Protection.GOSSIP_KEY;
import static consul.launcher.watch.protection.Protection.HOOKS;
import static consul.launcher.watch.protection.Protection.RECOVERY;
import static consul.launcher.watch.protection.Protection.REJOIN;
import static consul.launcher.watch.protection.Protection.RESTORE;
import static consul.launcher.watch.protection.Protection.SNAPSHOTS;
import static consul.launcher.watch.protection.Protection.TLS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.mockec2.Api;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The reference's table of protections. In each way to start, two servers ask for all of them. The log, `status`,
/// `doctor` and the status line must say what the cells say, and exactly what is `on` must happen.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class ProtectionsConsulIT {

    @TempDir
    private Path directory;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each way forms it on addresses of its own
    private LocalCluster cluster;

    private Map<Protection, String> cells = Map.of();

    @ParameterizedTest
    @EnumSource(Way.class)
    void whatIsSaidOfEachProtectionIsWhatHappens(Way way) {
        cells = way.column();
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of());
        var servers = new ServersOfWay(way, cluster);
        LocalAgent survivor = servers.start(1, 2, 2);
        LocalAgent other = servers.start(2, 2, 1);
        LocalCluster.until(survivor::log, () -> survivor.voters().size() == 2);

        checkRunningCluster(survivor, servers.secret("CONSUL_ACL_AGENT_TOKEN"));
        checkWhatIsSaid(survivor, way);
        LocalCluster.until(survivor::log, () -> survivor.put("/v1/kv/old", "value") == 200);
        cluster.ask(survivor, "snapshot", "save").exits(0);

        lose(other);
        LocalAgent stranger = servers.start(3, 2, 3);
        awaitUnlessOn(RECOVERY, survivor, "recovery blocked");
        check(REJOIN, survivor, () -> survivor.living().contains(stranger.spec().id()));
        check(
                RECOVERY,
                survivor,
                () -> survivor.leader().isPresent()
                        && !survivor.voters().contains(other.spec().address() + ":8300"));

        lose(survivor);
        lose(stranger);
        LocalAgent replacement = servers.start(4, 1, 4);
        LocalCluster.until(
                replacement::log,
                () -> replacement.leader().isPresent() || replacement.log().contains("restore blocked"));
        check(RESTORE, replacement, () -> replacement.get("/v1/kv/old").isPresent());
    }

    private void checkRunningCluster(LocalAgent server, String agentToken) {
        check(
                SNAPSHOTS,
                server,
                () -> Unchecked.list(cluster.share("store")).stream()
                        .anyMatch(file -> file.toString().endsWith(".snap")));
        check(
                ACLS,
                server,
                () -> server.as(agentToken).get("/v1/acl/token/self").isPresent()
                        && server.as("").put("/v1/kv/anonymous", "value") == 403);
        check(GOSSIP_KEY, server, () -> server.get("/v1/agent/self").orElse("").contains("\"encrypted\":\"true\""));
        check(TLS, server, () -> listens(server, 8501));
        check(
                HOOKS,
                server,
                () -> cluster.ec2().calls(Api.AUTOSCALING) > 0
                        && !cluster.ec2().groupWaitsFor(server.spec().id()));
        check(ALARMS, server, () -> server.log().contains("\"mark\":\"own\""));
    }

    private void checkWhatIsSaid(LocalAgent server, Way way) {
        int notWorking = Collections.frequency(cells.values(), "not working");
        if (way != Way.FOREIGN) {
            server.awaitLog(cells.entrySet().stream()
                    .map(cell -> cell.getKey().label() + " " + cell.getValue())
                    .collect(Collectors.joining(", ", "protections: ", "\n")));
        }
        if (isOn(ALARMS)) {
            server.awaitLog("\"not_working\":" + notWorking + "}");
        }
        LocalCluster.until(
                () -> cells + " in " + cluster.ask(server, "status").stdout(),
                () -> cells.equals(statesIn(cluster.ask(server, "status", "--json"))));
        Running.Finished doctor = cluster.ask(server, "doctor");
        assertEquals(cells, statesInDoctor(doctor.stdout()), doctor::stdout);
        assertEquals(notWorking == 0 ? 0 : 1, doctor.exitCode(), doctor::stdout);
        assertEquals(way == Way.FARGATE, server.log().contains("set CONSUL_LEAVE=always"));
        if (way == Way.FOREIGN) {
            checkForeignEntryPoint(cluster.ask(server, "status").stdout(), doctor.stdout());
        }
    }

    private static void checkForeignEntryPoint(String status, String doctor) {
        for (String output : List.of(status, doctor)) {
            assertTrue(output.contains("nothing acts on CONSUL_ENCRYPT: keep the image's entry point"), output);
            assertTrue(output.contains("BOOTSTRAP_EXPECT, TAG_KEY"), output);
        }
    }

    private static Map<Protection, String> statesIn(Running.Finished status) throws IOException {
        JsonNode protections = new ObjectMapper().readTree(status.stdout()).path("protections");
        Map<Protection, String> states = new EnumMap<>(Protection.class);
        for (Protection protection : Protection.values()) {
            states.put(
                    protection,
                    protections.path(protection.key()).path("state").asText().replace('_', ' '));
        }
        return states;
    }

    private static Map<Protection, String> statesInDoctor(String output) {
        Map<Protection, String> states = new EnumMap<>(Protection.class);
        for (Protection protection : Protection.values()) {
            Matcher line = Pattern.compile("(?m)^" + protection.label() + " +\\S+ +(on|off|not working): ")
                    .matcher(output);
            states.put(protection, line.find() ? line.group(1) : "no line");
        }
        return states;
    }

    /// Waits for what a protection does if it is on. Otherwise that must not have happened.
    private void check(Protection protection, LocalAgent server, BooleanSupplier happens) {
        if (isOn(protection)) {
            LocalCluster.until(() -> protection + " to work: " + server.log(), happens::getAsBoolean);
        } else {
            assertFalse(happens.getAsBoolean(), () -> protection + " works: " + server.log());
        }
    }

    /// Waits until a launcher, if there is one, has had its chance to do what is said not to work.
    private void awaitUnlessOn(Protection protection, LocalAgent server, String refusal) {
        if (!isOn(protection) && server.jvm("run").isPresent()) {
            server.awaitLog(refusal);
        }
    }

    private boolean isOn(Protection protection) {
        return "on".equals(cells.get(protection));
    }

    private void lose(LocalAgent server) {
        server.kill();
        cluster.ec2().command("terminate", "id=" + server.spec().id());
    }

    private static boolean listens(LocalAgent server, int port) {
        try (Socket _ = new Socket(server.spec().address(), port)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
