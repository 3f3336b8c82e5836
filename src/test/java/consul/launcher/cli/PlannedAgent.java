package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.log.ScreenText;
import consul.launcher.common.settings.SecretSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Secret;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanResult;
import consul.launcher.start.plan.LaunchPlanner;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Plans an agent within a test's JVM, with directories in `home`.
///
/// @param ofFiles the values that the variables with a `_FILE` form had then, from either form
record PlannedAgent(Settings settings, LaunchPlanResult result, List<Object> ofFiles) {

    static PlannedAgent of(Path home, Map<String, String> variables) {
        return of(home, variables, "");
    }

    /// @param version what `consul version` prints
    static PlannedAgent of(Path home, Map<String, String> variables, String version) {
        CommandLine launcher = new CommandLine();
        launcher.help = new CommandRunner.Result(0, version);
        launcher.clock = InstantSource.fixed(Instant.EPOCH);
        Identity instance = CommandLine.instance("i-0123456789abcdef0", "eu-west-1", NetworkMode.HOST);
        launcher.identity = (_, _) -> new IdentityLookup.Found(instance);
        launcher.variables.put("CONSUL_DISABLE_PERM_MGMT", "true");
        launcher.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        launcher.variables.put("CONSUL_CONFIG_DIR", home.toString());
        launcher.variables.putAll(variables);
        LauncherContext context = launcher.context(Path.of("/proc"), home.resolve("etc"), "");
        List<Object> ofFiles = new ArrayList<>();
        for (Variable<?> variable : Variables.all()) {
            if (variable.hasFileForm()) {
                context.settings()
                        .environment()
                        .readEitherForm(variable)
                        .value()
                        .ifPresent(ofFiles::add);
            }
        }
        return new PlannedAgent(context.settings(), new LaunchPlanner(context).plan(List.of("agent")), ofFiles);
    }

    /// Consul's command line; empty if the start is refused.
    List<String> words() {
        return result instanceof LaunchPlan plan ? plan.invocation().execution().words() : List.of();
    }

    List<String> secrets() {
        List<String> values = new ArrayList<>();
        for (Secret secret :
                SecretSettings.read(settings.environment(), (_, _) -> true).secrets()) {
            values.add(secret.value());
        }
        settings.consulApi().readToken().value().ifPresent(values::add);
        return values;
    }

    /// Errors and warnings.
    List<String> messages() {
        List<String> lines = new ArrayList<>();
        result.problems().forEach(found -> lines.add(found.problem().line()));
        switch (result) {
            case LaunchPlan plan -> lines.addAll(plan.warnings());
            case LaunchPlanResult.Refused refused -> lines.addAll(refused.details());
        }
        return lines;
    }

    PlannedAgent starts() {
        assertEquals(List.of(), result.problems());
        return this;
    }

    PlannedAgent isRefused() {
        assertEquals(List.of(), words());
        return this;
    }

    /// Shows that one message has all these parts on the screen.
    PlannedAgent says(String... parts) {
        boolean found = messages().stream()
                .map(ScreenText::line)
                .anyMatch(line -> Stream.of(parts).allMatch(line::contains));
        assertTrue(found, () -> List.of(parts) + " is not in " + messages());
        return this;
    }
}
