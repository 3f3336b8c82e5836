/// The operator: a second process that knows the cluster and AWS. The launcher starts it when a duty is due, and
/// ends it when none is. Start at [Operator].
@NullMarked
package consul.launcher.operator;

import org.jspecify.annotations.NullMarked;
