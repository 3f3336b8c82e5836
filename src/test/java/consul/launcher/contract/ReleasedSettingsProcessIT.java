package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Scenario.Outcome;
import consul.launcher.testkit.Running;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Settings that 0.12.0 takes, and output that programs rely on.
final class ReleasedSettingsProcessIT extends WithScenario {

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
