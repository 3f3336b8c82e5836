/// The command line of `consul-launcher`. [Launcher] picks the subcommand, whose class is named after it. `doctor`,
/// `health`, `recovery`, `snapshot` and `status` each have a package. `ready` and `wait` are with `health`, and `run`
/// is in `consul.launcher.start.launch`.
@NullMarked
package consul.launcher.cli;

import org.jspecify.annotations.NullMarked;
