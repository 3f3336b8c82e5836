package consul.launcher.watch.client;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.common.log.Log;
import consul.launcher.watch.client.ClientRestarts.Remedy;
import java.util.Collections;
import java.util.List;

/// Restarts a client that caches DNS answers without streaming, if all servers were replaced during an outage.
/// Streaming is Consul's default since 1.10, and follows a new cluster's services by itself: see [DnsStreamPoll].
///
/// The cache's blocking queries don't, and only a restart empties the cache. They wait for a raft index of the lost
/// cluster. And a name is never refreshed again after the answer `ACL not found`, which the new cluster gives until the
/// token is created or restored (`preventRefresh` in `agent/cache/cache.go`).
final class DnsCachePoll {

    /// One minute of polls. No deployment replaces all servers within that time.
    private static final int POLLS_PER_CHECK = 12;

    private final ConsulClient agent;
    private final ClientRestarts restarts;
    private final Log log;

    /// The servers' raft addresses at the last check.
    private List<String> servers = List.of();

    private int pollsSinceCheck;
    private boolean wasUnready;

    DnsCachePoll(ConsulClient agent, ClientRestarts restarts, Log log) {
        this.agent = agent;
        this.restarts = restarts;
        this.log = log;
    }

    /// @param isReady whether the client is ready. It is not ready while an automatic restore is pending
    void poll(boolean isReady) {
        if (!isReady) {
            wasUnready = true;
            return;
        }
        pollsSinceCheck++;
        if (servers.isEmpty() || wasUnready || pollsSinceCheck >= POLLS_PER_CHECK) {
            checkServers();
        }
    }

    private void checkServers() {
        List<String> current = agent.peers().toOptional().orElse(List.of());
        if (current.isEmpty()) {
            return;
        }
        boolean areAllNew = !servers.isEmpty() && Collections.disjoint(servers, current);
        if (wasUnready && areAllNew && agent.cachesDnsWithoutStreaming()) {
            restart();
        }
        servers = current;
        pollsSinceCheck = 0;
        wasUnready = false;
    }

    private void restart() {
        String fault = "all servers were replaced during the outage";
        if (restarts.request(Remedy.SAME_COMMAND, fault)) {
            log.warn(fault + ": restarting Consul, so that its DNS cache follows them");
        }
    }
}
