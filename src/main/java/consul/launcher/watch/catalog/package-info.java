/// Whether the catalog's entry for this node matches the agent.
@NullMarked
package consul.launcher.watch.catalog;

import org.jspecify.annotations.NullMarked;
