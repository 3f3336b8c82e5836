package consul.launcher.operator.snapshot;

import consul.launcher.config.Log;
import consul.launcher.config.RecoveryMode;
import consul.launcher.config.SnapshotSettings;
import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.StateClient;
import consul.launcher.operator.aws.DescribeInstancesResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/// One round of the schedule, on the leader: settles whether a new cluster gets the state of a lost one, takes a
/// snapshot if one is due, deletes expired ones, and renews the service that shows the age of the newest.
///
/// @param directory for snapshots on their way
public record SnapshotRound(
        SnapshotSettings settings,
        ConsulClient agent,
        SnapshotStore store,
        Surroundings surroundings,
        Path directory,
        InstantSource clock,
        Log log) {

    /// The service that shows how old the newest snapshot is.
    public static final String SERVICE = StateClient.SNAPSHOT_SERVICE;

    /// EC2, and the audit log in the data directory.
    public interface Surroundings {

        /// The own instance's; empty text if it isn't known.
        String instanceId();

        /// The instances with the cluster's tag; empty where none is configured.
        Optional<DescribeInstancesResult> tagged();

        DescribeInstancesResult instances(Collection<String> ids);

        void audit(String text) throws IOException;
    }

    public SnapshotReport run() throws IOException, InterruptedException {
        NewCluster cluster = new ConsulNewCluster(agent, surroundings, directory);
        AgentSelf self = SnapshotSaver.value(agent.self(), "who it is");
        if (cluster.id().isEmpty()) {
            if (settings.restore() == RecoveryMode.OFF || !self.meta().containsKey(AgentSelf.EMPTY_SINCE)) {
                cluster.settle(cluster.blankId());
            } else {
                LostClusterRestore.Result result =
                        new LostClusterRestore(settings, cluster, store, directory, Thread::sleep, clock, log).run();
                if (!result.settled()) {
                    boolean again = settings.restore() == RecoveryMode.AUTO;
                    return new SnapshotReport(
                            again
                                    ? Optional.empty()
                                    : Optional.of(clock.instant().plus(settings.interval())),
                            result.text());
                }
                if (!result.text().isEmpty()) {
                    log.warn(result.text());
                }
            }
        }
        StoredSnapshot newest = newest(self.datacenter());
        // So that clusters don't all save at once.
        Duration offset =
                Duration.ofMillis((long) (Math.random() * settings.interval().toMillis() / 10));
        Instant taken = newest.name().time();
        Instant overdue = taken.plus(settings.interval().multipliedBy(2)).plus(offset);
        ApiAnswer<String> shown = new StateClient(agent)
                .register(SERVICE, Duration.between(clock.instant(), overdue), "newest snapshot: " + newest.name());
        return new SnapshotReport(
                Optional.of(taken.plus(settings.interval()).plus(offset)),
                shown instanceof ApiAnswer.Ok
                        ? ""
                        : "the age of the newest snapshot can't be shown as service " + SERVICE + ": "
                                + shown.describe());
    }

    /// The newest snapshot, which is a new one if one was due.
    private StoredSnapshot newest(String datacenter) throws IOException {
        List<StoredSnapshot> all = new ArrayList<>(store.list());
        Optional<StoredSnapshot> newest = all.stream()
                .filter(snapshot -> snapshot.name().datacenter().equals(datacenter))
                .findFirst();
        Instant due = clock.instant().minus(settings.interval());
        if (newest.isPresent() && newest.get().name().time().isAfter(due)) {
            return newest.get();
        }
        own(agent, store, clock);
        SnapshotSaver saver = new SnapshotSaver(agent, store, settings.retain(), directory, clock, (_, _) -> {});
        StoredSnapshot saved = saver.save();
        log.info("saved snapshot " + saved.name());
        all.addFirst(saved);
        saver.expire(all, datacenter);
        return saved;
    }

    /// Makes sure that the store has no snapshots of another cluster, and keeps there which servers this one has.
    public static void own(ConsulClient agent, SnapshotStore store, InstantSource clock) throws SnapshotException {
        StateClient state = new StateClient(agent);
        Optional<ClusterMarker> owner =
                ClusterMarker.read(store.readText(ClusterMarker.OWNER)).stream().findFirst();
        Optional<String> known = SnapshotSaver.value(state.key(StateClient.CLUSTER_ID, false), "for the cluster's id");
        if (owner.filter(it -> !it.id().equals(known.orElse(""))).isPresent()) {
            throw new SnapshotException("no snapshot is taken, since the store has those of another cluster, with the"
                    + " servers " + String.join(", ", owner.get().servers())
                    + ": give each cluster a CONSUL_SNAPSHOT_URL of its own, or go back to the state of that one with"
                    + " consul-launcher snapshot restore latest");
        }
        String id = known.orElseGet(() -> UUID.randomUUID().toString());
        if (known.isEmpty()) {
            var _ = SnapshotSaver.value(state.create(StateClient.CLUSTER_ID, id), "to keep the cluster's id");
        }
        Set<String> servers = ConsulNewCluster.servers(agent);
        if (owner.filter(it -> it.servers().equals(servers)).isEmpty()) {
            store.writeText(
                    ClusterMarker.OWNER, ClusterMarker.text(List.of(new ClusterMarker(id, clock.instant(), servers))));
        }
    }
}
