/// What every command of the launcher needs. [LauncherContext] has the settings, the streams and the clock.
/// [TargetAgent] finds the running agent and its data directory, and [LaunchException] ends a command with an exit
/// code.
@NullMarked
package consul.launcher.start.context;

import org.jspecify.annotations.NullMarked;
