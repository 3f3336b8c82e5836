/// Clients of the EC2 and Auto Scaling APIs: signed queries, their results, and what errors mean.
@NullMarked
package consul.launcher.operator.aws;

import org.jspecify.annotations.NullMarked;
