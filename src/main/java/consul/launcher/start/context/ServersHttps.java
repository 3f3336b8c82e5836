package consul.launcher.start.context;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RunningConfig;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.TlsConfiguration;
import consul.launcher.common.settings.ConfiguredHttps;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Part;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds out whether the servers have HTTPS, for a command that can't read its agent's configuration: it runs in
/// another container, or as another user. Such a command must not send a token in plain text either.
///
/// @param agents the arguments of each agent that the command may refer to
record ServersHttps(Settings settings, List<List<String>> agents) {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// The variable that describes the servers' HTTPS, as in [TlsConfiguration#variables]; empty if none was
    /// found.
    Map<String, String> variables() {
        Map<String, String> found = byOwnConfiguration();
        if (!found.isEmpty()) {
            return found;
        }
        return askAgentForHttpsPort()
                .map(port -> ConfiguredHttps.withoutFiles(port).variables())
                .orElse(Map.of());
    }

    /// A container that shares the agent's volumes and variables has the same configuration.
    private Map<String, String> byOwnConfiguration() {
        ContainerSettings container = settings.container();
        var explicit = ExplicitSettings.read(
                List.of(), List.of(), container.configDirectory().value(), container.localConfig());
        boolean isServer = new ConfiguredAgent(settings.agent(), explicit).isServer();
        return new TlsConfiguration(explicit, Path.of("").toAbsolutePath()).variables(isServer);
    }

    /// Empty if there is no token to protect, or HTTPS is used anyway.
    private Optional<Integer> askAgentForHttpsPort() {
        // The command itself reports the problems of these settings.
        if (!settings.problems(Part.CONSUL_API).isEmpty()) {
            return Optional.empty();
        }
        ConsulApiSettings api = settings.consulApi().withTokenOfFile(_ -> {});
        ConsulApiSettings.Address address = ApiLocator.api(api, agents);
        if (!api.hasToken() || (address instanceof ConsulApiSettings.Address.Tcp tcp && tcp.https())) {
            return Optional.empty();
        }
        try {
            return httpsPortFrom(RunningConfig.ask(new ConsulClient(address, api, TIMEOUT)));
        } catch (TlsException e) {
            // The command's own client reports that.
            return Optional.empty();
        }
    }

    /// The agent's own HTTPS port, which the servers are expected to have too. A client with TLS but without
    /// that port doesn't show whether the servers have HTTPS, and neither does a failed request. In both cases
    /// the usual port is tried.
    private static Optional<Integer> httpsPortFrom(ApiAnswer<RunningConfig> answer) {
        Optional<Integer> usual = Optional.of(ConsulApiSettings.HTTPS_PORT);
        return switch (answer) {
            case Ok(RunningConfig agent) -> agent.port("https").or(() -> usual.filter(_ -> isClientWithTls(agent)));
            case Failed<?> _ -> usual;
        };
    }

    private static boolean isClientWithTls(RunningConfig agent) {
        return !agent.self().server() && agent.tls() != RunningConfig.RpcTls.OFF;
    }
}
