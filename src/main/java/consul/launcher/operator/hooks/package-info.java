/// Answers the lifecycle hooks of a server's autoscaling group.
@NullMarked
package consul.launcher.operator.hooks;

import org.jspecify.annotations.NullMarked;
