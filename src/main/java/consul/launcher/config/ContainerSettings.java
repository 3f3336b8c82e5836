package consul.launcher.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The variables of the official script and the launcher's own about how Consul is run.
///
/// @param bind whole flags or a bare address, as `client`
/// @param localConfig JSON; may hold secrets
/// @param user a number or a name, as `group`
/// @param stopTimeout how long Consul has to end after a stop signal before it is killed
/// @param dataDirectoryWait how long an agent waits for a data directory that another one uses
public record ContainerSettings(
        Optional<String> bind,
        Optional<String> bindInterface,
        Optional<String> client,
        Optional<String> clientInterface,
        Sourced<Path> dataDirectory,
        Sourced<Path> configDirectory,
        Optional<String> localConfig,
        boolean managesPermissions,
        Optional<String> user,
        Optional<String> group,
        boolean allowsPrivilegedPorts,
        Mode mode,
        Duration stopTimeout,
        Duration dataDirectoryWait) {

    /// How an agent is run; every other command is always exec'd.
    public enum Mode {
        /// Consul is the launcher's child.
        SUPERVISE,
        /// Consul takes the launcher's place.
        EXEC
    }

    /// Where the text of `CONSUL_LOCAL_CONFIG` goes, in the configuration directory.
    public static final String LOCAL_CONFIG_FILE = "local.json";

    /// Below the 30 s that ECS gives a container by default (`stopTimeout`).
    private static final Duration DEFAULT_STOP_TIMEOUT = Duration.ofSeconds(25);

    /// Covers an ECS deployment: the new task's first health checks, the 300 s for which a load balancer drains the old
    /// task by default, and a `stopTimeout` of 120 s.
    private static final Duration DEFAULT_DATA_DIRECTORY_WAIT = Duration.ofMinutes(10);

    /// Reads the variables; what is wrong goes to `problems`, with a usable value in its place.
    public static ContainerSettings from(Environment environment, Consumer<Problem> problems) {
        Stream.of("CONSUL_BIND", "CONSUL_CLIENT", "CONSUL_DATA_DIR", "CONSUL_CONFIG_DIR")
                .forEach(name -> environment.unreadable(name).ifPresent(problems));
        Mode mode = environment
                .choice("CONSUL_LAUNCHER_MODE", Mode.class, "set it to supervise (the default) or exec", problems)
                .orElse(Mode.SUPERVISE);
        Optional<Duration> stopTimeout = environment.read(
                "CONSUL_STOP_TIMEOUT",
                value -> Durations.timeout(Environment.word(value)),
                "give seconds, such as 25s, fewer than the container has",
                // It has no effect on a command that has taken the launcher's place.
                mode == Mode.EXEC ? _ -> {} : problems);
        Optional<Duration> dataDirectoryWait = environment.read(
                "CONSUL_DATA_DIR_WAIT",
                value -> Durations.parse(Environment.word(value)),
                "give a time such as 10m, or 0 for no wait",
                problems);
        return new ContainerSettings(
                environment.get("CONSUL_BIND"),
                environment.get("CONSUL_BIND_INTERFACE"),
                environment.get("CONSUL_CLIENT"),
                environment.get("CONSUL_CLIENT_INTERFACE"),
                directory(environment, "CONSUL_DATA_DIR", "/consul/data"),
                directory(environment, "CONSUL_CONFIG_DIR", "/consul/config"),
                environment.get("CONSUL_LOCAL_CONFIG"),
                !environment.isSet("CONSUL_DISABLE_PERM_MGMT"),
                environment.get("CONSUL_UID"),
                environment.get("CONSUL_GID"),
                environment.isSet("CONSUL_ALLOW_PRIVILEGED_PORTS"),
                mode,
                stopTimeout.orElse(DEFAULT_STOP_TIMEOUT),
                dataDirectoryWait.orElse(DEFAULT_DATA_DIRECTORY_WAIT));
    }

    private static Sourced<Path> directory(Environment environment, String name, String otherwise) {
        return environment
                .get(name)
                .map(value -> new Sourced<>(Path.of(value), Origin.variable(name)))
                .orElseGet(() -> new Sourced<>(Path.of(otherwise), Origin.byDefault("the official image's " + name)));
    }
}
