/// The leader's duty for ACLs: it creates the agent's and the default token, and their policies.
@NullMarked
package consul.launcher.operator.acl;

import org.jspecify.annotations.NullMarked;
