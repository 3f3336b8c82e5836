package consul.launcher.agent.api;

import consul.launcher.agent.config.ApiAddress;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.http.TcpProbe;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.host.process.RunningAgents;
import consul.launcher.host.process.RunningAgents.Agent;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Finds the address of a local agent's API: in the settings, by the agent's arguments, or by its open sockets.
public final class ApiLocator {

    private static final Path PROC = Path.of("/proc");
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    private ApiLocator() {}

    /// The address from the settings. Without that, the first address that an agent's arguments give, or else Consul's
    /// default.
    public static Address api(ConsulApiSettings settings, List<List<String>> agents) {
        return location(settings, agents).current();
    }

    /// As [#api], for an agent that may not be listening yet.
    public static ApiLocation location(ConsulApiSettings settings, List<List<String>> agents) {
        if (settings.address().isPresent()) {
            return ApiLocation.fixed(settings.address().get());
        }
        for (List<String> arguments : agents) {
            Optional<ApiAddress> api = ApiAddress.of(ExplicitSettings.of(arguments), settings.requiresTls());
            if (api.isPresent() && api.get().isTemplate()) {
                var search = new ApiSearch(PROC, agent -> isDefinedBy(agent, arguments), settings.requiresTls());
                return new ApiLocation(api.get().atLoopback(), search::find);
            }
            Optional<Address> literal = api.flatMap(ApiAddress::literal);
            if (literal.isPresent()) {
                return ApiLocation.fixed(literal.get());
            }
        }
        return ApiLocation.fixed(new Address.Tcp(settings.requiresTls(), "127.0.0.1", ConsulApiSettings.PORT));
    }

    /// For the operator: the address that the launcher passed to it, or else the address of the agent that uses this
    /// data directory.
    public static ApiLocation locationByData(ConsulApiSettings settings, Path data) {
        if (settings.address().isPresent()) {
            return ApiLocation.fixed(settings.address().get());
        }
        var search = new ApiSearch(PROC, agent -> uses(agent, data), settings.requiresTls());
        List<List<String>> agents = RunningAgents.all(PROC).stream()
                .filter(search.isWanted())
                .map(Agent::arguments)
                .toList();
        return new ApiLocation(api(settings, agents), search::find);
    }

    /// Arguments that `doctor` has planned may differ from the running agent's, so the data directory counts too.
    private static boolean isDefinedBy(Agent agent, List<String> arguments) {
        if (agent.arguments().equals(arguments)) {
            return true;
        }
        Optional<Path> data = ExplicitSettings.dataDirectory(arguments);
        return data.isPresent() && uses(agent, data.get());
    }

    /// Whether something takes connections at the address. Sends no request.
    public static boolean isOpen(Address api) {
        return switch (api) {
            case Address.Tcp tcp -> TcpProbe.connects(new InetSocketAddress(tcp.host(), tcp.port()), CONNECT_TIMEOUT);
            case Address.Unix(Path socket) -> Files.exists(socket);
        };
    }

    /// Whether `data` is the agent's data directory.
    public static boolean uses(Agent agent, Path data) {
        Optional<Path> named = ExplicitSettings.dataDirectory(agent.arguments());
        return named.isPresent() && agent.means(named.get(), data);
    }
}
