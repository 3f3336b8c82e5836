/// The commands `ready`, `wait` and `health`, and the surveys by which they and the other commands find out whether the
/// agent works, and why it has no leader.
@NullMarked
package consul.launcher.cli.health;

import org.jspecify.annotations.NullMarked;
