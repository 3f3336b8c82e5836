package consul.launcher.start.launch;

import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.Flag;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.text.Booleans;
import consul.launcher.common.text.WordSplitter;
import consul.launcher.common.variable.Origin;
import consul.launcher.host.container.ContainerCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Finds out whether an agent will log JSON. This runs before planning, because planning may already log or fail.
final class LogFormat {

    private LogFormat() {}

    /// @param arguments the container's arguments
    static boolean isJson(List<String> arguments, Settings settings) {
        // Consul's help isn't needed to recognise an agent.
        ContainerCommand command = ContainerCommand.parse(arguments, _ -> "");
        if (!command.startsAgent()) {
            return false;
        }
        String value = read(command, settings).value("-log-json", "log_json").orElse("");
        return Booleans.ofGo(value).orElse(false);
    }

    private static ExplicitSettings read(ContainerCommand command, Settings settings) {
        Path directory = settings.container().configDirectory().value();
        Optional<String> localJson = settings.container().localConfig();
        if (command.kind() == ContainerCommand.Kind.AGENT) {
            return ExplicitSettings.read(command.flags(), flagsInVariables(settings.container()), directory, localJson);
        }
        ExplicitSettings given = ExplicitSettings.of(command.flags());
        String named = given.value("-config-dir").orElse("");
        if (Path.of(named).equals(directory)) {
            return ExplicitSettings.read(command.flags(), List.of(), directory, localJson);
        }
        return given;
    }

    /// `CONSUL_BIND` and `CONSUL_CLIENT` may hold any flag.
    private static List<Flag> flagsInVariables(ContainerSettings settings) {
        return List.of(
                new Flag(words(settings.bind().orElse("")), Origin.variable(Variables.CONSUL_BIND.name())),
                new Flag(words(settings.client().orElse("")), Origin.variable(Variables.CONSUL_CLIENT.name())));
    }

    private static List<String> words(String text) {
        try {
            return WordSplitter.split(text);
        } catch (IllegalArgumentException e) {
            // The planner reports it.
            return List.of();
        }
    }
}
