package consul.launcher.watch.protection;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.CertificateExpiry;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.Keyring;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The facts about an agent that are fixed at its start, and that its protections depend on.
///
/// @param variables the settings as the user gave them
/// @param settings the same, plus those that Consul's configuration implies, such as the tag in `-retry-join`
/// @param configuration all configuration that Consul reads, including what the launcher generates; empty if there is
///     no process to read it from
/// @param hasKeyring whether the data directory has gossip keys, which Consul uses without any setting
/// @param operatorObstacle why the supervising launcher starts no operator beside Consul; empty if it may start one
public record ProtectionSetup(
        Settings variables,
        Settings settings,
        AgentRole role,
        Start start,
        Optional<ExplicitSettings> configuration,
        Discovery discovery,
        boolean hasKeyring,
        Optional<String> operatorObstacle) {

    /// How Consul is started.
    public enum Start {
        /// As the launcher's child.
        SUPERVISED,
        /// By the launcher, which replaces itself with Consul.
        EXEC,
        /// By another entry point, such as `/bin/sh -c`.
        FOREIGN;

        public static Start by(ContainerSettings.Mode mode) {
            return mode == ContainerSettings.Mode.EXEC ? EXEC : SUPERVISED;
        }
    }

    public ProtectionSetup(
            Settings variables,
            AgentRole role,
            Start start,
            Optional<ExplicitSettings> configuration,
            Discovery discovery,
            boolean hasKeyring,
            Optional<String> operatorObstacle) {
        this(
                variables,
                variables.with(discovery.implied()),
                role,
                start,
                configuration,
                discovery,
                hasKeyring,
                operatorObstacle);
    }

    public static ProtectionSetup of(
            Settings variables,
            Start start,
            ExplicitSettings configuration,
            AgentRole role,
            Discovery discovery,
            Path data) {
        boolean hasKeyring = Files.exists(new Keyring(data).file());
        return new ProtectionSetup(
                variables, role, start, Optional.of(configuration), discovery, hasKeyring, Optional.empty());
    }

    /// The same agent with other values of some variables.
    public ProtectionSetup with(Map<String, String> values) {
        return new ProtectionSetup(
                variables.with(values), role, start, configuration, discovery, hasKeyring, operatorObstacle);
    }

    public ProtectionSetup withOperatorObstacle(Optional<String> obstacle) {
        return new ProtectionSetup(variables, settings, role, start, configuration, discovery, hasKeyring, obstacle);
    }

    public CertificateExpiry certificates() {
        return new CertificateExpiry(
                variables.environment(), configuration.orElseGet(() -> ExplicitSettings.of(List.of())));
    }

    /// Whether `CONSUL_SNAPSHOT_URL` is set, even to an invalid value.
    public boolean asksForSnapshots() {
        return variables.environment().has(Variables.CONSUL_SNAPSHOT_URL);
    }

    public boolean isServer() {
        return role == AgentRole.SERVER;
    }
}
