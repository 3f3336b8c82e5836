package consul.launcher.watch;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.agent.api.RestoreService;
import consul.launcher.agent.api.StateClient;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.common.log.Log;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Keeps a new server from being ready until it is decided whether a snapshot is restored into its new cluster. On the
/// leader, it also registers the service `consul-restore`, which makes the other agents wait too.
final class RestoreWait {

    /// How long the leader has to announce a restore. A leader that takes no snapshots never does.
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(30);

    private static final Duration RENEWAL_INTERVAL = RestoreService.LIFE.dividedBy(4);

    private final StateClient state;
    private final DatacenterClient datacenter;
    private final RestoreService restoreService;
    private final NewServerMark mark;
    private final InstantSource clock;
    private final Log log;

    private boolean over;

    /// Consul keeps the service of an earlier start, which may have waited under other settings.
    private boolean mayHaveEarlierService;

    /// Since when every poll has found a leader, but no announcement of a restore.
    private @Nullable Instant silentSince;

    private @Nullable Instant registeredAt;

    RestoreWait(ConsulClient agent, NewServerMark mark, boolean awaitsRestore, InstantSource clock, Log log) {
        this.state = new StateClient(agent);
        this.datacenter = new DatacenterClient(agent);
        this.restoreService = new RestoreService(agent);
        this.mark = mark;
        this.clock = clock;
        this.log = log.withoutRepetitions();
        this.over = !awaitsRestore;
        this.mayHaveEarlierService = over && mark.exists();
    }

    boolean isOver() {
        return over;
    }

    /// Call at each poll that finds a leader.
    void poll() {
        if (mayHaveEarlierService) {
            mayHaveEarlierService = false;
            var _ = restoreService.deregister();
        }
        if (over) {
            return;
        }
        if (isRestoreDecided() || decidesForRunningCluster() || hasLongBeenSilent()) {
            end();
            return;
        }
        log.info("not ready yet: this cluster is new, and may still be restored from a snapshot");
        if (registeredAt != null && clock.instant().isAfter(registeredAt.plus(RENEWAL_INTERVAL))) {
            registerRestoreService();
        }
    }

    /// Call at each poll that finds no leader. The next leader then gets the full time to announce a restore.
    void pollWithoutLeader() {
        silentSince = null;
    }

    /// Call at each poll on the leader. Tells all agents to keep waiting. The leader's operator tells the servers too,
    /// but it may start slowly or hang, and a single write through an agent that is ready too early prevents the
    /// restore.
    ///
    /// @return false if the announcement is still to be made
    boolean announce() {
        if (over) {
            return true;
        }
        if (isAbsent(state.key(StateClient.NEW_CLUSTER_ID, true))) {
            var _ = state.create(StateClient.NEW_CLUSTER_ID, UUID.randomUUID().toString());
        }
        // Read through the leader: the local state of a server that has just joined may lack the cluster id.
        if (registeredAt == null && isAbsent(state.key(StateClient.CLUSTER_ID, false))) {
            registerRestoreService();
        }
        return registeredAt != null;
    }

    private void registerRestoreService() {
        if (restoreService.register() instanceof ApiAnswer.Ok) {
            registeredAt = clock.instant();
        }
    }

    private boolean isRestoreDecided() {
        return state.key(StateClient.CLUSTER_ID, true) instanceof ApiAnswer.Ok(Optional<String> id) && id.isPresent();
    }

    /// Gives a cluster that ran before it got a store its id. Otherwise it would count as new once this server leads.
    private boolean decidesForRunningCluster() {
        return isAbsent(state.key(StateClient.NEW_CLUSTER_ID, false))
                && restoreService.hasOldLeader()
                && state.create(StateClient.CLUSTER_ID, UUID.randomUUID().toString()) instanceof ApiAnswer.Ok;
    }

    /// Whether the leader has announced no restore for [#LONGEST_SILENCE]. A failed read restarts that time. A denied
    /// read counts as no announcement, because that token would never see the end of a restore either. The
    /// exception is a new secondary datacenter, which denies every token until it reaches its primary datacenter.
    private boolean hasLongBeenSilent() {
        ApiAnswer<Optional<String>> announcement = state.key(StateClient.NEW_CLUSTER_ID, true);
        boolean isTokenUseless = announcement instanceof ApiAnswer.Denied && !datacenter.isCutOffFromPrimary();
        if (!isAbsent(announcement) && !isTokenUseless) {
            silentSince = null;
            return false;
        }
        if (silentSince == null) {
            silentSince = clock.instant();
        }
        return clock.instant().isAfter(silentSince.plus(LONGEST_SILENCE));
    }

    private void end() {
        over = true;
        var _ = restoreService.deregister();
        try {
            mark.delete();
        } catch (IOException e) {
            log.warn("can't record that this server no longer waits for a restore: " + e.getMessage());
        }
    }

    private static boolean isAbsent(ApiAnswer<Optional<String>> key) {
        return key instanceof ApiAnswer.Ok(Optional<String> value) && value.isEmpty();
    }
}
