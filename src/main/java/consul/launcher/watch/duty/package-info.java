/// When the operator is needed: the duties that are configured, the [AgentState] that the polls have shown over time,
/// and the [WakeRule] that decides from both.
@NullMarked
package consul.launcher.watch.duty;

import org.jspecify.annotations.NullMarked;
