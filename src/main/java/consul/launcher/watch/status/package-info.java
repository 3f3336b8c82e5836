/// The state of a cluster for whoever is on call. [ClusterStatus] is what the command `status` shows, and [StatusLine]
/// logs the line that the CloudWatch alarms read. Both use the same [AlarmFacts], and the [WriteProbe].
@NullMarked
package consul.launcher.watch.status;

import org.jspecify.annotations.NullMarked;
