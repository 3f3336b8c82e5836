/// What the polls and the stop both work with: the [WatchedAgent], and its threads.
@NullMarked
package consul.launcher.watch.context;

import org.jspecify.annotations.NullMarked;
