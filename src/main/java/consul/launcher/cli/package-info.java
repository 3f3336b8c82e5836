/// The `consul-launcher` command: `Launcher` picks the subcommand, and each has classes for its work and its output.
@NullMarked
package consul.launcher.cli;

import org.jspecify.annotations.NullMarked;
