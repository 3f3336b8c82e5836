/// The command `status`, which gathers the state of the whole cluster and prints it as text or JSON.
@NullMarked
package consul.launcher.cli.status;

import org.jspecify.annotations.NullMarked;
