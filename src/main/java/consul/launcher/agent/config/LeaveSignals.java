package consul.launcher.agent.config;

import consul.launcher.common.text.Booleans;

/// The stop signals on which Consul, by its own settings, leaves its cluster.
///
/// @param isCertain whether the whole configuration could be read
public record LeaveSignals(boolean onTerminate, boolean onInterrupt, boolean isCertain) {

    /// By default a client leaves on both, and a server on neither.
    public static LeaveSignals of(ExplicitSettings settings, boolean isServer) {
        boolean onTerminate =
                settings.value("leave_on_terminate").flatMap(Booleans::ofGo).orElse(!isServer);
        boolean skipsOnInterrupt = settings.value("skip_leave_on_interrupt")
                .flatMap(Booleans::ofGo)
                .orElse(isServer);
        return new LeaveSignals(onTerminate, !skipsOnInterrupt, settings.isComplete());
    }

    public boolean mayContain(String signal) {
        return !isCertain || contains(signal);
    }

    public boolean contains(String signal) {
        return (onTerminate && signal.equals("TERM")) || (onInterrupt && signal.equals("INT"));
    }
}
