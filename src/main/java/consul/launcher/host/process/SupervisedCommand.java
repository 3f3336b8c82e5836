package consul.launcher.host.process;

/// The command that a [Supervisor] runs. It gets the launcher's stdin, stdout and stderr.
public interface SupervisedCommand {

    /// The whole command and its environment, for the next start.
    ProcessBuilder process();

    /// Runs before the child gets HUP.
    default void beforeReload() {}

    /// Runs before each start but the first, while no child runs. May change the [#process].
    default void beforeRestart() {}
}
