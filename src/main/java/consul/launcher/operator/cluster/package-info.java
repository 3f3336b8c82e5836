/// The one observer of the cluster, and the facts that it gathers for all policies.
@NullMarked
package consul.launcher.operator.cluster;

import org.jspecify.annotations.NullMarked;
