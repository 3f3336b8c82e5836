package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.variable.Variable;
import consul.launcher.contract.Needs;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A real Consul judges the flags of each variable, since only Consul knows its keys.
@Needs(Needs.NAMESPACES)
final class AgentVariablesConsulIT {

    @TempDir
    private Path home;

    @ParameterizedTest
    @MethodSource(VariableSamples.WITH_A_FLAG)
    void consulStartsWithTheFlagsOf(Variable<?> variable) throws IOException {
        List<LaunchPlan> plans = List.of(plan(variable, "agent"), plan(variable, "agent", "-server"));

        for (LaunchPlan plan : plans) {
            try (Running consul = PlannedConsul.start(plan)) {
                PlannedConsul.awaitOutput(variable, consul, PlannedConsul.RUNNING);
            }
        }

        assertTrue(
                plans.stream().anyMatch(plan -> hasFlag(plan, variable) || needsNewerConsul(plan, variable)),
                "Consul got no flag of " + variable + ", and no note says 'not used: … Consul VERSION or newer'");
    }

    private LaunchPlan plan(Variable<?> variable, String... command) throws IOException {
        Path directory = Files.createTempDirectory(home, "agent");
        return PlannedConsul.plan(VariableSamples.launcherWith(variable, directory), directory, List.of(command));
    }

    /// One flag can come from several variables.
    private static boolean hasFlag(LaunchPlan plan, Variable<?> variable) {
        return plan.invocation().flags().stream()
                .anyMatch(flag -> flag.origin().describe().matches("variable .*\\b" + variable + "\\b.*"));
    }

    private static boolean needsNewerConsul(LaunchPlan plan, Variable<?> variable) {
        return plan.notes().stream().anyMatch(note -> note.matches(variable + " not used: .*Consul .* or newer"));
    }
}
