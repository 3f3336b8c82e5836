package consul.launcher.operator.snapshot;

import consul.launcher.config.Log;
import consul.launcher.config.RecoveryMode;
import consul.launcher.config.Settings;
import consul.launcher.consul.AgentReport;
import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulAgents;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.StateClient;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.operator.cluster.Observer;
import consul.launcher.operator.snapshot.SnapshotPolicy.Save;
import consul.launcher.operator.task.Decision;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One round of the schedule, on the leader. It settles whether a new cluster gets the state of a lost one, carries
/// out what the [SnapshotPolicy] decides, and renews the service that shows the newest snapshot's age.
///
/// @param clock the system's, since its times are compared with those of other machines
public record SnapshotRound(
        Settings settings,
        ConsulClient agent,
        Observer observer,
        SnapshotStore store,
        RecoveryFiles files,
        InstantSource clock,
        Log log) {

    /// A round is delayed by up to this part of the interval, so that clusters don't all save at once.
    private static final double MAX_JITTER = 0.1;

    /// Prepares the store for a snapshot on demand: records there that it is this cluster's.
    ///
    /// @throws SnapshotException if it is another cluster's
    public static void own(ConsulClient agent, SnapshotStore store, InstantSource clock) throws SnapshotException {
        ClusterIds ids = new ClusterIds(new StateClient(agent));
        Optional<ClusterMarker> owner = ClusterMarker.ownerOf(store);
        Decision<Save> decision = SnapshotPolicy.onDemand(ids.read(StateClient.CLUSTER_ID), owner);
        if (decision instanceof Decision.Blocked<Save> blocked) {
            throw refusal(blocked);
        }
        String id = ids.readOrCreate(StateClient.CLUSTER_ID);
        new StoreMarkers(store, new ConsulAgents(agent, agent::at), clock).writeOwner(id, owner);
    }

    SnapshotReport run() throws IOException, InterruptedException {
        AgentReport self = SnapshotSaver.value(observer.agents().self(), "who it is");
        NewCluster cluster = new ConsulNewCluster(agent, files, observer.instanceId(), observer.clock());
        LostClusterRestore.Result restore = settle(cluster, self);
        if (!restore.settled()) {
            return reportPending(restore.text());
        }
        if (!restore.text().isEmpty()) {
            log.warn(restore.text());
        }

        SnapshotPolicy.Facts facts = new SnapshotPolicy.Facts(
                clock.instant(), self.node().datacenter(), store.list(), cluster.id(), ClusterMarker.ownerOf(store));
        SnapshotName newest = switch (SnapshotPolicy.scheduled(facts, interval())) {
            case Decision.Do<Save> _ -> save(facts);
            case Decision.Blocked<Save> blocked -> throw refusal(blocked);
            case Decision.Wait<Save> _, Decision.Nothing<Save> _ ->
                facts.newest().orElseThrow();
        };
        return publish(newest);
    }

    /// Gives a cluster without an id its own, or the id and state of a lost cluster.
    private LostClusterRestore.Result settle(NewCluster cluster, AgentReport self)
            throws IOException, InterruptedException {
        boolean beganEmpty = self.node().meta().containsKey(AgentSelf.EMPTY_SINCE);
        if (beganEmpty && settings.snapshot().restore() != RecoveryMode.OFF) {
            return new LostClusterRestore(settings, observer, cluster, store, Thread::sleep, clock, log).run();
        }
        if (cluster.id().isEmpty()) {
            cluster.settle(cluster.blankId());
        }
        return LostClusterRestore.Result.done("");
    }

    /// An automatic restore is tried again soon. Advice is repeated after an interval.
    private SnapshotReport reportPending(String text) {
        if (settings.snapshot().restore() == RecoveryMode.AUTO) {
            return SnapshotReport.failed(text);
        }
        return new SnapshotReport(Optional.of(clock.instant().plus(interval())), text);
    }

    /// Takes a snapshot, and deletes the expired ones.
    private SnapshotName save(SnapshotPolicy.Facts facts) throws SnapshotException {
        String id = new ClusterIds(new StateClient(agent)).readOrCreate(StateClient.CLUSTER_ID);
        new StoreMarkers(store, observer.agents(), clock).writeOwner(id, facts.owner());
        try (ScratchDirectory scratch = ScratchDirectory.create(settings.environment())) {
            int retain = settings.snapshot().retain();
            SnapshotSaver saver = new SnapshotSaver(agent, store, retain, scratch.path(), clock, (_, _) -> {});
            StoredSnapshot saved = saver.save();
            log.info("saved snapshot " + saved.name());

            List<StoredSnapshot> all = new ArrayList<>(facts.snapshots());
            all.addFirst(saved);
            saver.expire(all, facts.datacenter());
            return saved.name();
        }
    }

    /// Renews the service, whose check turns critical once the next snapshot is a whole interval late.
    private SnapshotReport publish(SnapshotName newest) {
        long jitterMillis = (long) (Math.random() * MAX_JITTER * interval().toMillis());
        Instant next = newest.time().plus(interval()).plusMillis(jitterMillis);
        Duration life = Duration.between(clock.instant(), next.plus(interval()));
        String service = StateClient.SNAPSHOT_SERVICE;
        ApiAnswer<String> answer = new StateClient(agent).register(service, life, "newest snapshot: " + newest);
        if (answer instanceof ApiAnswer.Ok) {
            return new SnapshotReport(Optional.of(next), "");
        }
        return new SnapshotReport(
                Optional.of(next),
                "the age of the newest snapshot can't be shown as service " + service + ": " + answer.describe());
    }

    private Duration interval() {
        return settings.snapshot().interval();
    }

    private static SnapshotException refusal(Decision.Blocked<Save> blocked) {
        String why = blocked.reason().what().replace("{}", String.join(", ", blocked.subjects()));
        return new SnapshotException("no snapshot is taken, since " + why + ": " + blocked.nextStep());
    }
}
