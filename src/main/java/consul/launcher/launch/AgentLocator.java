package consul.launcher.launch;

import consul.launcher.command.ApiAddress;
import consul.launcher.command.ExplicitSettings;
import consul.launcher.config.ConsulApiSettings;
import consul.launcher.config.ConsulApiSettings.Address;
import consul.launcher.process.RunningAgents;
import consul.launcher.process.RunningAgents.Agent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Finds the API and the data of the agent that runs here.
public final class AgentLocator {

    private AgentLocator() {}

    /// The address in the settings, else the first that an agent's arguments lead to, else Consul's default.
    public static Address api(ConsulApiSettings settings, List<List<String>> agents) {
        return settings.address()
                .or(() -> agents.stream()
                        .map(arguments -> ApiAddress.of(arguments, settings.requiresTls()))
                        .flatMap(Optional::stream)
                        .findFirst())
                .orElseGet(() -> new Address.Tcp(settings.requiresTls(), "127.0.0.1", ConsulApiSettings.PORT));
    }

    /// The same for a command that replaces the whole state of a cluster: refuses to choose among several agents.
    public static Address onlyApi(ConsulApiSettings settings, List<List<String>> agents) {
        if (settings.address().isEmpty() && agents.size() > 1) {
            throw new LaunchException(
                    LaunchException.FAILED,
                    agents.size() + " agents run here: set CONSUL_HTTP_ADDR to the address of the one that is meant");
        }
        return api(settings, agents);
    }

    /// The arguments of the agents that run here; only of the one with the configured data directory, if there is one:
    /// with the host's process ids those of other containers are seen too.
    public static List<List<String>> running(LauncherContext context) {
        Path configured = context.settings().container().dataDirectory().value();
        List<Agent> all = RunningAgents.all(context.proc());
        List<Agent> own = all.stream().filter(agent -> uses(agent, configured)).toList();
        return (own.isEmpty() ? all : own).stream().map(Agent::arguments).toList();
    }

    static boolean uses(Agent agent, Path data) {
        return ExplicitSettings.dataDirectory(agent.arguments())
                .filter(its -> agent.means(its, data))
                .isPresent();
    }

    /// The data directory in which the launcher that supervises a server keeps its recovery: that of the only agent
    /// that runs here, if there is a recovery in it, else the configured one.
    public static Path dataDirectory(Path configured, Path proc) {
        List<Path> kept = RunningAgents.arguments(proc).stream()
                .map(ExplicitSettings::dataDirectory)
                .flatMap(Optional::stream)
                .filter(data -> Files.isDirectory(data.resolve("launcher")))
                .distinct()
                .toList();
        return kept.size() == 1 ? kept.getFirst() : configured;
    }
}
