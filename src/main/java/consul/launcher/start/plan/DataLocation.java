package consul.launcher.start.plan;

import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.Flag;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.host.container.ContainerCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// An agent's data directory.
///
/// @param ofConsul empty if Consul gets no data directory
/// @param configured that of `CONSUL_DATA_DIR`
record DataLocation(Optional<Path> ofConsul, Path configured) {

    /// Reads the command line as Consul will read it.
    ///
    /// @param addressFlags those of `CONSUL_BIND` and `CONSUL_CLIENT`, which may hold any flag
    static DataLocation of(ContainerCommand command, ContainerSettings settings, List<Flag> addressFlags) {
        Path configured = settings.dataDirectory().value();
        List<String> arguments = new ArrayList<>();
        if (command.kind() == ContainerCommand.Kind.AGENT) {
            arguments.add("-data-dir=" + configured);
            arguments.addAll(Flag.wordsOf(addressFlags));
        }
        arguments.addAll(command.flags());
        return new DataLocation(ExplicitSettings.dataDirectory(arguments), configured);
    }

    Path directory() {
        return ofConsul.orElse(configured);
    }
}
