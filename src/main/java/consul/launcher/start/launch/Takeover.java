package consul.launcher.start.launch;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Origin;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanner;
import consul.launcher.start.plan.PassedServers;
import consul.launcher.start.plan.VersionPrefetch;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a launcher remembers while it waits for the data directory. With the metadata and the servers it can take over
/// even while the ECS agent is down, which serves the task's metadata and the credentials for the search by tag. The
/// checks' statuses are for the [CheckHandover].
final class Takeover {

    private static final Duration SERVERS_INTERVAL = Duration.ofSeconds(20);
    private static final Duration CHECKS_INTERVAL = Duration.ofSeconds(1);

    /// No deployment replaces all servers within this time.
    private static final Duration SEARCH_LIFETIME = Duration.ofMinutes(1);

    /// An agent that hasn't answered for this long may have stopped running its checks too.
    private static final Duration STATUS_LIFETIME = Duration.ofSeconds(10);

    /// Short, since the lock isn't tried meanwhile.
    private static final Duration API_TIMEOUT = Duration.ofMillis(500);

    /// Longer, since a standby ends its agent after the first request. The end of the agent ends the request too.
    private static final Duration CHECKS_TIMEOUT = Duration.ofSeconds(3);

    private final LauncherContext context;
    private final Log changes;
    private final Map<Set<IdentityField>, IdentityLookup.Result> identities = new HashMap<>();
    private final List<Map.Entry<MetadataSettings, Set<IdentityField>>> failedLookups = new ArrayList<>();

    private @Nullable ConsulClient running;
    private @Nullable VersionPrefetch version;
    private Optional<PassedServers> servers = Optional.empty();
    private Instant serversExpire = Instant.MIN;
    private Instant serversDue = Instant.MIN;
    private Map<String, String> statuses = Map.of();
    private Instant statusesDue = Instant.MIN;
    private Instant statusesExpire = Instant.MIN;

    Takeover(LauncherContext context) {
        this.context = context;
        this.changes = context.log().withoutRepetitions();
    }

    /// Plans the launch with all that is known by now. A recent search isn't repeated, since that takes seconds in
    /// which the instance has no agent.
    LaunchPlan plan(List<String> arguments) {
        Optional<PassedServers> known =
                servers.filter(_ -> context.clock().instant().isBefore(serversExpire));
        LaunchPlan plan = new LaunchPlanner(context, this::identity, known, Optional.empty())
                .plan(arguments)
                .orThrow();
        if (known.isEmpty()) {
            servers = plan.membership().servers().filter(found -> !found.areMissing());
            serversExpire = context.clock().instant().plus(SEARCH_LIFETIME);
        }
        return plan;
    }

    private IdentityLookup.Result identity(MetadataSettings settings, Set<IdentityField> wanted) {
        IdentityLookup.Result known = identities.get(wanted);
        // A pod asks again with more attempts, so a failure counts only under its own settings.
        boolean mayBeFound =
                known instanceof IdentityLookup.NotFound && !failedLookups.contains(Map.entry(settings, wanted));
        if (known != null && !mayBeFound) {
            return known;
        }
        IdentityLookup.Result result = context.metadata().find(settings, wanted);
        identities.put(wanted, result);
        if (result instanceof IdentityLookup.NotFound) {
            failedLookups.add(Map.entry(settings, wanted));
        }
        return result;
    }

    /// The status of each check by its id; none unless the previous client has reported them a moment ago.
    Map<String, String> checkStatuses() {
        return context.clock().instant().isBefore(statusesExpire) ? statuses : Map.of();
    }

    /// Asks the running client for what is due.
    void poll(LaunchPlan plan) {
        if (!plan.role().equals(Optional.of(AgentRole.CLIENT))) {
            return;
        }
        Instant now = context.clock().instant();
        if (!now.isBefore(statusesDue)) {
            statusesDue = now.plus(CHECKS_INTERVAL);
            running(plan).ifPresent(this::askForStatuses);
            prefetchVersion();
        }
        if (inheritsServers(plan) && !now.isBefore(serversDue)) {
            serversDue = now.plus(SERVERS_INTERVAL);
            running(plan).ifPresent(client -> askForServers(client, plan));
        }
    }

    /// Any task but a standby has to find the servers itself, so that a revision that can't stops its deployment.
    private boolean inheritsServers(LaunchPlan plan) {
        return context.settings().container().isStandby() && plan.discovery().searchesByTag();
    }

    private void askForStatuses(ConsulClient client) {
        switch (client.checkStatuses(CHECKS_TIMEOUT)) {
            case Ok(Map<String, String> current) -> {
                statuses = current;
                statusesExpire = context.clock().instant().plus(STATUS_LIFETIME);
            }
            // The last statuses count until they expire.
            case Failed<?> _ -> {}
        }
    }

    private void prefetchVersion() {
        if (version == null && !statuses.isEmpty()) {
            version = VersionPrefetch.start(context);
        }
    }

    /// The next client needs them: with TLS, a client has no API until it has found a server.
    private void askForServers(ConsulClient client, LaunchPlan plan) {
        if (!(client.peers() instanceof Ok(List<String> peers)) || peers.isEmpty()) {
            // The servers that are known stay.
            return;
        }
        List<String> hosts = peers.stream().map(Member::host).sorted().toList();
        Origin origin = Origin.byDefault("the servers of the client that ran before");
        servers = plan.membership().servers().map(found -> found.withAddresses(hosts, origin));
        serversExpire = Instant.MAX;
        changes.info("the servers for a takeover are " + String.join(", ", hosts));
    }

    /// Empty while the certificates for the running client's API can't be used.
    private Optional<ConsulClient> running(LaunchPlan plan) {
        if (running == null) {
            ConsulApiSettings api = context.settings().consulApi();
            try {
                running = new ConsulClient(ApiLocator.api(api, List.of(plan.agentArguments())), api, API_TIMEOUT);
            } catch (TlsException e) {
                return Optional.empty();
            }
        }
        return Optional.of(running);
    }
}
