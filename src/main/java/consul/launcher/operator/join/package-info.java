/// Finds the servers by their tag, and joins the agent to them.
@NullMarked
package consul.launcher.operator.join;

import org.jspecify.annotations.NullMarked;
