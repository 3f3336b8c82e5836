package consul.launcher.cli.doctor;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.Addresses;
import consul.launcher.agent.config.ApiExposure;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.watch.protection.ProtectionSetup;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The settings that Consul would have by a launch plan.
///
/// @param withFlags the user's settings, and the derived flags
/// @param withGenerated the user's settings, and the keys that the variables for secrets, ACLs and TLS set
record PlannedSettings(ExplicitSettings withFlags, ExplicitSettings withGenerated, boolean isServer) {

    /// Consul's default ports. A server has `grpc_tls` since Consul 1.14.
    private static final Map<String, Integer> DEFAULTS =
            Map.of("server", 8300, "serf_lan", 8301, "serf_wan", 8302, "http", 8500, "grpc_tls", 8503, "dns", 8600);

    static PlannedSettings of(LaunchPlan plan, ContainerSettings container) {
        Path config = container.configDirectory().value();
        var withFlags = ExplicitSettings.read(plan.agentArguments(), List.of(), config, container.localConfig());
        var withGenerated = plan.membership()
                .setup()
                .flatMap(ProtectionSetup::configuration)
                .orElse(withFlags);
        return new PlannedSettings(withFlags, withGenerated, plan.role().equals(Optional.of(AgentRole.SERVER)));
    }

    /// 0 or less if it is turned off.
    ///
    /// @param listener its key below `ports`
    int port(String listener) {
        boolean hasDefault = isServer || !listener.equals("grpc_tls");
        return withGenerated.port(listener, hasDefault ? DEFAULTS.getOrDefault(listener, 0) : 0);
    }

    /// The addresses of one of the listeners for applications. A text with a template stays whole.
    List<String> addresses(String listener) {
        String client = withFlags.value(ConsulOption.CLIENT).orElse(ApiExposure.LOOPBACK);
        String addresses = ownAddresses(listener).orElse(client);
        return addresses.contains("{{") ? List.of(addresses) : Addresses.words(addresses);
    }

    /// What `addresses` has for the listener, instead of `-client`.
    Optional<String> ownAddresses(String listener) {
        return withGenerated.value("addresses." + listener).filter(own -> !own.isBlank());
    }
}
