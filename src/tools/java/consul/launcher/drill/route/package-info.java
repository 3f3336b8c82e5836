/// Plays `docs/move.md` and `docs/upgrade.md` by their own commands: from the script to the newest Consul, and back.
@NullMarked
package consul.launcher.drill.route;

import org.jspecify.annotations.NullMarked;
