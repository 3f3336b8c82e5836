/// The command `recovery`, which shows the operator's recovery plan and orders it to be applied.
@NullMarked
package consul.launcher.cli.recovery;

import org.jspecify.annotations.NullMarked;
