package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Scenario.Outcome;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Two agents with one configuration directory.
final class SharedConfigProcessIT extends WithScenario {

    private static final String MODE = "CONSUL_LAUNCHER_MODE";
    private static final String TOKEN = "CONSUL_ACL_AGENT_TOKEN";

    @AutoClose
    private final Scenario later =
            new Scenario().with("CONSUL_CONFIG_DIR", scenario.config().toString());

    @Test
    void writesNoSecretThere() {
        scenario.with(MODE, "exec").with(TOKEN, "servers").runs("agent -server").exits(0);

        Outcome client = later.runs("agent").exits(0);

        assertEquals(List.of(), Unchecked.list(scenario.config()));
        assertFalse(client.argv().toString().contains("-config-file"), client::toString);
    }

    /// As in two containers with one `/dev/shm`, each with a volume at `/consul/data`.
    @Test
    @NeedsRoot
    void keepsTheSecretsOfAnAgentWithTheSamePaths() throws IOException {
        try (var _ = new SignalledAgent(scenario.with(TOKEN, "servers"), "agent", "-server")) {
            Path ofServer = scenario.generated().file("secrets.json");

            later.prepared("mount --bind " + later.data() + " " + scenario.data())
                    .with("CONSUL_DATA_DIR", scenario.data().toString())
                    .with(TOKEN, "clients")
                    .runs("agent")
                    .exits(0);

            assertTrue(Files.readString(ofServer).contains("servers"));
        }
    }

    @Test
    void derivesNoFlagThatWouldOverrideTheKeptLocalConfiguration() {
        scenario.with("CONSUL_LOCAL_CONFIG", "{\"client_addr\": \"127.0.0.1\"}").runs("agent -server");

        Outcome client = later.runs("agent").exits(0);

        assertFalse(client.calls("consul").getLast().arguments().contains("-client=0.0.0.0"), client::toString);
    }
}
