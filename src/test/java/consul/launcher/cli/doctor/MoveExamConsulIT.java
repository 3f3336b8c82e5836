package consul.launcher.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.cli.CommandLine;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.LocalCluster.Entrypoint;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `doctor` in a second container, beside a server of the official script. `MoveConsulIT` has the forgotten settings.
@Needs(Needs.NAMESPACES)
final class MoveExamConsulIT {

    private static final String ACLS = "-hcl=acl { enabled = true, default_policy = \"deny\" }";

    /// With processes of its own, as in a container.
    private static final List<String> APART = List.of("unshare", "--map-root-user", "--pid", "--fork", "--mount-proc");

    @TempDir
    private Path directory;

    private final String address = Subnet.reserve().address(1);
    private final List<String> flags = new ArrayList<>(List.of("-server", "-bootstrap-expect=1", "-node=old"));
    private final CommandLine line = new CommandLine();

    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void prepare() throws IOException {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address));
        Files.createDirectories(directory.resolve("proc/self"));
        Files.copy(Path.of("/proc/self/status"), directory.resolve("proc/self/status"));
    }

    @Test
    void writesNeitherAFileNorARaftEntry() {
        LocalAgent old = start(Entrypoint.SCRIPT);
        old.awaitLog("member joined, marking health alive");
        List<Path> files = Unchecked.tree(old.data().resolve("..").normalize());

        assertEquals(0, doctor(), line.out::toString);

        line.out.assertHas("no difference from the agent at http://" + address + ":8500");
        assertFalse(line.out.has("writes"), line.out::toString);
        assertEquals(files, Unchecked.tree(old.data().resolve("..").normalize()));
    }

    @Test
    void saysWhatItCannotCompareWithoutAToken() {
        flags.add(ACLS);
        start(Entrypoint.SCRIPT);

        assertEquals(0, doctor(), line.out::toString);

        line.out.assertHas("not compared: role, node name and id");
        line.out.assertHas("not checked: ");
        assertFalse(line.out.has("no difference"), line.out::toString);
    }

    @Test
    void findsForgottenAclsDatacenterAndVolumeWithoutAToken() {
        flags.addAll(List.of(ACLS, "-datacenter=prod"));
        start(Entrypoint.SCRIPT);
        flags.removeAll(List.of(ACLS, "-datacenter=prod"));
        line.variables.put("CONSUL_DATA_DIR", directory.resolve("empty").toString());

        assertEquals(1, doctor(), line.out::toString);

        line.out.assertHas("ACLs are on now, and would be off");
        line.out.assertHas("the datacenter is prod now");
        line.out.assertHas("doesn't have the running agent's data");
    }

    @Test
    void refusesACopyOfTheServersData() {
        LocalAgent old = start(Entrypoint.SCRIPT);
        Path copy = directory.resolve("copy");
        Command.of("cp", "-a", old.data(), copy).run().exits(0);

        String said = Command.of(APART, cluster.launcher(), "doctor", "agent", flags)
                .with(old.environment())
                .with("CONSUL_DATA_DIR", copy)
                .run()
                .exits(1)
                .stdout();

        assertTrue(said.contains("has only a copy"), said);
    }

    @Test
    void refusesToReplaceAServerByADevAgent() {
        start(Entrypoint.SCRIPT);
        flags.clear();
        flags.add("-dev");

        assertEquals(1, doctor(), line.out::toString);

        line.out.assertHas("would start with -dev");
    }

    @Test
    void goesOnToExamineTheAgentOfAnotherLauncher() {
        start(Entrypoint.LAUNCHER);

        doctor();

        line.out.assertHas("no difference from the agent");
        line.out.assertHas("answers at http://" + address);
    }

    private LocalAgent start(Entrypoint entrypoint) {
        Map<String, String> variables = Map.of("CONSUL_METADATA", "none", "CONSUL_RETRY_JOIN", "");
        LocalAgent old =
                cluster.start(entrypoint, LocalAgent.Spec.server("i-0e200000000000001", address), variables, flags);
        Path members = old.data().resolve("serf/local.snapshot");
        LocalCluster.until(old::logTail, () -> old.leader().isPresent() && Files.size(members) > 0);
        line.variables.putAll(old.environment());
        // This command line runs no program, so it can't see whether the server has locked its data.
        line.variables.put("PATH", directory.toString());
        return old;
    }

    /// It doesn't see the agent's process.
    private int doctor() {
        List<String> words = new ArrayList<>(flags);
        words.addFirst("agent");
        return line.run(directory, "", "doctor", words.toArray(String[]::new));
    }
}
