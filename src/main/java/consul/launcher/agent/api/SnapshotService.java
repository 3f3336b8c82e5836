package consul.launcher.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.log.SecretMasker;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// The service `consul-snapshot` on the leader. Its check turns critical when the next snapshot is overdue. The due
/// time is stored in the service's metadata, so that it survives a change of leader, and a restart, which resets every
/// TTL.
public final class SnapshotService {

    public static final String SERVICE = "consul-snapshot";

    private static final String OVERDUE = "overdue";
    private static final String FAILURE = "failure";

    /// Consul's limit for a value of a service's metadata.
    private static final int MAX_META_BYTES = 512;

    private final ConsulClient agent;
    private final TtlService service;
    private final InstantSource clock;

    /// @param clock the system clock, since its times are compared with those of other machines
    public SnapshotService(ConsulClient agent, InstantSource clock) {
        this.agent = agent;
        this.service = new TtlService(agent, SERVICE);
        this.clock = clock;
    }

    /// Registers the service with a check that passes until `overdue`.
    public ApiAnswer<String> show(Instant overdue, String note) {
        return register(overdue, note, Map.of(OVERDUE, overdue.toString()));
    }

    private ApiAnswer<String> register(Instant overdue, String note, Map<String, String> meta) {
        return service.register(Duration.between(clock.instant(), overdue), note, meta);
    }

    /// As [#registerWithLatestDueTime], and also stores why the snapshot round has failed, for the other servers.
    public ApiAnswer<String> showFailure(String cause) {
        String ascii = SecretMasker.urlsIn(cause).replaceAll("[^ -~]", "?");
        String shortened = ascii.substring(0, Math.min(ascii.length(), MAX_META_BYTES));
        return overdueAt()
                .then(overdue -> register(overdue, cause, Map.of(OVERDUE, overdue.toString(), FAILURE, shortened)));
    }

    /// Why the leader's last round has failed; empty if it hasn't.
    public ApiAnswer<Optional<String>> failure() {
        return service.inCatalog()
                .map(entries -> entries.stream()
                        .map(entry -> entry.path("ServiceMeta").path(FAILURE).asText())
                        .filter(cause -> !cause.isEmpty())
                        .findFirst()
                        .map(cause -> "the leader's last round of snapshots has failed: " + cause));
    }

    /// Registers the service with the latest due time that any server has registered. If there is none, the check is
    /// critical.
    public ApiAnswer<String> registerWithLatestDueTime(String note) {
        return overdueAt().then(overdue -> show(overdue, note));
    }

    /// The latest due time that any server has registered; the epoch if there is none.
    public ApiAnswer<Instant> overdueAt() {
        return dueTimes()
                .map(times -> times.stream().max(Comparator.naturalOrder()).orElse(Instant.EPOCH));
    }

    /// The due time of each server that has registered the service. It is the epoch until the cluster's first snapshot.
    private ApiAnswer<List<Instant>> dueTimes() {
        return service.inCatalog()
                .map(entries -> entries.stream().map(SnapshotService::overdue).toList());
    }

    /// Deregisters the service from a former leader as soon as the current leader has registered it. A leader that
    /// takes no snapshots never does, and then the former leader's check turns critical.
    ///
    /// @return whether the service is now absent from this agent
    public ApiAnswer<Boolean> handOver() {
        return service.isRegistered().then(registered -> registered ? removeIfAtLeader() : new ApiAnswer.Ok<>(true));
    }

    private ApiAnswer<Boolean> removeIfAtLeader() {
        ApiAnswer<Boolean> atLeader = agent.leader().then(leader -> isAt(Member.host(leader)));
        return atLeader.then(shown -> shown ? service.deregister().map(_ -> true) : new ApiAnswer.Ok<>(false));
    }

    private ApiAnswer<Boolean> isAt(String address) {
        Predicate<JsonNode> isThere = entry -> entry.path("Address").asText().equals(address);
        return service.inCatalog().map(entries -> entries.stream().anyMatch(isThere));
    }

    /// A service in stored data may have no due time.
    private static Instant overdue(JsonNode entry) {
        try {
            return Instant.parse(entry.path("ServiceMeta").path(OVERDUE).asText());
        } catch (DateTimeException e) {
            return Instant.EPOCH;
        }
    }
}
