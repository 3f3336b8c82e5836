/// The layout of the commands' output: wrapped and coloured on a [Terminal], and one plain line for each row in a pipe.
@NullMarked
package consul.launcher.cli.terminal;

import org.jspecify.annotations.NullMarked;
