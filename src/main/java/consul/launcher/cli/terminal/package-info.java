/// How the commands talk with a user: their arguments and questions, and their output for a [Terminal], a pipe or
/// `--json`.
@NullMarked
package consul.launcher.cli.terminal;

import org.jspecify.annotations.NullMarked;
