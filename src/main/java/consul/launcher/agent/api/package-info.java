/// The client of Consul's HTTP API: agents, raft, ACLs, KV and snapshots, and the service
/// `consul-snapshot`. Start at [ConsulClient]; every request returns an [ApiAnswer].
@NullMarked
package consul.launcher.agent.api;

import org.jspecify.annotations.NullMarked;
