/// The restarts of a client's Consul. [ClientPoll] finds the faults that a restart ends, and [ClientRestarts] bounds
/// the restarts.
@NullMarked
package consul.launcher.watch.client;

import org.jspecify.annotations.NullMarked;
