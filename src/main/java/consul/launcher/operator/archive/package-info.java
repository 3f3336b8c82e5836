/// Reads, verifies and rewrites the archive format of Consul's snapshots, and exports their keys.
@NullMarked
package consul.launcher.operator.archive;

import org.jspecify.annotations.NullMarked;
