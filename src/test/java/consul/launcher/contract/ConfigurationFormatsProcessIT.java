package consul.launcher.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import consul.launcher.contract.Scenario.Outcome;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An agent starts with a configuration directory of each format.
final class ConfigurationFormatsProcessIT extends WithScenario {

    /// All that formats 1 to 8 have in a configuration directory.
    private void formerConfiguration() throws IOException {
        Path config = scenario.config();
        Files.writeString(scenario.localConfig(), "{}");
        Files.writeString(config.resolve(".local.json.launcher"), "2 a3a6bf43\n");
        Files.writeString(config.resolve("launcher-secrets.json"), "{\"acl\":{\"tokens\":{\"agent\":\"earlier\"}}}");
        Files.writeString(config.resolve("launcher-checks.json"), "{}");
        Files.writeString(Files.createDirectory(config.resolve("launcher-tls")).resolve("key.pem"), "earlier");
    }

    @Test
    void startsWithTheSecretsOfItsVariablesAndKeepsOnlyLocalJson() throws IOException {
        formerConfiguration();
        scenario.with("CONSUL_ACL_AGENT_TOKEN", "a long phrase").with("CONSUL_LAUNCHER_MODE", "exec");

        scenario.run("agent").exits(0);

        assertEquals(List.of(scenario.localConfig()), Unchecked.list(scenario.config()));
        String secrets = Files.readString(scenario.generated().file("secrets.json"));
        assertTrue(secrets.contains("\"a long phrase\""), secrets);
    }

    @Test
    void startsWithFilesWhoseAttributeOfFormat8NamesAnotherAgent() throws IOException {
        formerConfiguration();
        assumeTrue(Files.getFileStore(scenario.config()).supportsFileAttributeView("user"));
        for (Path file : List.of(scenario.localConfig(), scenario.config().resolve("launcher-secrets.json"))) {
            Files.setAttribute(file, "user:consul-launcher.writer", UTF_8.encode("(dev=801,ino=2)\nclient -node=web"));
        }
        scenario.with("CONSUL_LOCAL_CONFIG", "{\"datacenter\": \"west\"}").with("CONSUL_LAUNCHER_MODE", "exec");

        scenario.run("agent").exits(0);

        assertEquals(List.of(scenario.localConfig()), Unchecked.list(scenario.config()));
        assertTrue(Files.readString(scenario.localConfig()).contains("west"));
    }

    @Test
    @NeedsRoot
    void doesNotStartWithFormerSecretsThatItCannotRemove() throws IOException {
        formerConfiguration();
        scenario.owned(Scenario.CONSUL_UID, Scenario.CONSUL_GID)
                .prepared("mount --bind -o ro " + scenario.config() + " " + scenario.config());

        Outcome outcome = scenario.run("agent").exits(1);

        outcome.assertOneError("launcher-secrets.json", "remove it yourself");
        assertEquals(List.of(), outcome.calls("consul"));
    }
}
