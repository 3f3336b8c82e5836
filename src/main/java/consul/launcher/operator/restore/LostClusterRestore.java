package consul.launcher.operator.restore;

import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.log.Log;
import consul.launcher.common.log.ShellWords;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.time.Sleeper;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.cluster.ClusterFacts;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.cluster.LocalAgentAnswers;
import consul.launcher.operator.restore.RestorePolicy.Restore;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.snapshot.ScratchDirectory;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.operator.task.Decision;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// One attempt to restore a lost cluster's snapshot into a new cluster. It gathers the facts, and carries out what the
/// [RestorePolicy] decides.
///
/// The process may be killed at any point. Consul restores a snapshot atomically, so the next attempt finds the cluster
/// either still empty or fully restored.
///
/// @param clock the system's, since its times are compared with those of other machines
public record LostClusterRestore(
        Settings settings,
        ClusterObserver observer,
        NewCluster cluster,
        SnapshotStore store,
        Sleeper sleeper,
        InstantSource clock,
        Log log) {

    /// The time between writing this cluster's claim and the last check for other claims. Of two clusters that begin
    /// together neither then restores, instead of the quicker one.
    private static final Duration CLAIM_PAUSE = Duration.ofSeconds(3);

    /// How many kinds of entries the description of a snapshot names.
    private static final int KINDS_SHOWN = 5;

    /// @param decided whether the cluster has an id now; otherwise another attempt follows
    /// @param text for the log; may be empty
    public record Result(boolean decided, boolean restored, String text) {

        public static Result done(String text) {
            return new Result(true, false, text);
        }

        static Result restored(SnapshotName name) {
            return new Result(true, true, "restored " + name);
        }

        static Result pending(String text) {
            return new Result(false, false, text);
        }
    }

    /// @param damaged grows with each snapshot that can't be verified
    private record Attempt(
            String newClusterId, List<StoredSnapshot> snapshots, Set<SnapshotName> damaged, ScratchDirectory scratch) {}

    /// A verified snapshot in a temporary file.
    private record Download(SnapshotName name, Path file, SnapshotArchive content) {}

    public Result run() throws IOException, InterruptedException {
        if (cluster.id().isPresent()) {
            return Result.done("");
        }
        // First, since this key keeps the servers unready if the store or the disk fails.
        String newClusterId = cluster.newClusterId();
        List<StoredSnapshot> snapshots = store.list();
        if (snapshots.isEmpty()) {
            return startNew(newClusterId);
        }
        try (ScratchDirectory scratch = ScratchDirectory.create(settings.environment())) {
            return decideAndAct(new Attempt(newClusterId, snapshots, new HashSet<>(), scratch));
        } finally {
            cluster.unlock(newClusterId);
        }
    }

    private void claim(String newClusterId) throws IOException {
        List<StoreOwner.Server> servers = new AliveServers(observer.agents()).find(_ -> true);
        Set<String> instances =
                servers.stream().map(StoreOwner.Server::instance).collect(Collectors.toSet());
        new ClusterMarker(newClusterId, clock.instant(), instances).claim(store);
    }

    private Result decideAndAct(Attempt attempt) throws IOException, InterruptedException {
        Instant claimsComplete = clock.instant();
        Path file = attempt.scratch().newFile();
        Decision<Restore> decision;
        Optional<Download> download;
        do {
            decision = RestorePolicy.decide(gatherFacts(attempt));
            if (isAutomatic() && RestorePolicy.mayClaim(decision)) {
                claim(attempt.newClusterId());
                claimsComplete = clock.instant().plus(CLAIM_PAUSE);
            }
            if (!(decision instanceof Decision.Do(Restore(StoredSnapshot snapshot)))) {
                return endWithoutRestore(decision, attempt.newClusterId());
            }
            download = download(snapshot, file, attempt);
        } while (download.isEmpty());
        if (!isAutomatic()) {
            return Result.pending(advice(download.get()));
        }
        PreparedSnapshot prepared = prepare(download.get(), attempt);

        // Decide again: the download took time, and another cluster may have written its claim.
        sleepUntil(claimsComplete);
        RestoreFacts facts = gatherFacts(attempt);
        Decision<Restore> confirmation = RestorePolicy.decide(facts);
        if (!confirmation.equals(decision)) {
            return endWithoutRestore(confirmation, attempt.newClusterId());
        }
        if (facts.mayOverwrite()) {
            saveNewState(attempt);
        }
        return restore(download.get(), prepared, attempt.newClusterId());
    }

    private RestoreFacts gatherFacts(Attempt attempt) throws IOException {
        boolean locked = false;
        if (isAutomatic()) {
            locked = cluster.lock(attempt.newClusterId());
        }
        RestoreFacts.Store stored = new RestoreFacts.Store(
                attempt.snapshots(), attempt.damaged(), StoreOwner.read(store), ClusterMarker.claimsIn(store));
        ClusterFacts observed = poll(stored.namedServers());
        Optional<String> id = cluster.id();
        // Last, since it is what a restore would overwrite.
        List<String> ownData = cluster.ownData(attempt.scratch());
        RestoreFacts.Content content =
                new RestoreFacts.Content(id, attempt.newClusterId(), locked, ownData, cluster.wasNeverReady());
        AgentReport self = ConsulAnswers.value(observed.own().self(), "who it is");
        Set<String> scope = StoreOwner.scopeOf(settings, self.agent());
        return new RestoreFacts(clock.instant(), settings.snapshot(), hasTag(), scope, observed, content, stored);
    }

    private ClusterFacts poll(Set<String> namedServers) throws SnapshotException {
        LocalAgentAnswers own = observer.askLocalAgent();
        var _ = ConsulAnswers.value(own.self(), "who it is");
        var _ = ConsulAnswers.value(own.members(), "for its members");
        if (hasTag()) {
            return observer.poll(own, namedServers, ClusterObserver.Limits.USUAL);
        }
        // Nothing is restored without a tag, and such a cluster may have no access to EC2.
        AwsFailure notAsked = AwsFailure.incomplete("no tag is configured");
        return observer.askAgents(
                own, new Ec2Answers(clock.instant(), notAsked, notAsked), ClusterObserver.Limits.USUAL);
    }

    /// Empty if the snapshot is damaged, which is logged and noted in the attempt.
    private Optional<Download> download(StoredSnapshot snapshot, Path file, Attempt attempt) throws IOException {
        try {
            SnapshotArchive content = store.get(snapshot, file);
            return Optional.of(new Download(snapshot.name(), file, content));
        } catch (SnapshotException e) {
            if (!e.isDamaged()) {
                throw e;
            }
            log.warn("snapshot " + snapshot.name() + " is left out: " + e.getMessage());
            attempt.damaged().add(snapshot.name());
            return Optional.empty();
        }
    }

    private PreparedSnapshot prepare(Download download, Attempt attempt) throws IOException {
        Path copy = attempt.scratch().newFile();
        AgentReport self = ConsulAnswers.value(observer.agents().self(), "who it is");
        var target = new RestoreIndex.Target(self.raft().lastIndex(), /* ownsStore= */ false);
        long index = indexes().nextIndex(download.name(), target);
        return PreparedSnapshot.of(download.name(), download.file(), copy, index, log);
    }

    private IndexHistory indexes() {
        return new IndexHistory(store, clock, log);
    }

    /// Each attempt of a cluster writes the same file.
    private void saveNewState(Attempt attempt) throws IOException {
        String name = "replaced-" + ClusterMarker.hashOf(attempt.newClusterId()) + ".snap";
        Path file = attempt.scratch().newFile();
        cluster.save(file);
        store.putAside(name, file);

        String text = "saved the new cluster's state, which the restore replaces, as " + name + " in " + place();
        log.warn(text);
        cluster.audit(text);
    }

    private Result restore(Download download, PreparedSnapshot prepared, String newClusterId) throws IOException {
        String announcement = "restoring " + describe(download);
        log.warn(announcement);
        cluster.audit(announcement);
        cluster.restore(prepared.file());
        prepared.raisedIndex().ifPresent(indexes()::noteRestore);
        log.info(prepared.changes());
        // A snapshot contains its cluster's id, unless another tool took the snapshot.
        Optional<ClusterMarker> owner = StoreOwner.read(store).map(StoreOwner::marker);
        cluster.assignId(owner.map(ClusterMarker::id).orElse(newClusterId));
        cluster.audit("restored " + download.name());
        return Result.restored(download.name());
    }

    private Result endWithoutRestore(Decision<Restore> decision, String newClusterId) throws IOException {
        return switch (decision) {
            case Decision.Nothing<Restore> _ -> Result.done("");
            case Decision.Wait<Restore> wait -> Result.pending(wait.why());
            case Decision.Blocked<Restore> blocked -> endBlocked(blocked, newClusterId);
            case Decision.Do<Restore> _ ->
                Result.pending("the newest snapshot has changed: the restore is tried again");
        };
    }

    private Result endBlocked(Decision.Blocked<Restore> blocked, String newClusterId) throws IOException {
        String line = blocked.line("restore");
        boolean holdsApplicationsBack = isAutomatic() && cluster.wasNeverReady();
        if (blocked.isBlockedBy(RestoreObstacle.OWN_DATA) && !holdsApplicationsBack) {
            // The cluster is in use, and will never be empty again.
            cluster.assignId(newClusterId);
            return Result.done(line);
        }
        return Result.pending(line);
    }

    private Result startNew(String newClusterId) throws IOException {
        cluster.assignId(newClusterId);
        log.info("there is no snapshot in " + place() + ", so this is a new cluster");
        return Result.done("");
    }

    private String advice(Download download) {
        String name = download.name().toString();
        return "this cluster is new, and " + place() + " has the snapshots of a lost one. The newest is "
                + describe(download) + ". A restore erases all that this cluster holds. By hand: "
                + ShellWords.command("consul-launcher", "snapshot", "restore", name);
    }

    /// The snapshot's name, its age and its most frequent kinds of entries.
    private String describe(Download download) {
        Duration age = Duration.between(download.name().time(), clock.instant());
        SnapshotArchive content = download.content();
        String entries = content.entries().entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(KINDS_SHOWN)
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .collect(Collectors.joining(", "));
        return download.name() + ", taken " + age.toSeconds()
                + " s ago (what was written since then is lost), up to index " + content.index() + ": " + entries;
    }

    private void sleepUntil(Instant end) throws InterruptedException {
        Duration left = Duration.between(clock.instant(), end);
        if (left.isPositive()) {
            sleeper.sleep(left);
        }
    }

    private boolean isAutomatic() {
        return settings.snapshot().restore() == RecoveryMode.AUTO;
    }

    private boolean hasTag() {
        return settings.agent().tag().isPresent();
    }

    private String place() {
        return settings.snapshot().location().orElseThrow().toString();
    }
}
