package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Configuration files up to the limit fit into the launcher's heap.
final class LargeFileProcessIT {

    /// One character above Latin-1 makes Java keep two bytes for each.
    @ParameterizedTest
    @ValueSource(strings = {"a.json", "a.hcl"})
    void readsOneLongTextWithACharacterAboveLatin1(String name, @TempDir Path home) throws IOException {
        String text = "x".repeat((4 << 20) - 100) + "€";
        Files.writeString(home.resolve(name), "{\"node_name\": \"own\", \"text\": \"" + text + "\"}");

        Running.Finished plan = Command.launcher("plan", "agent")
                .with("CONSUL_METADATA", "none")
                .with("CONSUL_DISABLE_PERM_MGMT", "true")
                .with("CONSUL_DATA_DIR", home)
                .with("CONSUL_CONFIG_DIR", home)
                .run()
                .exits(0);

        assertFalse(plan.stdout().contains("could not be read"), plan::stdout);
    }
}
