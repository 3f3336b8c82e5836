package consul.launcher.start.plan;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.host.container.ConfigFile;
import consul.launcher.host.container.ConfigWriter;
import consul.launcher.host.container.ContainerCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Tells which files in the configuration directory are a command's own, since another agent may share the directory.
public record OwnConfiguration(ContainerCommand command, Settings settings) {

    /// What `local.json` will hold after the set-up; empty if it stays as it is.
    public Optional<String> localJson() {
        Optional<String> given = settings.container().localConfig();
        Path file = directory().resolve(ContainerSettings.LOCAL_CONFIG_FILE);
        boolean isRemoved = given.isEmpty() && ConfigFile.isUnchanged(file) && new ConfigFile(file, writer()).isOwn();
        return isRemoved ? Optional.of("") : given;
    }

    ConfigWriter writer() {
        Path data = DataLocation.of(command, settings.container(), List.of()).directory();
        return switch (command.kind()) {
            case AGENT, EXPLICIT_AGENT -> new ConfigWriter(describeAgent(), data);
            case OTHER -> new ConfigWriter(ConfigWriter.WRAPPER, data);
            case CONSUL -> ConfigWriter.NO_AGENT;
        };
    }

    /// Ignores the stored `local.json`, which may be another agent's, and `node_name`, which may go with its variable.
    private String describeAgent() {
        String localJson = settings.container().localConfig().orElse("");
        var explicit = ExplicitSettings.read(command.flags(), List.of(), directory(), Optional.of(localJson));
        Optional<AgentRole> role = new ConfiguredAgent(settings.agent(), explicit).role();
        String node = explicit.value("-node").map(name -> " -node=" + name).orElse("");
        return role.orElse(AgentRole.CLIENT).name().toLowerCase(Locale.ROOT) + node;
    }

    private Path directory() {
        return settings.container().configDirectory().value();
    }
}
