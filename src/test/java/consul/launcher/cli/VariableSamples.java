package consul.launcher.cli;

import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The variables that become flags, each with a sample value. They come from the declarations, so that a new variable
/// is tested without an entry here.
final class VariableSamples {

    /// For `@MethodSource`.
    static final String WITH_A_FLAG = "consul.launcher.cli.VariableSamples#withAFlag";

    /// A variable gets the first of these that its type accepts.
    private static final List<String> VALUES = List.of("never", "3", "15m", "true");

    private VariableSamples() {}

    static Stream<Variable<?>> withAFlag() {
        return Variables.of(Part.AGENT).stream()
                .filter(variable -> new AgentSettings(new Environment(Map.of(variable.name(), "x"))).isSet(variable));
    }

    /// A launcher on EC2 that has the variable's sample, and its directories in `home`.
    static CommandLine launcherWith(Variable<?> variable, Path home) {
        var launcher = new CommandLine();
        launcher.identity = (_, _) ->
                new IdentityLookup.Found(CommandLine.instance("i-0123456789abcdef0", "eu-west-1", NetworkMode.HOST));
        launcher.variables.putAll(Map.of("TAG_KEY", "Role", "TAG_VALUE", "consul", "CONSUL_DISABLE_PERM_MGMT", "1"));
        launcher.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        launcher.variables.put("CONSUL_CONFIG_DIR", home.toString());
        launcher.variables.put(variable.name(), sampleOf(variable));
        return launcher;
    }

    private static String sampleOf(Variable<?> variable) {
        return VALUES.stream()
                .filter(sample -> !new Environment(Map.of(variable.name(), sample)).isWrong(variable))
                .findFirst()
                .orElseThrow(() -> new AssertionError("add a value of " + variable + " to VariableSamples.VALUES"));
    }
}
