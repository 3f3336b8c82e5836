package consul.launcher.operator.restore;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.Log;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.restore.RestoreIndex.Reached;
import consul.launcher.operator.restore.RestoreIndex.Target;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Gathers the facts for the [RestoreIndex], and notes each restore's index in the store. A cluster that is lost again
/// before its next snapshot leaves no other trace of that index.
///
/// A note that can't be read or written stops no restore.
///
/// @param clock the system's, since its times are compared with those of other machines
public record IndexHistory(SnapshotStore store, InstantSource clock, Log log) {
    /// The file in the store with the index and the time of the last restore.
    static final String TEXT = "restored-index";

    private static final Pattern NOTE = Pattern.compile("([0-9]{1,18}) (\\S+)\\s*");

    /// The index for a restore into an agent's cluster. Warns if it needs more than 32 bits.
    ///
    /// @param ownsStore whether the store's snapshots were taken of that very cluster
    public long nextIndex(SnapshotName snapshot, ConsulClient agent, boolean ownsStore) throws SnapshotException {
        return nextIndex(snapshot, new Target(currentIndex(agent), ownsStore));
    }

    long nextIndex(SnapshotName snapshot, Target target) throws SnapshotException {
        List<StoredSnapshot> snapshots = store.list().stream()
                .filter(each -> each.name().datacenter().equals(snapshot.datacenter()))
                .toList();
        Instant now = clock.instant();
        Reached stored = RestoreIndex.inStore(snapshots, lastRestore(), now);
        // The list leaves out a state that a restore has replaced.
        Reached known = new Reached(Math.max(stored.index(), snapshot.index()), stored.at());
        long index = RestoreIndex.of(known, target, now);
        if (index > Integer.MAX_VALUE) {
            log.warn("the restore raises the raft index to " + index + ", and clients that keep it in 32 bits fail"
                    + " above " + Integer.MAX_VALUE + ": see " + Docs.page("snapshots.md"));
        }
        return index;
    }

    /// Is called only after Consul has the snapshot. Otherwise each failed attempt would raise the next one's index.
    public void noteRestore(long index) {
        try {
            store.writeText(TEXT, index + " " + clock.instant() + "\n");
        } catch (SnapshotException e) {
            log.warn("the store won't know the restored raft index until the next snapshot: " + e.getMessage());
        }
    }

    private Optional<Reached> lastRestore() {
        try {
            return store.readText(TEXT).map(IndexHistory::parse);
        } catch (SnapshotException | IllegalArgumentException | DateTimeException e) {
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

    /// A client has no raft log, so it asks autopilot.
    private static long currentIndex(ConsulClient agent) {
        Optional<RaftStats> own = agent.self().toOptional().flatMap(AgentSelf::raft);
        return own.map(RaftStats::lastIndex)
                .or(() -> agent.autopilotHealth().toOptional().map(AutopilotServer::leadersIndex))
                .orElse(0L);
    }
}
