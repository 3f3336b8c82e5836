package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.container.CommandRunner;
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

    @ParameterizedTest
    @MethodSource(VariableSamples.WITH_A_FLAG)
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
        CommandLine launcher = VariableSamples.launcherWith(variable, home);
        launcher.help = new CommandRunner.Result(0, "Consul v1.22.0");
        assertEquals(0, launcher.run(home, "", "plan", command), launcher.err::toString);
        return launcher.out.toString();
    }
}
