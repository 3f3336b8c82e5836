package consul.launcher.operator.restore;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.StateClient;
import consul.launcher.common.time.Sleeper;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.snapshot.ConsulAnswers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// The lock that lets one operator of a cluster restore at a time. A thread renews its Consul session. Once the
/// renewals end, as they do when the process is killed, the lock is free within 45 s.
final class RestoreLock {

    private static final Duration SESSION_LIFE = Duration.ofSeconds(15);
    private static final Duration RENEWAL_INTERVAL = SESSION_LIFE.dividedBy(3);

    /// A round that hasn't called [#acquire] for this long counts as hung, and loses the lock.
    private static final Duration LONGEST_HOLD = Duration.ofMinutes(30);

    private record Lease(String session, Thread renewer) {}

    private final StateClient state;
    private final InstantSource clock;
    private final Sleeper sleeper;
    private @Nullable Lease lease;
    private volatile Instant renewUntil = Instant.MIN;

    RestoreLock(StateClient state, InstantSource clock, Sleeper sleeper) {
        this.state = state;
        this.clock = clock;
        this.sleeper = sleeper;
    }

    /// Takes or keeps the lock; false while another session has it.
    ///
    /// @param newClusterId the value of the lock's key, which Consul overwrites with each request
    boolean acquire(String newClusterId) throws SnapshotException {
        renewUntil = clock.instant().plus(LONGEST_HOLD);
        if (lease == null || !lease.renewer().isAlive()) {
            String session = ConsulAnswers.value(state.session(SESSION_LIFE), "for a session");
            Thread renewer = Thread.ofPlatform().daemon().name("restore-lock").start(() -> keepRenewing(session));
            lease = new Lease(session, renewer);
        }
        return ConsulAnswers.value(state.lock(StateClient.NEW_CLUSTER_ID, newClusterId, lease.session()), "for a lock");
    }

    /// Whether the session of an acquired lock still exists. It ends by its timeout, and with any restore.
    boolean isStillHeld() {
        return lease != null && state.renew(lease.session()) instanceof ApiAnswer.Ok;
    }

    void release(String newClusterId) {
        if (lease == null) {
            return;
        }
        // The deadline ends the thread even if a running request swallows the interrupt.
        renewUntil = Instant.MIN;
        lease.renewer().interrupt();
        var _ = state.release(StateClient.NEW_CLUSTER_ID, newClusterId, lease.session());
        lease = null;
    }

    private void keepRenewing(String session) {
        try {
            sleeper.sleep(RENEWAL_INTERVAL);
            while (clock.instant().isBefore(renewUntil)) {
                var _ = state.renew(session);
                sleeper.sleep(RENEWAL_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
