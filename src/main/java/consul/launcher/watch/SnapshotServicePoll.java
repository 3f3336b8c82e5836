package consul.launcher.watch;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.SnapshotService;
import consul.launcher.common.time.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/// Keeps the [SnapshotService] registered on whichever server is the leader. This is the launcher's job and not the
/// operator's, so that the service's check also turns critical if no operator runs or finishes its snapshot round.
final class SnapshotServicePoll {

    private static final String NO_ROUND =
            "no round of snapshots has ended on this leader: see its log, and 'consul-launcher doctor'";

    /// Consul logs each refused request as an error.
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(40);

    private final ConsulClient agent;
    private final InstantSource clock;
    private final SnapshotService service;
    private final Backoff backoff = Backoff.afterFailures(LONGEST_PAUSE);

    /// True at first, because Consul keeps a registered service across a restart.
    private boolean mayBeRegistered = true;

    /// The start of the leadership for which the service was last registered.
    private Instant registeredFor = Instant.MIN;

    SnapshotServicePoll(ConsulClient agent, InstantSource clock) {
        this.agent = agent;
        this.clock = clock;
        this.service = new SnapshotService(agent, InstantSource.system());
    }

    /// Call at each poll on the leader, before the operator is called. The operator then updates the check with the
    /// real result.
    void lead(Instant since) {
        mayBeRegistered = true;
        if (since.equals(registeredFor) || backoff.isPaused(clock.instant())) {
            return;
        }
        switch (service.registerWithLatestDueTime(NO_ROUND)) {
            case Ok<String> _ -> {
                registeredFor = since;
                backoff.reset();
            }
            case Failed<?> _ -> backoff.failed(clock.instant());
        }
    }

    /// Call at each poll on a follower.
    void follow() {
        registeredFor = Instant.MIN;
        backoff.reset();
        if (mayBeRegistered) {
            mayBeRegistered = switch (service.handOver()) {
                case Ok(Boolean isAbsent) -> !isAbsent;
                case Failed<?> _ -> true;
            };
        }
    }

    /// Call at each poll that finds a leader, if an invalid variable keeps this server from taking snapshots. Without
    /// the snapshot duty, the [AgentState] doesn't show whether this server is the leader.
    void pollWithoutDuty(Instant leaderSince) {
        switch (agent.self()) {
            case Ok(AgentSelf self) when self.isLeader() -> lead(leaderSince);
            case Ok<AgentSelf> _ -> follow();
            case Failed<?> _ -> {}
        }
    }
}
