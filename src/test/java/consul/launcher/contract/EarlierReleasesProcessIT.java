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
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files that earlier releases wrote, and settings that they took.
final class EarlierReleasesProcessIT extends WithScenario {

    /// The bytes and times that a release left after a start with `CONSUL_LOCAL_CONFIG` and `CONSUL_ACL_AGENT_TOKEN`.
    private void configurationOf(String release) throws IOException {
        String local = "{\"node_name\":\"earlier\"}";
        String secrets = "{\"acl\":{\"tokens\":{\"agent\":\"earlier\"}}}\n";
        if (release.equals("f103fcc")) {
            write("local.json", local, "2026-12-25T01:23:07.051963536Z");
            write(".local.json.launcher", "23 bd14fa1d\n", "2026-12-25T01:23:07.047963536Z");
            write("launcher-secrets.json", secrets, "2026-12-25T01:23:07.051963536Z");
        } else {
            write("local.json", local + "\n", "2026-12-25T01:23:07.064816Z");
            write("launcher-secrets.json", secrets, "2026-12-25T01:23:07.353596Z");
        }
    }

    private void write(String name, String content, String modified) throws IOException {
        Path file = Files.writeString(scenario.config().resolve(name), content);
        Files.setLastModifiedTime(file, FileTime.from(Instant.parse(modified)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"f103fcc", "f3ecaa7"})
    void removesTheirFilesWhenTheVariablesAreGone(String release) throws IOException {
        configurationOf(release);

        scenario.run("agent").exits(0);

        assertEquals(List.of(), Unchecked.list(scenario.config()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"f103fcc", "f3ecaa7"})
    void keepsALocalConfigurationThatWasEdited(String release) throws IOException {
        configurationOf(release);
        Files.writeString(scenario.localConfig(), "{\"node_name\":\"changed\"}");

        scenario.run("agent").exits(0);

        assertTrue(Files.exists(scenario.localConfig()));
    }

    @Test
    void removesTheMarkerOfALocalConfigurationThatItReplaces() throws IOException {
        configurationOf("f103fcc");

        scenario.with("CONSUL_LOCAL_CONFIG", "{}").run("agent").exits(0);

        assertEquals(List.of(scenario.localConfig()), Unchecked.list(scenario.config()));
    }

    @Test
    void passesATokenWithBlanksOn() throws IOException {
        scenario.with("CONSUL_ACL_AGENT_TOKEN", "a long phrase").run("agent").exits(0);

        String secrets = Files.readString(scenario.config().resolve("launcher-secrets.json"));
        assertTrue(secrets.contains("\"a long phrase\""), secrets);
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
