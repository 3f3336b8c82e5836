/// The simulator of a cluster's outages: Consul, EC2 and a person on call around the launcher's real recovery, and the
/// tests that play its histories.
@NullMarked
package consul.launcher.operator.recovery.simulator;

import org.jspecify.annotations.NullMarked;
