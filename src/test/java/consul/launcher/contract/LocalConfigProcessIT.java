package consul.launcher.contract;

import static consul.launcher.contract.Scenario.CONSUL;
import static consul.launcher.contract.Scenario.ownerAndMode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.contract.Scenario.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `local.json`, written from `CONSUL_LOCAL_CONFIG`: rule 9, and rule 1 for commands that start no agent.
final class LocalConfigProcessIT extends WithScenario {

    private static final String JSON = "{\"encrypt\": \"ÄÖ== \\u00e9\",\n  \"datacenter\": \"-n\"}";

    /// All files of the configuration directory, since with `-config-format` Consul reads all.
    private List<String> files() {
        return Stream.of(scenario.config().toFile().list()).sorted().toList();
    }

    private void assertWritten(String content) throws IOException {
        assertEquals(List.of("local.json"), files());
        assertEquals(content + "\n", Files.readString(scenario.localConfig()));
        if (NeedsRoot.Condition.isRoot()) {
            assertEquals(CONSUL + " 640", ownerAndMode(scenario.localConfig()));
        }
    }

    @Test
    @NeedsRoot
    @DisplayName("rule 9: it is written as it is, for Consul alone, in the place of any older file or link")
    void isWrittenAsItIs() throws IOException {
        Path elsewhere = Files.writeString(scenario.work().resolve("elsewhere"), "mine");
        Files.createSymbolicLink(scenario.localConfig(), elsewhere);
        scenario.with("CONSUL_LOCAL_CONFIG", JSON)
                .programs()
                .does("consul", "cat " + scenario.localConfig() + " || exit 9\n");

        Outcome outcome = scenario.run("agent", "-dev");

        assertWritten(JSON);
        assertEquals(JSON + "\n", outcome.stdout(), "as the Consul user reads it");
        assertFalse(Files.isSymbolicLink(scenario.localConfig()));
        assertEquals("mine", Files.readString(elsewhere));
        assertFalse(outcome.stderr().contains("ÄÖ=="), "secrets stay out of the log");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"consul agent -config-dir=%s", "sh -c true", "consul validate %s", "validate %s", "members", "-v"
            })
    @DisplayName("rules 1, 9: every command gets its local configuration, since a wrapper may start an agent")
    void isWrittenForEveryCommand(String command) throws IOException {
        scenario.with("CONSUL_LOCAL_CONFIG", "{}");

        Outcome outcome = scenario.runs(command.formatted(scenario.config())).exits(0);

        assertEquals(List.of(), outcome.lines("WARN"));
        assertWritten("{}");
    }

    @Test
    @NeedsRoot
    @DisplayName("rule 1: the directory is made for such a command, too, and an agent that it starts can read it")
    void isReadableForTheAgentOfAWrapper() {
        Path directory = scenario.home().resolve("new/config");
        scenario.with("CONSUL_CONFIG_DIR", directory.toString()).with("CONSUL_LOCAL_CONFIG", "{}");

        Outcome outcome = scenario.run("sh", "-c", "exec su-exec " + CONSUL + " cat " + directory + "/local.json");

        assertEquals("{}\n", outcome.stdout(), outcome::toString);
    }

    @Test
    @DisplayName("rule 1: a second command in the container of an agent, or one of the launcher's own, writes nothing")
    void isLeftAloneByOtherCommands() {
        scenario.with("CONSUL_LOCAL_CONFIG", "{}").programs().install("consul-launcher");
        scenario.run("agent", "-dev");
        List<String> before = scenario.tree();

        scenario.run("members");
        scenario.without("CONSUL_LOCAL_CONFIG").run("sh", "-c", "true");
        scenario.with("CONSUL_LOCAL_CONFIG", "{\"ui\": true}").run("consul-launcher", "plan", "agent");

        assertEquals(before, scenario.tree());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sh -c true                     | {"a": 1,}
            version                        | -n
            validate -config-format=json x | a = 1
            """)
    @DisplayName("rule 1: what is wrong with it stops only an agent; elsewhere it is one warning")
    void isNotWrittenWhereItIsBad(String command, String value) {
        Outcome outcome =
                scenario.with("CONSUL_LOCAL_CONFIG", value).runs(command).exits(0);

        assertEquals(1, outcome.stderrLines().size(), outcome::toString);
        outcome.assertTells("[WARN]", "CONSUL_LOCAL_CONFIG isn't written");
        assertEquals(List.of(), files());
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent -config-format=hcl", "validate -config-format hcl x", "sh -c true"})
    @DisplayName("rule 9: HCL is taken where Consul takes it, and where only a wrapper knows")
    void mayBeHclWhereConsulTakesIt(String command) throws IOException {
        scenario.with("CONSUL_LOCAL_CONFIG", "datacenter = \"x\" # here");

        scenario.runs(command).exits(0);

        assertWritten("datacenter = \"x\" # here");
    }

    /// Each kind of mistake is in the tests of `command`.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            agent -dev               | '{\n\n  a: 1}' | line 3, column 3
            agent -dev               | -n             | line 1, column
            consul agent             | [              | line 1, column
            agent -config-format=hcl | server = yes   | line 1, column 10
            """)
    @DisplayName("rule 9: what isn't a configuration is exit code 1 for an agent, with line and column")
    void isRefusedWhereItIsBad(String command, String value, String place) {
        scenario.with("CONSUL_LOCAL_CONFIG", value)
                .refuses(1, command.split(" "))
                .assertOneError("CONSUL_LOCAL_CONFIG", place);
    }

    @Test
    @DisplayName("rule 9: null is a configuration with nothing in it")
    void mayBeNull() {
        Outcome outcome = scenario.with("CONSUL_LOCAL_CONFIG", " null\n")
                .run("agent", "-dev")
                .exits(0);

        assertFalse(outcome.stderr().contains("could not be read"), outcome::toString);
        assertFalse(outcome.stderr().contains("is not valid JSON"), outcome::toString);
    }

    @Test
    @DisplayName("rule 9: it stays without its variable, as with the script")
    void staysWithoutItsVariable() throws IOException {
        scenario.with("CONSUL_LOCAL_CONFIG", "{}").run("agent", "-dev").exits(0);

        scenario.with("CONSUL_LOCAL_CONFIG", "").run("agent", "-dev").exits(0);
        scenario.without("CONSUL_LOCAL_CONFIG").run("agent").exits(0);

        assertWritten("{}");
    }
}
