package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.metadata.Identity;
import consul.launcher.metadata.IdentityLookup;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `plan` as the gate before a deployment.
final class PlanGateTest {

    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource({
        "CONSUL_SNAPSHOT_URL, /backups",
        "CONSUL_QUORUM_RECOVERY, atuo",
        "CONSUL_STOP_TIMEOUT, soon",
        "CONSUL_LEAVE, sometimes"
    })
    void failsForAWrongValueWithWhichTheAgentStarts(String variable, String value) {
        Map<String, String> variables = Map.of(variable, value, "CONSUL_SERVER", "true", "BOOTSTRAP_EXPECT", "1");
        CommandLine line = new CommandLine();
        line.identity = (_, _) -> new IdentityLookup.Found(Identity.unknown());
        line.variables.putAll(variables);
        line.variables.put("CONSUL_DATA_DIR", home.toString());
        line.variables.put("CONSUL_CONFIG_DIR", home.toString());
        line.variables.put("CONSUL_DISABLE_PERM_MGMT", "true");

        int exitCode = new Launcher(line.context(Path.of("/proc"), home, "")).run(List.of("plan", "agent", "--json"));

        assertEquals(78, exitCode);
        line.err.assertHas(variable);
        PlannedAgent.of(home, variables).starts().says(variable);
    }
}
