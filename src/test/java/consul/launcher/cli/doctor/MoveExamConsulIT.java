package consul.launcher.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.LocalCluster.Entrypoint;
import consul.launcher.testkit.Running.Finished;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `doctor` in a second container, beside a server of the official script. `MoveConsulIT` has the forgotten settings.
@Needs({"flock", Needs.NAMESPACES})
final class MoveExamConsulIT {

    private static final String ACLS = "-hcl=acl { enabled = true, default_policy = \"deny\" }";

    /// With processes of its own, as in a container.
    private static final List<String> APART = List.of("unshare", "--map-root-user", "--pid", "--fork", "--mount-proc");

    @TempDir
    private Path directory;

    private final String address = Subnet.reserve().address(1);
    private final List<String> flags = new ArrayList<>(List.of("-server", "-bootstrap-expect=1", "-node=old"));
    private final Map<String, String> variables = new TreeMap<>();

    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void prepare() {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address));
    }

    @Test
    void createsNoFileAndLeavesTheCheckOfWritesOut() {
        LocalAgent old = start(Entrypoint.SCRIPT);
        old.awaitLog("member joined, marking health alive");
        List<Path> files = Unchecked.tree(old.data().resolve("..").normalize());

        Finished said = doctor().exits(0);

        assertSays(said, "no difference from the agent at http://" + address + ":8500");
        assertFalse(said.stdout().contains("writes"), said::toString);
        assertEquals(files, Unchecked.tree(old.data().resolve("..").normalize()));
    }

    @Test
    void saysWhatItCannotCompareWithoutAToken() {
        flags.add(ACLS);
        start(Entrypoint.SCRIPT);

        Finished said = doctor().exits(0);

        assertSays(said, "not compared: role, node name and id");
        assertSays(said, "not checked: ");
        assertFalse(said.stdout().contains("no difference"), said::toString);
    }

    @Test
    void findsForgottenAclsDatacenterAndVolumeWithoutAToken() {
        flags.addAll(List.of(ACLS, "-datacenter=prod"));
        start(Entrypoint.SCRIPT);
        flags.removeAll(List.of(ACLS, "-datacenter=prod"));
        variables.put("CONSUL_DATA_DIR", directory.resolve("empty").toString());

        Finished said = doctor().exits(1);

        assertSays(said, "ACLs are on with the default policy deny now, and would be off");
        assertSays(said, "the datacenter is prod now");
        assertSays(said, "doesn't have the running agent's data");
    }

    @Test
    void refusesACopyOfTheServersData() {
        LocalAgent old = start(Entrypoint.SCRIPT);
        Path copy = directory.resolve("copy");
        Command.of("cp", "-a", old.data(), copy).run().exits(0);

        variables.put("CONSUL_DATA_DIR", copy.toString());

        assertSays(doctor().exits(1), "has only a copy");
    }

    @Test
    void findsAWeakerPolicyAndAForgottenRoleWithoutAToken() {
        flags.add(ACLS);
        start(Entrypoint.SCRIPT);
        flags.clear();
        flags.add("-hcl=acl { enabled = true }");
        variables.put("CONSUL_SERVER", "");
        variables.put("BOOTSTRAP_EXPECT", "");

        assertSays(doctor().exits(1), "would be on with the default policy allow", "but the agent would be a client");
    }

    @Test
    void findsTheMissingVolumesOfCertificatesAndConfiguration() {
        start(Entrypoint.SCRIPT);
        flags.addAll(List.of("-hcl=ca_file=\"/no/ca.pem\"", "-config-dir=/no/config"));

        assertSays(doctor().exits(1), "/no/ca.pem doesn't exist", "/no/config doesn't exist");
    }

    @Test
    void findsServicesThatTheConfigurationNoLongerDefines() {
        flags.add("-hcl=services = [{ name = \"web\" }]");
        start(Entrypoint.SCRIPT);
        doctor().exits(0);
        flags.removeLast();

        assertSays(doctor().exits(1), "defines services now");
    }

    @Test
    void findsTlsThatWouldVerifyLess() {
        Path certificates = cluster.share("certificates");
        var _ = ClusterSecrets.certificates(cluster.consul(), certificates, 365);
        flags.add("""
                -hcl=ca_file = "DIR/consul-agent-ca.pem" cert_file = "DIR/dc1-server-consul-0.pem"
                key_file = "DIR/dc1-server-consul-0-key.pem" verify_outgoing = true ports { https = 8501 }
                """.replace("DIR", certificates.toString()));
        flags.add("-hcl=verify_incoming_https = true verify_server_hostname = true");
        start(Entrypoint.SCRIPT);
        doctor().exits(0);
        flags.removeLast();

        assertSays(doctor().exits(1), "verify_server_hostname is on now", "verify_incoming for HTTPS is on now");
    }

    @Test
    void passesWithAStoreThatIsStillEmpty() {
        start(Entrypoint.SCRIPT);
        variables.put("CONSUL_SNAPSHOT_URL", cluster.share("store").toUri().toString());

        assertSays(doctor().exits(0), "no difference");
    }

    @Test
    void saysWhereTheAgentListensIfTheVariableHasAnotherPort() {
        start(Entrypoint.SCRIPT);
        variables.put("CONSUL_HTTP_ADDR", address + ":18500");

        assertSays(doctor().exits(1), ":18500, but the agent listens at http://" + address + ":8500");
    }

    @Test
    void refusesToReplaceAServerByADevAgent() {
        start(Entrypoint.SCRIPT);
        flags.clear();
        flags.add("-dev");

        Finished said = doctor().exits(1);

        assertSays(said, "would start with -dev");
    }

    @Test
    void goesOnToExamineTheAgentOfAnotherLauncher() {
        start(Entrypoint.LAUNCHER);

        Finished said = doctor();

        assertSays(said, "no difference from the agent");
        assertSays(said, "answers at http://" + address);
    }

    private LocalAgent start(Entrypoint entrypoint) {
        Map<String, String> own = Map.of("CONSUL_METADATA", "none", "CONSUL_RETRY_JOIN", "");
        LocalAgent old = cluster.start(entrypoint, LocalAgent.Spec.server("i-0e200000000000001", address), own, flags);
        Path members = old.data().resolve("serf/local.snapshot");
        LocalCluster.until(old::logTail, () -> old.leader().isPresent() && Files.size(members) > 0);
        variables.putAll(old.environment());
        return old;
    }

    private Finished doctor() {
        return Command.of(APART, cluster.launcher(), "doctor", "agent", flags)
                .with(variables)
                .run();
    }

    private static void assertSays(Finished doctor, String... texts) {
        for (String text : texts) {
            assertTrue(doctor.stdout().contains(text), doctor::toString);
        }
    }
}
