package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.get;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// The service `consul-restore`. The leader of a new cluster registers it to tell all agents that a snapshot may still
/// be restored.
///
/// It is a service and not a KV key, because a request without a token may read services but not keys. Its check has a
/// TTL, so the service stops passing even if nobody deregisters it.
public record RestoreService(ConsulClient agent) {

    public static final String TEXT = "waiting for the decision whether a snapshot is restored into this new cluster";
    public static final Duration LIFE = Duration.ofMinutes(1);

    /// The longest time from a cluster's first election until the service is registered. The leader's launcher polls
    /// once a second.
    public static final Duration DELAY = Duration.ofSeconds(3);

    static final String SERVICE = "consul-restore";
    private static final Duration PAUSE = Duration.ofMillis(500);

    /// Every agent sends this key with its node metadata. Until it does, the catalog has only what the leader
    /// registered for the node.
    private static final String SENT_BY_AGENT = "consul-network-segment";

    /// The result of looking up the service.
    public enum Lookup {
        REGISTERED,
        /// The service isn't registered, or ACLs hide it.
        NONE,
        /// The leader didn't answer, or its launcher may not have had time to register the service.
        NOT_YET,
        /// A new cluster doesn't know the agent's default token until that is created or restored.
        TOKEN_UNKNOWN
    }

    /// Registers the service at this agent, or renews it.
    public ApiAnswer<String> register() {
        return new TtlService(agent, SERVICE).register(LIFE, TEXT, Map.of());
    }

    public ApiAnswer<String> deregister() {
        return new TtlService(agent, SERVICE).deregister();
    }

    /// Looks the service up on all servers. If the cluster may just have been bootstrapped, waits up to [#DELAY] for
    /// the service to appear.
    ///
    /// @param tokenTimeout how long to wait while the cluster doesn't know the agent's default token
    public Lookup find(Duration tokenTimeout) {
        long start = System.nanoTime();
        while (true) {
            Lookup lookup = lookUp();
            Duration timeout = switch (lookup) {
                case REGISTERED, NONE -> Duration.ZERO;
                case NOT_YET -> DELAY;
                case TOKEN_UNKNOWN -> tokenTimeout;
            };
            if (System.nanoTime() - start >= timeout.toNanos()) {
                return lookup;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /// Why the leader's operator hasn't restored, with the user's next step. The operator keeps that in the notes of
    /// the [SnapshotService]. Empty if those can't be read.
    public Optional<String> findObstacle() {
        return read("/v1/health/service/" + SnapshotService.SERVICE + "?leader").toOptional().orElse(List.of()).stream()
                .flatMap(entry -> entry.path("Checks").valueStream())
                .filter(check -> check.path("CheckID").asText().equals(SnapshotService.SERVICE))
                .map(check -> check.path("Notes").asText())
                .findFirst();
    }

    private Lookup lookUp() {
        // Read consul-snapshot first, because the leader registers it only after consul-restore.
        ApiAnswer<List<JsonNode>> snapshots = read("/v1/catalog/service/" + SnapshotService.SERVICE + "?leader");
        if (snapshots instanceof ApiAnswer.Denied) {
            return Lookup.TOKEN_UNKNOWN;
        }
        ApiAnswer<List<JsonNode>> restores = read("/v1/health/service/" + SERVICE + "?passing&leader");
        if (hasEntries(restores)) {
            return Lookup.REGISTERED;
        }
        if (restores instanceof ApiAnswer.Unreachable || restores.isRefusedWith(500)) {
            return Lookup.NOT_YET;
        }
        boolean mayStillCome = hasEntries(snapshots) ? hasLapsed(snapshots) : mayBeJustBootstrapped();
        return mayStillCome ? Lookup.NOT_YET : Lookup.NONE;
    }

    /// Whether the service's TTL has run out in a cluster without a snapshot, as after a long stop of the leader.
    private boolean hasLapsed(ApiAnswer<List<JsonNode>> snapshots) {
        boolean hasSnapshot = snapshots.toOptional().orElse(List.of()).stream()
                .map(SnapshotService::overdue)
                .anyMatch(Instant.EPOCH::isBefore);
        return !hasSnapshot && hasEntries(read("/v1/catalog/service/" + SERVICE + "?leader"));
    }

    /// Whether the catalog shows that the leader didn't begin as a new server that may restore. Its cluster is then
    /// no new one.
    public boolean hasOldLeader() {
        String leader = agent.leader()
                .toOptional()
                .filter(address -> !address.isEmpty())
                .map(Member::host)
                .orElse("");
        return new TtlService(agent, "consul")
                .inCatalog().toOptional().orElse(List.of()).stream()
                        .filter(server -> server.path("Address").asText().equals(leader))
                        .anyMatch(server -> !mayBeNew(server));
    }

    private boolean mayBeJustBootstrapped() {
        if (!(read("/v1/catalog/service/consul?leader") instanceof ApiAnswer.Ok(List<JsonNode> servers))) {
            return false;
        }
        if (servers.isEmpty()) {
            // Either the first leader hasn't registered the servers yet, or ACLs hide them. ACLs would hide the gossip
            // members too.
            return hasEntries(agent.transport().list(get("/v1/agent/members"), _ -> true));
        }
        return servers.stream().allMatch(RestoreService::mayBeNew);
    }

    private static boolean mayBeNew(JsonNode server) {
        JsonNode meta = server.path("NodeMeta");
        return meta.has(AgentSelf.EMPTY_SINCE) || !meta.has(SENT_BY_AGENT);
    }

    /// Reads without a token, as an application does.
    private ApiAnswer<List<JsonNode>> read(String path) {
        return new ServerServices(agent).read(get(path));
    }

    private static <T> boolean hasEntries(ApiAnswer<List<T>> answer) {
        return !answer.toOptional().orElse(List.of()).isEmpty();
    }
}
