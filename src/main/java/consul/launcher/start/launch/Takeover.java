package consul.launcher.start.launch;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanner;
import java.time.Duration;
import java.time.Instant;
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

    /// An agent that hasn't answered for this long may have stopped running its checks too.
    private static final Duration STATUS_LIFETIME = Duration.ofSeconds(10);

    /// Short, since the lock isn't tried meanwhile.
    private static final Duration API_TIMEOUT = Duration.ofMillis(500);

    /// Longer, since a standby ends its agent after the first request. The end of the agent ends the request too.
    private static final Duration CHECKS_TIMEOUT = Duration.ofSeconds(3);

    private final LauncherContext context;
    private final Log changes;
    private final Map<Set<IdentityField>, IdentityLookup.Result> identities = new HashMap<>();

    private @Nullable ConsulClient running;
    private List<String> servers = List.of();
    private Instant serversDue = Instant.MIN;
    private Map<String, String> statuses = Map.of();
    private Instant statusesDue = Instant.MIN;
    private Instant statusesExpire = Instant.MIN;

    Takeover(LauncherContext context) {
        this.context = context;
        this.changes = context.log().withoutRepetitions();
    }

    /// A planner that uses all that is known by now.
    LaunchPlanner planner() {
        return new LaunchPlanner(context, this::identity, servers);
    }

    private IdentityLookup.Result identity(MetadataSettings settings, Set<IdentityField> wanted) {
        return identities.computeIfAbsent(wanted, _ -> context.metadata().find(settings, wanted));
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
        }
        if (plan.discovery().searchesByTag() && !now.isBefore(serversDue)) {
            serversDue = now.plus(SERVERS_INTERVAL);
            running(plan).ifPresent(this::askForServers);
        }
    }

    private void askForStatuses(ConsulClient client) {
        if (client.checkStatuses(CHECKS_TIMEOUT) instanceof ApiAnswer.Ok(Map<String, String> current)) {
            statuses = current;
            statusesExpire = context.clock().instant().plus(STATUS_LIFETIME);
        }
    }

    /// The next client needs them: with TLS, a client has no API until it has found a server.
    private void askForServers(ConsulClient client) {
        if (client.peers() instanceof ApiAnswer.Ok(List<String> peers) && !peers.isEmpty()) {
            servers = peers.stream().map(Member::host).sorted().toList();
            changes.info("the servers for a takeover are " + String.join(", ", servers));
        }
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
