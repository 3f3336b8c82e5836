/// A launch: from the container's arguments to a plan, and from the plan to a running Consul. Start at [RunCommand].
@NullMarked
package consul.launcher.launch;

import org.jspecify.annotations.NullMarked;
