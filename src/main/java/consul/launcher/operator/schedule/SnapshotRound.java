package consul.launcher.operator.schedule;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.SnapshotService;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.Settings;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.cluster.ClusterObserver;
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

/// One round of the snapshot schedule, on the leader. It takes the store, carries out what the [SnapshotPolicy]
/// decides, and renews the service `consul-snapshot`, which shows the newest snapshot's age.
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

    SnapshotReport run(Occasion occasion) throws IOException {
        AgentReport self = ConsulAnswers.value(observer.agents().self(), "who it is");
        String datacenter = self.agent().datacenter();
        List<StoredSnapshot> stored = store.list();
        ownership().take(stored);
        if (occasion == Occasion.TERMINATION) {
            return save(stored, datacenter);
        }
        Optional<SnapshotName> current = SnapshotPolicy.current(stored, datacenter, clock.instant(), interval());
        return current.isPresent() ? publish(current.get()) : save(stored, datacenter);
    }

    /// Takes a snapshot, and deletes the expired ones.
    ///
    /// @param stored those in the store so far, the newest first
    private SnapshotReport save(List<StoredSnapshot> stored, String datacenter) throws IOException {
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
        return switch (new SnapshotService(agent, clock).show(overdue, "newest snapshot: " + newest)) {
            case Ok<String> _ -> new SnapshotReport(Optional.of(next), "");
            case Failed<?> failure ->
                new SnapshotReport(
                        Optional.of(next),
                        "the age of the newest snapshot can't be shown as service " + SnapshotService.SERVICE + ": "
                                + failure.describe());
        };
    }

    private StoreOwnership ownership() {
        return new StoreOwnership(agent, store, settings, observer.ec2(), clock, log);
    }

    private Duration interval() {
        return settings.snapshot().interval();
    }
}
