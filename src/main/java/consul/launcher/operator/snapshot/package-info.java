/// Snapshots of the cluster's state: taken from Consul, checked, and kept in a directory or an S3 bucket.
///
/// Start reading at `SnapshotRound`. `SnapshotPolicy` decides whether it takes a snapshot, and `RestorePolicy`
/// whether `LostClusterRestore` restores one.
@NullMarked
package consul.launcher.operator.snapshot;

import org.jspecify.annotations.NullMarked;
