/// Why an agent has never had a leader: the mistakes of a first start that its settings and its gossip pool show.
@NullMarked
package consul.launcher.watch.formation;

import org.jspecify.annotations.NullMarked;
