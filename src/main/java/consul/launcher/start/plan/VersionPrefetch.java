package consul.launcher.start.plan;

import consul.launcher.agent.config.AgentArguments;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.host.container.ContainerCommand;
import consul.launcher.start.context.LauncherContext;
import java.time.Duration;
import java.util.List;

/// Runs `consul version` on another thread while a launch is planned, since it takes a sixth of a start. The context's
/// runner keeps the answer for the planner.
///
/// Only for a supervised start, where the container's limits on memory and threads already allow for the JVM
/// and a Consul process at once. In exec mode the limits may be too tight for the extra process.
public final class VersionPrefetch implements AutoCloseable {

    /// An interrupted thread only has to kill its command.
    private static final Duration LONGEST_CLOSE = Duration.ofSeconds(1);

    private final Thread thread;

    private VersionPrefetch(LauncherContext context) {
        this.thread = Thread.ofPlatform().daemon().name("version").unstarted(() -> ask(context));
    }

    /// Runs the command only if the planner is likely to need the version. Otherwise the result does nothing.
    ///
    /// @param arguments the container's arguments
    public static VersionPrefetch start(List<String> arguments, LauncherContext context) {
        return willBeAsked(arguments, context.settings()) ? start(context) : new VersionPrefetch(context);
    }

    public static VersionPrefetch start(LauncherContext context) {
        var prefetch = new VersionPrefetch(context);
        try {
            prefetch.thread.start();
        } catch (OutOfMemoryError e) {
            // The limit on threads is reached. The planner runs the command itself.
        }
        return prefetch;
    }

    /// Whether the planner will ask for the version: it does for a server, and for the settings below, whose
    /// effect depends on the version. This is a guess, made before Consul's configuration is read. A wrong
    /// guess only costs time.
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
                || settings.agent().value(Variables.CONSUL_RPC_CLIENT_TIMEOUT).isPresent()
                || settings.security().managesAcls()
                || TlsPlanner.isAskedFor(settings.environment());
    }

    private void ask(LauncherContext context) {
        try {
            var _ = ConsulVersion.ask(context.runner());
        } catch (RuntimeException | Error e) {
            // The planner gets the same failure or asks again.
        }
    }

    /// Ends a command that still runs, as when the start was refused.
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(LONGEST_CLOSE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
