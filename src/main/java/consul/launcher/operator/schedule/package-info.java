/// Runs the leader's rounds, each of which may save a snapshot. Start reading at [SnapshotRound].
@NullMarked
package consul.launcher.operator.schedule;

import org.jspecify.annotations.NullMarked;
