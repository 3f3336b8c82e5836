package consul.launcher.cli;

import consul.launcher.common.http.RequestLog;
import consul.launcher.common.log.Log;
import consul.launcher.common.log.ResourceLimits;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// The launcher's entry point, which reads the real environment and ends the JVM.
public final class Main {

    private Main() {}

    public static void main(String[] args) {
        // No shutdown hook may delay this: an operator must stop writing as soon as its launcher is gone.
        Runtime.getRuntime().halt(run(List.of(args)));
    }

    /// Sends what belongs to the whole JVM to the log.
    private static void connectLog(Log log, Environment environment) {
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, thrown) -> log.bug("the thread '" + thread.getName() + "'", thrown));
        if (environment.valueOrDefault(Variables.CONSUL_LAUNCHER_DEBUG)) {
            RequestLog.writeTo(log::debug);
        }
    }

    private static int run(List<String> arguments) {
        try {
            Preload.start();
            LauncherContext context = LauncherContext.real(new Environment(System.getenv()));
            connectLog(context.log(), context.settings().environment());
            return new Launcher(context).run(arguments);
        } catch (Error e) {
            // The log itself couldn't be set up: it opens its jars and the time zones.
            String cause = ResourceLimits.explain(e, "setting up the log");
            System.err.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " [ERROR] launcher: " + cause);
            return LaunchException.UNAVAILABLE;
        }
    }
}
