/// What the cluster's servers say when each of them is asked, and the rules for which voters work and how many a leader
/// needs.
@NullMarked
package consul.launcher.agent.servers;

import org.jspecify.annotations.NullMarked;
