package consul.launcher.watch.client;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.CachedLookup;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.common.log.Log;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.health.Readiness;
import java.time.InstantSource;

/// The steps of a poll that may request a restart of a client. They run before the poll's readiness is published, so
/// that no application starts on a Consul that is about to be killed.
public final class ClientPoll {

    private final ClientSetup.StartPoll start;
    private final DnsCachePoll dnsCache;
    private final DnsStreamPoll dnsStreams;
    private final ClientRestarts restarts;

    public ClientPoll(ClientSetup setup, ConsulClient consul, ClientRestarts restarts, InstantSource clock, Log log) {
        this.start = setup.start();
        this.dnsCache = new DnsCachePoll(consul, restarts, log);
        this.dnsStreams =
                new DnsStreamPoll(setup.dnsCache(), name -> CachedLookup.of(consul, name), restarts, clock, log);
        this.restarts = restarts;
    }

    public void poll(AgentObservation seen) {
        if (restarts.isPending()) {
            return;
        }
        boolean isReady = Readiness.isReady(seen);
        if (isReady) {
            restarts.sawReady();
        }
        start.poll(/* isApiClosed= */ seen.leader() instanceof ApiAnswer.Unreachable, restarts);
        dnsCache.poll(isReady);
        dnsStreams.poll(isReady);
    }
}
