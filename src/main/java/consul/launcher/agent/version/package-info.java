/// The version of the Consul binary, and what differs between Consul's releases. Start at [ConsulTrait].
@NullMarked
package consul.launcher.agent.version;

import org.jspecify.annotations.NullMarked;
