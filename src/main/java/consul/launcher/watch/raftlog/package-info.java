/// The state of this server's raft log: whether it is complete, whether it has stalled, and whether another cluster
/// would overwrite it.
@NullMarked
package consul.launcher.watch.raftlog;

import org.jspecify.annotations.NullMarked;
