package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Scenario.Outcome;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files that earlier releases wrote, and settings that they took.
final class EarlierReleasesProcessIT extends WithScenario {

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
    @NeedsRoot
    void doesNotStartWithFormerSecretsThatItCannotRemove() throws IOException {
        formerConfiguration();
        scenario.owned(Scenario.CONSUL_UID, Scenario.CONSUL_GID)
                .prepared("mount --bind -o ro " + scenario.config() + " " + scenario.config());

        Outcome outcome = scenario.run("agent").exits(1);

        outcome.assertOneError("launcher-secrets.json", "remove it yourself");
        assertEquals(List.of(), outcome.calls("consul"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://u:HUNTER2@127.0.0.1:1", "u:@HUNTER2@127.0.0.1:1", "127.0.0.1:1/?token=HUNTER2"})
    void startsWithASecretInTheAgentsAddress(String address) {
        Outcome outcome = scenario.with("CONSUL_HTTP_ADDR", address).run("agent");

        outcome.exits(0).assertTells("[WARN]", "CONSUL_HTTP_ADDR", "ignored");
        assertFalse(outcome.stderr().contains("HUNTER2"), outcome::toString);
        try (Running ready = scenario.startLauncher("ready")) {
            assertTrue(ready.await().stdout().contains("no answer from http://127.0.0.1:1:"), ready::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    void namesItsOwnVariableForJvmOptions(String variable) {
        scenario.with(variable, "-Xmx64m");
        scenario.run("agent").exits(0).assertTells("[WARN]", " " + variable, "CONSUL_LAUNCHER_JVM_OPTIONS");

        Outcome quiet = scenario.with("CONSUL_LAUNCHER_JVM_OPTIONS", "").run("agent");
        assertFalse(quiet.stderr().contains(variable), quiet::toString);
    }

    @Test
    void printsHclWithoutASecretForPrograms() {
        try (Running plan = scenario.startLauncher(
                "plan", "--json", "agent", "-hcl", "ports { dns = 53 }", "-hcl=encrypt = \"HUNTER2\"")) {
            String json = plan.await().exits(0).stdout();

            assertEquals(2, json.split("dns = 53", -1).length - 1, "in argv and in flags: " + json);
            assertFalse(json.contains("HUNTER2"), json);
        }
    }
}
