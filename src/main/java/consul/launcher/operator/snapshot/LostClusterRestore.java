package consul.launcher.operator.snapshot;

import consul.launcher.config.Log;
import consul.launcher.config.RecoveryMode;
import consul.launcher.config.Sleeper;
import consul.launcher.config.SnapshotSettings;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.snapshot.NewCluster.Observation;
import consul.launcher.operator.snapshot.RestoreDecision.Blocked;
import consul.launcher.operator.snapshot.RestoreDecision.Reason;
import consul.launcher.operator.snapshot.RestoreDecision.Restore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Settles what a new cluster does about the snapshots of a lost one: nothing if there is none, else it restores the
/// newest, or says how to. Whatever ends it on the way, the next leader's launcher begins again, with a cluster that is
/// still new, or with the restored one.
///
/// @param directory for the downloaded snapshot
record LostClusterRestore(
        SnapshotSettings settings,
        NewCluster cluster,
        SnapshotStore store,
        Path directory,
        Sleeper sleeper,
        InstantSource clock,
        Log log) {

    /// Between writing the own claim and looking for others', which take less time to write theirs.
    private static final Duration CLAIM_PAUSE = Duration.ofSeconds(3);

    /// @param settled whether the cluster has an id now; otherwise this is tried again
    /// @param text what is to be said; empty if nothing
    record Result(boolean settled, String text) {}

    Result run() throws IOException, InterruptedException {
        if (cluster.id().isPresent()) {
            return new Result(true, "");
        }
        String blankId = cluster.blankId();
        boolean auto = settings.restore() == RecoveryMode.AUTO;
        List<StoredSnapshot> snapshots = store.list();
        Set<SnapshotName> damaged = new HashSet<>();
        Instant claimed = clock.instant();
        if (auto && !snapshots.isEmpty()) {
            claim(blankId);
        }
        Path archive = SnapshotSaver.temporaryFile(directory);
        try {
            while (true) {
                RestoreDecision decision = decide(blankId, snapshots, damaged);
                if (!(decision instanceof Restore(StoredSnapshot snapshot))) {
                    return refused(decision, blankId);
                }
                Optional<SnapshotArchive> content = download(snapshot, archive, damaged);
                if (content.isEmpty()) {
                    continue;
                }
                if (!auto) {
                    return new Result(false, advice(snapshot, content.get()));
                }
                // Everything is looked at again: it took time to get here, and others may have written their claims.
                Duration left = Duration.between(clock.instant(), claimed.plus(CLAIM_PAUSE));
                if (left.isPositive()) {
                    sleeper.sleep(left);
                }
                RestoreDecision again = decide(blankId, snapshots, damaged);
                return again.equals(decision)
                        ? restore(snapshot, content.get(), archive, blankId)
                        : refused(again, blankId);
            }
        } finally {
            cluster.unlock(blankId);
            Files.deleteIfExists(archive);
        }
    }

    private void claim(String blankId) throws IOException {
        List<ClusterMarker> claims = new ArrayList<>(ClusterMarker.read(store.readText(ClusterMarker.CLAIMS)));
        claims.removeIf(claim -> claim.id().equals(blankId));
        claims.add(new ClusterMarker(blankId, clock.instant(), cluster.observe().memberInstances()));
        store.writeText(ClusterMarker.CLAIMS, ClusterMarker.text(claims));
    }

    private RestoreDecision decide(String blankId, List<StoredSnapshot> snapshots, Set<SnapshotName> damaged)
            throws IOException {
        boolean locked = settings.restore() == RecoveryMode.AUTO && cluster.lock(blankId);
        Observation observed = cluster.observe();
        Optional<ClusterMarker> owner =
                ClusterMarker.read(store.readText(ClusterMarker.OWNER)).stream().findFirst();
        List<ClusterMarker> claims = ClusterMarker.read(store.readText(ClusterMarker.CLAIMS));
        Set<String> named = new TreeSet<>();
        owner.ifPresent(it -> named.addAll(it.servers()));
        claims.forEach(claim -> named.addAll(claim.servers()));
        DescribeInstancesResult others = cluster.instances(named);
        Optional<String> id = cluster.id();
        // Last, since it is what a restore would overwrite.
        List<String> ownData = cluster.ownData();
        return RestoreGuard.decide(new RestoreFacts(
                clock.instant(),
                settings,
                id,
                blankId,
                locked,
                observed,
                others,
                ownData,
                snapshots,
                damaged,
                owner,
                claims));
    }

    /// The verified content; empty if the snapshot is damaged, which is said.
    private Optional<SnapshotArchive> download(StoredSnapshot snapshot, Path to, Set<SnapshotName> damaged)
            throws IOException {
        try {
            return Optional.of(store.get(snapshot, to));
        } catch (SnapshotException e) {
            if (!e.isDamaged()) {
                throw e;
            }
            log.warn("snapshot " + snapshot.name() + " is left out: " + e.getMessage());
            damaged.add(snapshot.name());
            return Optional.empty();
        }
    }

    private Result refused(RestoreDecision decision, String blankId) throws IOException {
        return switch (decision) {
            case RestoreDecision.Settled _ -> new Result(true, "");
            case RestoreDecision.NewCluster _ -> {
                cluster.settle(blankId);
                log.info("there is no snapshot in " + place() + ", so this is a new cluster");
                yield new Result(true, "");
            }
            case Blocked blocked -> {
                // Nothing will make it empty again, and it is in use.
                boolean inUse = blocked.reason() == Reason.OWN_DATA;
                if (inUse) {
                    cluster.settle(blankId);
                }
                yield new Result(inUse, blocked.line());
            }
            case Restore _ -> new Result(false, "the newest snapshot has changed, which is looked at again");
        };
    }

    private String advice(StoredSnapshot snapshot, SnapshotArchive content) {
        return "this cluster is new, and " + place() + " has the snapshots of a lost one. The newest is "
                + describe(snapshot, content) + ". By hand: consul-launcher snapshot restore " + snapshot.name();
    }

    private Result restore(StoredSnapshot snapshot, SnapshotArchive content, Path archive, String blankId)
            throws IOException {
        String what = describe(snapshot, content);
        log.warn("restoring " + what);
        cluster.audit("restoring " + what);
        cluster.restore(archive);
        // Only a snapshot that was taken by other means than the launcher's has no id.
        cluster.settle(ClusterMarker.read(store.readText(ClusterMarker.OWNER)).stream()
                .map(ClusterMarker::id)
                .findFirst()
                .orElse(blankId));
        cluster.audit("restored " + snapshot.name());
        return new Result(true, "restored " + snapshot.name());
    }

    /// Its name, its age, which is what is lost, and what is in it.
    private String describe(StoredSnapshot snapshot, SnapshotArchive content) {
        String entries = content.entries().entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(5)
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .collect(Collectors.joining(", "));
        return snapshot.name() + ", taken "
                + Duration.between(snapshot.name().time(), clock.instant()).toSeconds()
                + " s ago (what was written since then is lost), up to index " + content.index() + ": " + entries;
    }

    private String place() {
        return settings.location().map(Object::toString).orElse("");
    }
}
