/// What the launcher does while Consul runs. [AgentWatch] starts the [PollLoop], which checks the agent's readiness,
/// its ACL tokens and the termination of its instance. [HealthLoop] writes the file that answers the health check.
///
/// - `health`: the rules for readiness and the health check
/// - `raftlog`: whether this server's raft log is complete, has stalled or has diverged
/// - `duty`: when the operator is needed
/// - `dispatch`: starting the operator process, and serving its requests
/// - `protection`: which protections are on, off or not working
/// - `status`: the facts for the command `status` and for the status line
/// - `catalog`: whether the catalog's entry for this node matches the agent
/// - `client`: restarting a client's Consul
/// - `context`: the agent that is watched
/// - `stop`: handing leadership over, and leaving the cluster
@NullMarked
package consul.launcher.watch;

import org.jspecify.annotations.NullMarked;
