package consul.launcher.operator.restore;

import consul.launcher.agent.data.RestoredSnapshot;
import consul.launcher.common.files.FileErrors;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.Settings;
import consul.launcher.operator.archive.RestoredState;
import consul.launcher.operator.archive.SessionFilter;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.UnknownFormatException;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.snapshot.ScratchDirectory;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoreOwner.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The [RaftSeed] of a real server. The stored snapshot goes into a temporary file, and its changed state from there
/// into the raft directory, each through a small buffer.
public final class DiskRaftSeed implements RaftSeed {

    /// How many kinds of entries the description of a snapshot names.
    private static final int KINDS_SHOWN = 5;

    private record Download(SnapshotName name, ScratchDirectory scratch, Path file, Inspection inspection) {}

    private final Settings settings;
    private final SnapshotStore store;
    private final OwnServer own;
    private final RestoredSnapshot snapshot;
    private final Log log;

    private @Nullable Download download;

    public DiskRaftSeed(Settings settings, SnapshotStore store, OwnServer own, RestoredSnapshot snapshot, Log log) {
        this.settings = settings;
        this.store = store;
        this.own = own;
        this.snapshot = snapshot;
        this.log = log;
    }

    @Override
    public Self identify(RecoveryFacts facts) throws IOException {
        return own.identify(facts);
    }

    @Override
    public Inspection inspect(SnapshotName name) throws IOException {
        return fetch(name).inspection();
    }

    private Download fetch(SnapshotName name) throws IOException {
        if (download != null && download.name().equals(name)) {
            return download;
        }
        release();
        ScratchDirectory scratch = ScratchDirectory.create(settings.environment());
        try {
            Path file = scratch.newFile();
            SnapshotArchive archive = store.get(name, file);
            var inspection = new Inspection(describeEntries(archive), changedSecrets(file));
            download = new Download(name, scratch, file, inspection);
            return download;
        } finally {
            if (download == null) {
                scratch.close();
            }
        }
    }

    private List<String> changedSecrets(Path archive) throws IOException {
        try {
            return FormerTokens.changedVariables(
                    archive, settings.security(), own.setup().isSecondary());
        } catch (UnknownFormatException e) {
            // Such a snapshot is restored as it is, with a warning.
            return List.of();
        }
    }

    private static String describeEntries(SnapshotArchive archive) {
        return archive.entries().entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(KINDS_SHOWN)
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .collect(Collectors.joining(", "));
    }

    @Override
    public void release() {
        if (download != null) {
            download.scratch().close();
            download = null;
        }
    }

    @Override
    public String stage(RestorePlan plan, Server self) throws IOException {
        RestoreOrder order = plan.order();
        Path archive = fetch(order.snapshot()).file();
        if (!order.keepsSessions()) {
            try {
                var ended = new AtomicReference<SessionFilter.Ended>();
                stage(out -> ended.set(RestoredState.write(archive, order.index(), out)), plan, self);
                return PreparedSnapshot.describe(ended.get(), order.index());
            } catch (UnknownFormatException e) {
                log.warn(PreparedSnapshot.describeUnknownFormat(order.snapshot(), e));
            }
        }
        stage(out -> RestoredState.writeAsStored(archive, out), plan, self);
        return "the snapshot's sessions were kept; the raft index goes on above " + order.index();
    }

    private void stage(RestoredSnapshot.Content content, RestorePlan plan, Server self) throws IOException {
        Map<String, String> voters = new LinkedHashMap<>();
        plan.voters().forEach(voter -> voters.put(voter.raftId(), voter.address()));
        try {
            snapshot.stage(content, plan.order().index(), voters, self.raftId());
        } catch (UnknownFormatException e) {
            throw e;
        } catch (IOException e) {
            Path raft = snapshot.files().data().resolve("raft");
            throw new IOException(
                    "can't write the snapshot into " + raft + " (" + FileErrors.describe(e)
                            + "): it needs room for the uncompressed state",
                    e);
        }
    }

    @Override
    public RestoredSnapshot.State state() throws IOException {
        return snapshot.state();
    }

    @Override
    public String checksum() throws IOException {
        return snapshot.checksum();
    }

    @Override
    public boolean hasOtherData() {
        return snapshot.hasOtherData();
    }

    @Override
    public void place() throws IOException {
        snapshot.place();
    }

    @Override
    public void promote() throws IOException {
        snapshot.promote();
    }

    @Override
    public void takeOut() throws IOException {
        snapshot.takeOut();
    }

    @Override
    public void discardStaged() throws IOException {
        snapshot.discardStaged();
    }
}
