package consul.launcher.watch.catalog;

import consul.launcher.agent.api.AclRule;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.CatalogClient;
import consul.launcher.agent.api.CatalogClient.Entry;
import consul.launcher.agent.api.CatalogClient.LocalNode;
import consul.launcher.agent.api.CatalogClient.Token;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.time.Backoff;
import consul.launcher.host.container.NetworkInterfaces;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;

/// Makes a [CatalogObservation] with two reads at the leader, or at most three if something differs.
/// No read grows with the fleet.
///
/// A service that ACLs hide on both sides isn't compared. One false difference remains possible, at a client whose
/// ACL settings allow more than the servers'. The token must be able to read `consul`, but not the client's node or
/// service. It must also be the anonymous token, unless the servers are older than Consul 1.11.
public final class CatalogProbe {

    private final ConsulClient agent;
    private final ExpectedNode expected;
    private final InstantSource clock;
    private final WithToken launcherToken;
    private final WithToken defaultToken;

    /// Consul logs each denial of `/v1/agent/self`, so it isn't asked again unless it is needed and allowed.
    private boolean isSelfDenied;

    /// @param expected identifies the agent for a token without the rule `agent`
    public CatalogProbe(ConsulClient agent, ExpectedNode expected, InstantSource clock) {
        this.agent = agent;
        this.expected = expected;
        this.clock = clock;
        this.launcherToken = new WithToken(new CatalogClient(agent, Token.LAUNCHER));
        this.defaultToken = new WithToken(new CatalogClient(agent, Token.DEFAULT));
    }

    /// The launcher's token is often the agent token, whose fault may be what is to be found. So the default token is
    /// tried too.
    public ApiAnswer<CatalogObservation> observe() {
        ApiAnswer<CatalogObservation> answer = launcherToken.observe();
        return answer instanceof ApiAnswer.Denied ? defaultToken.observe() : answer;
    }

    private ApiAnswer<LocalNode> identify(CatalogClient client) {
        Optional<String> id = expected.id();
        if (id.isEmpty()) {
            return client.self();
        }
        if (!isSelfDenied) {
            ApiAnswer<LocalNode> self = client.self();
            if (!(self instanceof ApiAnswer.Denied)) {
                return self;
            }
            isSelfDenied = true;
        }
        ApiAnswer<LocalNode> member = client.member(id.get());
        return isOnThisHost(agent.address()) ? member : member.then(client::selfIfAllowed);
    }

    /// Another host's agent would list this node among its members too, but has other services.
    private static boolean isOnThisHost(Address api) {
        return !(api instanceof Address.Tcp tcp) || tcp.host().equals("localhost") || NetworkInterfaces.has(tcp.host());
    }

    private static <T> ApiAnswer<T> hidden() {
        return new ApiAnswer.Denied<>(AclRule.NODE_READ.text() + " and " + AclRule.SERVICE_READ.text());
    }

    /// The observations with one token.
    private final class WithToken {

        private final CatalogClient client;
        private final Backoff backoff = Backoff.afterDenials();

        /// Of the last observation. The agent's description is large, and is read again only if something differs.
        private Optional<LocalNode> known = Optional.empty();

        WithToken(CatalogClient client) {
            this.client = client;
        }

        ApiAnswer<CatalogObservation> observe() {
            if (backoff.isPaused(clock.instant())) {
                return hidden();
            }
            ApiAnswer<LocalNode> node = known.isPresent() ? new ApiAnswer.Ok<>(known.get()) : identify(client);
            ApiAnswer<CatalogObservation> answer = node.then(this::read).then(this::confirm);
            known = switch (answer) {
                case Ok(CatalogObservation seen) -> Optional.of(seen.node());
                case Failed<?> _ -> Optional.empty();
            };
            if (answer instanceof ApiAnswer.Denied) {
                backoff.failed(clock.instant());
            } else {
                backoff.reset();
            }
            return answer;
        }

        private ApiAnswer<CatalogObservation> read(LocalNode node) {
            return client.localServices()
                    .then(services -> client.entry(node.name()).then(entry -> readSerfHealth(node, services, entry)));
        }

        private ApiAnswer<CatalogObservation> readSerfHealth(
                LocalNode node, Set<String> services, Optional<Entry> entry) {
            if (entry.isEmpty()) {
                return new ApiAnswer.Ok<>(new CatalogObservation(node, services, Set.of(), entry, Optional.empty()));
            }
            return client.serfHealth(node.name())
                    .map(check -> new CatalogObservation(node, services, Set.of(), entry, check));
        }

        /// Rules out that a difference comes from a change during the observation, or from ACLs.
        private ApiAnswer<CatalogObservation> confirm(CatalogObservation seen) {
            if (seen.matches()) {
                return new ApiAnswer.Ok<>(seen);
            }
            return client.localServices()
                    .then(services -> identify(client).map(node -> seen.confirmedBy(node, services)))
                    .then(this::unlessAgentHides)
                    .then(this::unlessLeaderHides);
        }

        private ApiAnswer<CatalogObservation> unlessLeaderHides(CatalogObservation seen) {
            if (!seen.catalogLacksSomething()) {
                return new ApiAnswer.Ok<>(seen);
            }
            if (seen.entry().filter(Entry::isFiltered).isPresent()) {
                return hidden();
            }
            return client.leaderShowsServers().then(shows -> shows ? new ApiAnswer.Ok<>(seen) : hidden());
        }

        private ApiAnswer<CatalogObservation> unlessAgentHides(CatalogObservation seen) {
            if (seen.entry().isEmpty()) {
                // The leader doesn't always say that it hides the node: not before Consul 1.11, nor without a token.
                return client.agentShowsNode(seen.node()).then(shows -> shows ? new ApiAnswer.Ok<>(seen) : hidden());
            }
            if (!seen.has(Difference.Kind.LEFTOVER_SERVICE)) {
                return new ApiAnswer.Ok<>(seen);
            }
            return client.agentShowsServices(seen.node()).then(shows -> shows ? new ApiAnswer.Ok<>(seen) : hidden());
        }
    }
}
