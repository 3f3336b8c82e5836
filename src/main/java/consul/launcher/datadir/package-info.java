/// Reads Consul's own files in a data directory: the node name and the datacenter that they were written under.
@NullMarked
package consul.launcher.datadir;

import org.jspecify.annotations.NullMarked;
