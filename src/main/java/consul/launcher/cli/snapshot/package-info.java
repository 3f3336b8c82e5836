/// The command `snapshot`, which saves, lists, inspects and restores snapshots, and the age of the newest one for the
/// other commands.
@NullMarked
package consul.launcher.cli.snapshot;

import org.jspecify.annotations.NullMarked;
