package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Fails if a step of the recipe for a variable, in CONTRIBUTING.md, was left out.
final class AgentVariablesTest {

    /// A variable gets the first of these that its type accepts.
    private static final List<String> SAMPLES = List.of("never", "3", "15m", "true");

    @TempDir
    private Path home;

    @Test
    void eachVariableOfTheContainerAndTheAgentDeclaresWhatAWrongValueDoes() {
        List<Variable<?>> undeclared = Stream.of(Part.CONTAINER, Part.AGENT)
                .flatMap(part -> Variables.of(part).stream())
                .filter(variable -> variable.ifWrong().isEmpty() && canBeWrong(variable))
                .toList();

        assertEquals(List.of(), undeclared, "add ifWrong or ifWrongEndStart to the declaration");
    }

    private static boolean canBeWrong(Variable<?> variable) {
        String nonsense = "'= " + Environment.UNREADABLE;
        return new Environment(Map.of(variable.name(), nonsense)).isWrong(variable);
    }

    static Stream<Variable<?>> variablesWithAFlag() {
        return Variables.of(Part.AGENT).stream()
                .filter(variable -> new AgentSettings(new Environment(Map.of(variable.name(), "x"))).isSet(variable));
    }

    @ParameterizedTest
    @MethodSource("variablesWithAFlag")
    void becomesAFlagThatThePlanShows(Variable<?> variable) throws IOException {
        Path self = Files.createDirectories(home.resolve("proc/self"));
        Files.writeString(self.resolve("status"), Files.readString(Path.of("/proc/self/status")));

        List<String> lines = (plan(variable, "agent") + plan(variable, "agent", "-server"))
                .lines()
                .filter(line -> line.matches(".*  variable .*" + variable.name() + ".*"))
                .toList();

        assertFalse(lines.isEmpty(), "add a rule to AgentCommandBuilder.rules");
        assertTrue(lines.stream().noneMatch(line -> line.contains("***")), lines::toString);
    }

    private String plan(Variable<?> variable, String... command) {
        var launcher = new CommandLine();
        launcher.identity = (_, _) ->
                new IdentityLookup.Found(CommandLine.instance("i-0123456789abcdef0", "eu-west-1", NetworkMode.HOST));
        launcher.variables.putAll(Map.of("TAG_KEY", "Role", "TAG_VALUE", "consul", "CONSUL_DISABLE_PERM_MGMT", "1"));
        launcher.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        launcher.variables.put("CONSUL_CONFIG_DIR", home.resolve("config").toString());
        launcher.variables.put(variable.name(), sampleOf(variable));
        assertEquals(0, launcher.run(home, "", "plan", command), launcher.err::toString);
        return launcher.out.toString();
    }

    private static String sampleOf(Variable<?> variable) {
        return SAMPLES.stream()
                .filter(sample -> !new Environment(Map.of(variable.name(), sample)).isWrong(variable))
                .findFirst()
                .orElseThrow(() -> new AssertionError("add a value of " + variable + " to SAMPLES"));
    }
}
