package consul.launcher.operator.schedule;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RestoreService;
import consul.launcher.agent.api.SnapshotService;
import consul.launcher.agent.api.StateClient;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.Settings;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.restore.ConfigReplication;
import consul.launcher.operator.restore.ConsulNewCluster;
import consul.launcher.operator.restore.LostClusterRestore;
import consul.launcher.operator.restore.NewCluster;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.snapshot.ScratchDirectory;
import consul.launcher.operator.snapshot.SnapshotPolicy;
import consul.launcher.operator.snapshot.SnapshotSaver;
import consul.launcher.operator.snapshot.UnwrittenSnapshot;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One round of the snapshot schedule, on the leader. It decides whether a snapshot is restored into a new cluster,
/// carries out what the [SnapshotPolicy] decides, and renews the service `consul-snapshot`, which shows the newest
/// snapshot's age.
///
/// @param clock the system's, since its times are compared with those of other machines
public record SnapshotRound(
        Settings settings,
        ConsulClient agent,
        ClusterObserver observer,
        SnapshotStore store,
        LauncherFiles files,
        InstantSource clock,
        Log log) {

    /// A round is delayed by up to this part of the interval, so that clusters don't all save at once.
    private static final double MAX_JITTER = 0.1;

    /// A failure after Consul was asked for a snapshot, which is costly to repeat.
    static final class FailedSave extends IOException {
        private static final long serialVersionUID = 1;

        FailedSave(SnapshotException cause) {
            super(cause.getMessage(), cause);
        }
    }

    enum Occasion {
        SCHEDULE,
        /// The only voter's instance is being terminated, so a snapshot is taken even if none is due.
        TERMINATION
    }

    SnapshotReport run(Occasion occasion) throws IOException, InterruptedException {
        AgentReport self = ConsulAnswers.value(observer.agents().self(), "who it is");
        NewCluster cluster = new ConsulNewCluster(agent, files, observer.instanceId(), observer.clock());
        LostClusterRestore.Result restore = decideRestore(cluster, self);
        if (!restore.decided()) {
            return reportPending(restore.text());
        }
        if (restore.restored()) {
            log.info(restore.text());
        } else if (!restore.text().isEmpty()) {
            log.warn(restore.text());
        }

        try {
            return saveIfDue(occasion, self.agent().datacenter());
        } finally {
            // Last, since it may end this server's leadership.
            if (restore.restored()) {
                new ConfigReplication(agent, log).restartByNewLeader();
            }
        }
    }

    private SnapshotReport saveIfDue(Occasion occasion, String datacenter) throws IOException {
        List<StoredSnapshot> stored = store.list();
        ownership().take(stored);
        if (occasion == Occasion.TERMINATION) {
            return save(stored, datacenter);
        }
        Optional<SnapshotName> current = SnapshotPolicy.current(stored, datacenter, clock.instant(), interval());
        return current.isPresent() ? publish(current.get()) : save(stored, datacenter);
    }

    /// Gives a cluster without an id its own, or the id and state of a lost cluster.
    private LostClusterRestore.Result decideRestore(NewCluster cluster, AgentReport self)
            throws IOException, InterruptedException {
        if (cluster.id().isPresent()) {
            return LostClusterRestore.Result.done("");
        }
        String newClusterId = cluster.newClusterId();
        boolean beganEmpty = self.agent().meta().containsKey(AgentSelf.EMPTY_SINCE);
        boolean mayRestore = beganEmpty && settings.snapshot().restore() != RecoveryMode.OFF;
        if (mayRestore && !ownership().namesThisCluster()) {
            return new LostClusterRestore(settings, observer, cluster, store, Thread::sleep, clock, log).run();
        }
        cluster.assignId(newClusterId);
        return LostClusterRestore.Result.done("");
    }

    /// An automatic restore is tried again soon. In mode `advise` the advice is repeated after an interval.
    private SnapshotReport reportPending(String text) {
        var _ = new StateClient(agent)
                .create(StateClient.RESTORE_WAITS, clock.instant().toString());
        var service = new SnapshotService(agent, clock);
        if (settings.snapshot().restore() == RecoveryMode.AUTO) {
            var _ = service.showFailure(text);
            return SnapshotReport.failed(text);
        }
        var _ = service.show(Instant.EPOCH, text);
        return new SnapshotReport(Optional.of(clock.instant().plus(interval())), text);
    }

    /// Takes a snapshot, and deletes the expired ones.
    ///
    /// @param stored those in the store so far, the newest first
    private SnapshotReport save(List<StoredSnapshot> stored, String datacenter) throws IOException {
        // If the snapshot contained the service `consul-restore`, clients would wait for it after a restore.
        var _ = new RestoreService(agent).deregister();
        try (ScratchDirectory scratch = ScratchDirectory.create(settings.environment())) {
            int retain = settings.snapshot().retain();
            SnapshotSaver saver = new SnapshotSaver(agent, store, retain, scratch.path(), clock, (_, _) -> {});
            StoredSnapshot saved = saveWith(saver);
            log.info("saved snapshot " + saved.name());
            SnapshotReport report = publish(saved.name());

            List<StoredSnapshot> all = new ArrayList<>(stored);
            all.addFirst(saved);
            saver.expire(all, datacenter);
            return report;
        }
    }

    private StoredSnapshot saveWith(SnapshotSaver saver) throws FailedSave {
        var unwritten = new UnwrittenSnapshot(files, clock.instant(), log);
        try {
            return saver.save();
        } catch (SnapshotException e) {
            unwritten.deleteAfter(e);
            throw new FailedSave(e);
        }
    }

    /// Renews the check, which turns critical two intervals after the newest snapshot.
    private SnapshotReport publish(SnapshotName newest) {
        long jitterMillis = (long) (Math.random() * MAX_JITTER * interval().toMillis());
        Instant next = newest.time().plus(interval()).plusMillis(jitterMillis);
        Instant overdue = settings.snapshot().overdueAfter(newest.time());
        ApiAnswer<String> answer = new SnapshotService(agent, clock).show(overdue, "newest snapshot: " + newest);
        if (answer instanceof ApiAnswer.Ok) {
            return new SnapshotReport(Optional.of(next), "");
        }
        return new SnapshotReport(
                Optional.of(next),
                "the age of the newest snapshot can't be shown as service " + SnapshotService.SERVICE + ": "
                        + answer.describe());
    }

    private StoreOwnership ownership() {
        return new StoreOwnership(agent, store, settings, observer.ec2(), clock, log);
    }

    private Duration interval() {
        return settings.snapshot().interval();
    }
}
