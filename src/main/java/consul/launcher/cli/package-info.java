/// The `consul-launcher` command: `Launcher` picks the subcommand, and each subcommand has a class.
@NullMarked
package consul.launcher.cli;

import org.jspecify.annotations.NullMarked;
