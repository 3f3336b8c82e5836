/// Whether the local agent works. An [AgentObservation] is the result of one poll, and [Readiness] decides from it
/// whether the agent is ready. [ConditionProbe] finds out why it isn't, and [HealthCheck] decides the answer of
/// `health`.
@NullMarked
package consul.launcher.watch.health;

import org.jspecify.annotations.NullMarked;
