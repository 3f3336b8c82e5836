package consul.launcher.consul;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The service `consul-snapshot` at the leader, whose check turns critical when the next snapshot is overdue. That time
/// is in the service's metadata, so that it outlasts a change of the leader and a restart, which renews each TTL.
public final class SnapshotNotice {

    public static final String SERVICE = "consul-snapshot";

    private static final String OVERDUE = "overdue";

    private final ConsulClient agent;
    private final TtlService service;
    private final InstantSource clock;

    /// @param clock the system's, since its times are compared with those of other machines
    public SnapshotNotice(ConsulClient agent, InstantSource clock) {
        this.agent = agent;
        this.service = new TtlService(agent, SERVICE);
        this.clock = clock;
    }

    /// Lets the check pass until that time.
    public ApiAnswer<String> show(Instant overdue, String note) {
        Duration life = Duration.between(clock.instant(), overdue);
        return service.register(life, note, Map.of(OVERDUE, overdue.toString()));
    }

    /// Shows the check with the latest time that any server has shown, and as critical if none has.
    public ApiAnswer<String> carryOn(String note) {
        return overdueAt().then(overdue -> show(overdue, note));
    }

    /// The latest time that any server has shown; the epoch if none has.
    public ApiAnswer<Instant> overdueAt() {
        return service.inCatalog().map(SnapshotNotice::latestOverdue);
    }

    /// Removes the service from a former leader as soon as the present one has it. A leader that takes no snapshots
    /// never has, and then this check turns critical.
    ///
    /// @return whether the agent is without the service now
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

    private static Instant latestOverdue(List<JsonNode> entries) {
        return entries.stream()
                .map(SnapshotNotice::overdue)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    /// A service that an earlier release registered has no such time.
    private static Instant overdue(JsonNode entry) {
        try {
            return Instant.parse(entry.path("ServiceMeta").path(OVERDUE).asText());
        } catch (DateTimeException e) {
            return Instant.EPOCH;
        }
    }
}
