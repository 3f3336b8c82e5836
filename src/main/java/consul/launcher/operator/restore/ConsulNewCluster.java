package consul.launcher.operator.restore;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.StateClient;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.snapshot.ScratchDirectory;
import consul.launcher.operator.snapshot.SnapshotDownload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// The [NewCluster] behind the local agent's API. An object serves one `SnapshotRound`.
public final class ConsulNewCluster implements NewCluster {

    /// The leader is elected again after a restore.
    private static final Duration LONGEST_ELECTION = Duration.ofMinutes(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    private final ConsulClient agent;
    private final LauncherFiles files;
    private final String instanceId;
    private final InstantSource clock;
    private final StateClient state;
    private final ClusterIds ids;
    private final RestoreLock lock;

    /// @param instanceId the id of this EC2 instance, for the audit log
    public ConsulNewCluster(ConsulClient agent, LauncherFiles files, String instanceId, InstantSource clock) {
        this.agent = agent;
        this.files = files;
        this.instanceId = instanceId;
        this.clock = clock;
        this.state = new StateClient(agent);
        this.ids = new ClusterIds(state);
        this.lock = new RestoreLock(state, clock, Thread::sleep);
    }

    @Override
    public Optional<String> id() throws IOException {
        return ids.read(StateClient.CLUSTER_ID);
    }

    @Override
    public void assignId(String id) throws IOException {
        var _ = ids.create(StateClient.CLUSTER_ID, id);
    }

    @Override
    public String newClusterId() throws IOException {
        return ids.readOrCreate(StateClient.NEW_CLUSTER_ID);
    }

    @Override
    public boolean lock(String newClusterId) throws IOException {
        return lock.acquire(newClusterId);
    }

    @Override
    public void unlock(String newClusterId) {
        lock.release(newClusterId);
    }

    @Override
    public List<String> ownData(ScratchDirectory scratch) throws IOException {
        return new ExistingData(agent).find(scratch);
    }

    @Override
    public boolean wasNeverReady() throws IOException {
        return new NewServerMark(files.data()).read().isPresent();
    }

    @Override
    public void save(Path archive) throws IOException {
        var _ = new SnapshotDownload(agent).into(archive);
        requireLock();
    }

    @Override
    public void restore(Path archive) throws IOException {
        requireLock();
        var _ = ConsulAnswers.value(agent.restoreSnapshot(archive, _ -> {}), "to restore the snapshot");
        awaitLeader();
    }

    @Override
    public void audit(String text) throws IOException {
        files.appendAudit(clock.instant() + " " + instanceId + " " + text + "\n");
    }

    /// This process may have hung since its decision, while somebody else restored the cluster.
    private void requireLock() throws SnapshotException {
        if (!lock.isStillHeld()) {
            throw new SnapshotException(
                    "nothing was restored, since the lock for the restore was lost: it is tried again");
        }
    }

    private void awaitLeader() {
        Instant end = clock.instant().plus(LONGEST_ELECTION);
        try {
            while (!leaderAnswers() && clock.instant().isBefore(end)) {
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean leaderAnswers() {
        return state.key(StateClient.CLUSTER_ID, false) instanceof ApiAnswer.Ok;
    }
}
