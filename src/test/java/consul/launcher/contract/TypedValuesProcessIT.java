package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Scenario.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Variables as environment files pass them, where the starter script or the JVM's locale has a part.
final class TypedValuesProcessIT extends WithScenario {

    @Test
    void leavesNoJvmWhereTheModeIsInQuotes() {
        Outcome outcome = scenario.with("CONSUL_LAUNCHER_MODE", "\"exec\"\r").run("agent");

        assertEquals(outcome.launcherPid(), outcome.consul().pid());
    }

    @Test
    void takesOptionsForTheJvmInQuotes() {
        Path log = scenario.work().resolve("jvm.log");

        scenario.with("CONSUL_LAUNCHER_JVM_OPTIONS", "\"-Da=b -Xlog:gc:file=" + log + "\"\r")
                .run("agent")
                .exits(0);

        assertTrue(Files.exists(log));
    }

    @Test
    void startsWithoutOptionsForTheJvmThatAreNone() {
        Outcome outcome =
                scenario.with("CONSUL_LAUNCHER_JVM_OPTIONS", "-Da=b # ours").run("agent");

        outcome.exits(0).assertTells("[WARN]", "CONSUL_LAUNCHER_JVM_OPTIONS", "ignored");
    }

    @Test
    void namesVariablesWhoseNamesAShellDrops() {
        scenario.startedBy("env", "CONSUL_ENCRYPT = HUNTER2", "export TAG_KEY=a", "CONSUL_HTTP_TOKEN: HUNTER2=");

        Outcome outcome = scenario.run("agent").exits(0);

        for (String name : List.of("CONSUL_ENCRYPT", "TAG_KEY", "CONSUL_HTTP_TOKEN")) {
            outcome.assertTells("[WARN]", "write " + name + "=");
        }
        assertFalse(outcome.stderr().contains("HUNTER2"), outcome::toString);
    }

    @Test
    void keepsADataDirectoryWhoseNameEndsInAnInvisibleCharacter() {
        String data = scenario.data() + "\u00a0";
        scenario.with("CONSUL_DATA_DIR", data).prepared("mkdir '" + data + "'");

        assertEquals("-data-dir=" + data, scenario.run("agent").argv().get(1));
    }
}
