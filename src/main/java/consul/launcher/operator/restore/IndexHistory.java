package consul.launcher.operator.restore;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.Log;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.restore.RestoreIndex.Reached;
import consul.launcher.operator.restore.RestoreIndex.Target;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Gathers the facts for the [RestoreIndex], and notes each restore's index in the store. A cluster that is lost again
/// before its next snapshot leaves no other trace of that index.
///
/// A note that is damaged or can't be written stops no restore.
///
/// @param clock the system's, since its times are compared with those of other machines
public record IndexHistory(SnapshotStore store, InstantSource clock, Log log) {
    /// The file in the store with the index and the time of the last restore.
    static final String TEXT = "restored-index";

    /// The file with such a line for each restore, the oldest first. It is a second file, since 0.12.0 ignores a
    /// [#TEXT] of several lines.
    private static final String LIST = "restores";

    /// Several for each snapshot that the [WriteRate] judges.
    private static final int RESTORES_KEPT = 500;

    private static final Pattern NOTE = Pattern.compile("([0-9]{1,18}) (\\S+)\\s*");

    /// What the store knows of a datacenter's index.
    private record Known(Reached reached, WriteRate rate) {}

    /// The index for a restore into an agent's cluster. Warns if it needs more than 32 bits.
    ///
    /// @param ownsStore whether the store's snapshots were taken of that very cluster
    public long nextIndex(SnapshotName snapshot, ConsulClient agent, boolean ownsStore) throws SnapshotException {
        return nextIndex(snapshot, new Target(currentIndex(agent), ownsStore));
    }

    long nextIndex(SnapshotName snapshot, Target target) throws SnapshotException {
        Instant now = clock.instant();
        Known known = read(snapshot, now);
        long index = RestoreIndex.of(known.reached(), known.rate(), target, now);
        warnAbove32Bits(index);
        return index;
    }

    public void warnAbove32Bits(long index) {
        if (index > Integer.MAX_VALUE) {
            log.warn("the restore raises the raft index to " + index + ", and clients that keep it in 32 bits fail"
                    + " above " + Integer.MAX_VALUE + ": see " + Docs.page("snapshots.md"));
        }
    }

    /// The index for a restore before a new cluster's first election. It may need more than 32 bits.
    public long indexForLostCluster(SnapshotName snapshot) throws SnapshotException {
        Instant now = clock.instant();
        Known known = read(snapshot, now);
        return RestoreIndex.ofLostCluster(known.reached(), known.rate(), now);
    }

    private Known read(SnapshotName snapshot, Instant now) throws SnapshotException {
        List<StoredSnapshot> snapshots = store.list().stream()
                .filter(each -> each.name().datacenter().equals(snapshot.datacenter()))
                .toList();
        Optional<Reached> lastRestore = lastRestore();
        Reached stored = RestoreIndex.inStore(snapshots, lastRestore, now);
        // The list leaves out a state that a restore has replaced.
        Reached reached = new Reached(Math.max(stored.index(), snapshot.index()), stored.at());

        List<Reached> saved = snapshots.stream()
                .map(each -> new Reached(each.name().index(), each.name().time()))
                .toList();
        List<Reached> restores = new ArrayList<>(restores());
        lastRestore.ifPresent(restores::add);
        return new Known(reached, WriteRate.of(saved, restores));
    }

    /// Is called only after Consul has the snapshot. Otherwise each failed attempt would raise the next one's index.
    public void noteRestore(long index) {
        var restore = new Reached(index, clock.instant());
        try {
            store.writeText(TEXT, line(restore));
        } catch (SnapshotException e) {
            log.warn("the store won't know the restored raft index until the next snapshot: " + e.getMessage());
            return;
        }
        try {
            addToList(restore);
        } catch (SnapshotException e) {
            log.warn("a later restore may raise the raft index further than it needs to: " + e.getMessage());
        }
    }

    private void addToList(Reached restore) throws SnapshotException {
        List<Reached> all = new ArrayList<>(restores());
        if (all.stream().noneMatch(noted -> noted.index() == restore.index())) {
            all.add(restore);
        }
        List<Reached> kept = all.subList(Math.max(0, all.size() - RESTORES_KEPT), all.size());
        store.writeText(LIST, kept.stream().map(IndexHistory::line).collect(Collectors.joining()));
    }

    /// A damaged list counts as empty. The rises of its restores then count as writes, so the index still lies ahead.
    /// A failed read doesn't, since an index that is too high can't be lowered.
    private List<Reached> restores() throws SnapshotException {
        String text = store.readText(LIST).orElse("");
        try {
            return text.lines().map(IndexHistory::parse).toList();
        } catch (IllegalArgumentException | DateTimeException e) {
            log.warn("the file '" + LIST + "' in the snapshots' store is damaged, and is ignored: the raft index may"
                    + " end up higher than it needs to");
            return List.of();
        }
    }

    private static String line(Reached restore) {
        return restore.index() + " " + restore.at() + "\n";
    }

    private Optional<Reached> lastRestore() throws SnapshotException {
        Optional<String> text = store.readText(TEXT);
        try {
            return text.map(IndexHistory::parse);
        } catch (IllegalArgumentException | DateTimeException e) {
            log.warn("the file '" + TEXT + "' in the snapshots' store is ignored, so the raft index may end up below"
                    + " that of the last restore: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static Reached parse(String text) {
        Matcher parts = NOTE.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("an index and a time are expected");
        }
        return new Reached(Long.parseLong(parts.group(1)), Instant.parse(parts.group(2)));
    }

    /// A client has no raft log, so it asks the leader.
    private static long currentIndex(ConsulClient agent) throws SnapshotException {
        Optional<RaftStats> own = ConsulAnswers.value(agent.self(), "who it is").raft();
        return own.isPresent() ? own.get().lastIndex() : ConsulAnswers.value(leadersIndex(agent), "for its raft index");
    }

    /// Autopilot needs `operator = "read"`, and knows no index in the first seconds after an election.
    private static ApiAnswer<Long> leadersIndex(ConsulClient agent) {
        return switch (agent.autopilotHealth().map(AutopilotServer::leadersIndex)) {
            case Ok(Long index) when index > 0 -> new Ok<>(index);
            case Ok<Long> _, Failed<Long> _ -> agent.reachedIndex();
        };
    }
}
