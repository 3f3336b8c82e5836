/// Snapshots of the cluster's state: taken from Consul, checked, and kept in a directory or an S3 bucket.
@NullMarked
package consul.launcher.operator.snapshot;

import org.jspecify.annotations.NullMarked;
