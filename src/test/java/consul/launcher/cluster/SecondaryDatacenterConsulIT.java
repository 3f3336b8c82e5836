package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The primary `dc1` and the secondary `dc2`, of one server each, with ACLs. Their instances have the same tag.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class SecondaryDatacenterConsulIT {

    private static final String AGENT = "CONSUL_ACL_AGENT_TOKEN";
    private static final String REPLICATION = "CONSUL_ACL_REPLICATION_TOKEN";
    private static final String RECOVERY = "CONSUL_QUORUM_RECOVERY";

    private static final String RESTART = "stay outdated here: restart this datacenter's servers";

    @TempDir
    private Path directory;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each test forms it on addresses of its own
    private LocalCluster cluster;

    private final Map<String, String> tokens = ClusterSecrets.tokens();
    private final String management = tokens.getOrDefault(ClusterSecrets.MANAGEMENT, "");

    /// Of the secondary's servers, beside the primary's tokens.
    private final Map<String, String> variables = new TreeMap<>(Map.of(REPLICATION, management, RECOVERY, "off"));

    private final Subnet subnet = Subnet.reserve();

    @Test
    void writesNoAclAndNamesATokenThatThePrimaryLacks() {
        LocalAgent primary = startPrimary();
        String acls = aclsOf(primary);
        variables.put(AGENT, UUID.randomUUID().toString());

        LocalAgent secondary = startSecondary(2);

        String unknown = AGENT + " holds a token that the primary datacenter dc1 doesn't know";
        LocalCluster.until(
                secondary::log,
                () -> secondary.log().contains(unknown) || !aclsOf(primary).equals(acls));
        assertEquals(acls, aclsOf(primary));
        String doctor = cluster.ask(secondary, "doctor").stdout();
        assertTrue(doctor.contains(unknown), doctor);
    }

    @Test
    void isRestoredAndRestartsBesideThePrimarysShorterLog() throws IOException {
        LocalAgent primary = startPrimary();
        put(primary, "/v1/acl/policy", "{\"Name\": \"of-a-user\"}");
        put(primary, "/v1/config", "{\"Kind\": \"service-defaults\", \"Name\": \"web\"}");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("store"));
        variables.put("CONSUL_SNAPSHOT_RESTORE", "auto");
        LocalAgent lost = startSecondary(2);
        lost.awaitLog("saved snapshot");
        put(lost, "/v1/kv/old", "value");
        cluster.ask(lost, "snapshot", "save").exits(0);
        lost.kill();

        LocalAgent replacement = startSecondary(3);
        cluster.ec2().command("terminate", "id=" + lost.spec().id());

        LocalCluster.until(replacement::log, replacement::isReady);
        assertTrue(replacement.get("/v1/kv/old").isPresent(), replacement::log);
        assertTrue(replacement.get("/v1/acl/policy/name/of-a-user?stale").isPresent(), replacement::log);
        String byHand = cluster.ask(replacement, "snapshot", "restore", "--yes")
                .exits(0)
                .toString();
        assertTrue(byHand.contains(RESTART), byHand);

        replacement.kill();
        new CaughtUpMark(Instant.EPOCH, 1_000_000).write(new LauncherFiles(replacement.data()));
        variables.put(RECOVERY, "advise");
        LocalAgent restarted = startSecondary(3);

        LocalCluster.until(
                restarted::log,
                () -> restarted.answers() || !restarted.process().isAlive());
        assertTrue(restarted.process().isAlive(), restarted::logTail);
    }

    /// With another agent token it can't read the primary's `/v1/agent/self`.
    @Test
    void bootstrapsBesideAServerOfThePrimaryThatRefusesItsToken() {
        startPrimary();
        variables.put(AGENT, UUID.randomUUID().toString());
        variables.put(RECOVERY, "advise");

        LocalAgent secondary = startSecondary(2);

        String mistake = "there is a cluster already";
        LocalCluster.until(
                secondary::log, () -> secondary.isReady() || secondary.log().contains(mistake));
        assertFalse(secondary.log().contains(mistake), secondary::logTail);
    }

    private LocalAgent startPrimary() {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(subnet.address(1)));
        cluster.useToken(management);
        LocalAgent primary = start(1, "", Map.of("CONSUL_ACL_DEFAULT_KV_READ", "config/", RECOVERY, "off"));
        primary.awaitLog("created the token of " + AGENT);
        return primary;
    }

    private LocalAgent startSecondary(int number) {
        String configuration = """
                "datacenter": "dc2", "primary_datacenter": "dc1", "acl": {"enable_token_replication": true},
                "retry_join_wan": ["%s"], "retry_interval_wan": "1s",
                """.formatted(subnet.address(1));
        return start(number, configuration, variables);
    }

    private LocalAgent start(int number, String configuration, Map<String, String> own) {
        String quickElection = "\"performance\": {\"raft_multiplier\": 1}, ";
        Map<String, String> all = cluster.variables(configuration + quickElection, List.of(subnet.address(number)));
        all.put("CONSUL_HTTP_ADDR", subnet.address(number) + ":8500");
        all.putAll(tokens);
        all.putAll(own);
        return cluster.start(LocalAgent.Spec.server("i-0dc0000000000000" + number, subnet.address(number)), all);
    }

    /// Each entry has the hash of its content, and the index of its last change.
    private static String aclsOf(LocalAgent server) {
        return LocalCluster.value(server::logTail, () -> server.get("/v1/acl/policies"))
                + LocalCluster.value(server::logTail, () -> server.get("/v1/acl/tokens"));
    }

    private static void put(LocalAgent server, String path, String body) {
        LocalCluster.until(server::logTail, () -> server.put(path, body) == 200);
    }
}
