package consul.launcher.start.plan;

import consul.launcher.agent.command.ConsulVersion;
import consul.launcher.agent.config.AgentArguments;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.host.container.ContainerCommand;
import consul.launcher.start.context.LauncherContext;
import java.util.List;

/// Runs `consul version` on another thread while a launch is planned, since it takes a sixth of a start. The context's
/// runner keeps the answer for the planner.
///
/// Only for a supervised start, whose limits must hold the JVM and a Consul at once. Those of exec mode may be tighter.
public final class VersionPrefetch {

    private VersionPrefetch() {}

    /// @param arguments the container's arguments
    public static void start(List<String> arguments, LauncherContext context) {
        if (!willBeAsked(arguments, context.settings())) {
            return;
        }
        try {
            Thread.ofPlatform().daemon().name("version").start(() -> ask(context));
        } catch (OutOfMemoryError e) {
            // The limit on threads is reached. The start goes on, only slower.
        }
    }

    /// A guess, made before Consul's configuration is read. A wrong guess only costs time.
    static boolean willBeAsked(List<String> arguments, Settings settings) {
        // Consul's help isn't needed to recognise an agent.
        ContainerCommand command = ContainerCommand.parse(arguments, _ -> "");
        AgentArguments flags = AgentArguments.parse(command.flags());
        if (command.kind() != ContainerCommand.Kind.AGENT || flags.isDev() || flags.asksForHelp()) {
            return false;
        }
        return command.flags().contains("-server")
                || settings.agent().server().orElse(false)
                || settings.agent().value(Variables.CONSUL_RECONNECT_TIMEOUT).isPresent()
                || settings.security().managesAcls()
                || TlsPlanner.isAskedFor(settings.environment());
    }

    private static void ask(LauncherContext context) {
        try {
            var _ = ConsulVersion.ask(context.runner());
        } catch (RuntimeException | Error e) {
            // The planner asks again, and reports the failure.
        }
    }
}
