package consul.launcher.operator.snapshot;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.snapshot.SnapshotDownload.Source;
import consul.launcher.operator.store.HeldSnapshots;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.operator.store.TransferProgress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.UnaryOperator;

/// Takes a snapshot from Consul, verifies it and puts it into a store; deletes expired ones.
///
/// @param retain how many are kept, 0 for all
/// @param temporary where the archive is until it is in the store
public record SnapshotSaver(
        ConsulClient consul,
        SnapshotStore store,
        int retain,
        Path temporary,
        InstantSource clock,
        TransferProgress progress) {

    public StoredSnapshot save() throws SnapshotException {
        return save(Source.LEADER, UnaryOperator.identity());
    }

    /// Saves the state that a restore is about to replace.
    public StoredSnapshot saveAsReplaced(Source source) throws SnapshotException {
        return save(source, SnapshotName::asReplaced);
    }

    private StoredSnapshot save(Source source, UnaryOperator<SnapshotName> naming) throws SnapshotException {
        Path file = ScratchDirectory.temporaryFile(temporary);
        try {
            SnapshotArchive archive = new SnapshotDownload(consul, source, progress).into(file);
            AgentSelf self = ConsulAnswers.value(consul.self(), "who it is");
            SnapshotName name = SnapshotName.of(archive, clock.instant(), self.datacenter(), self.version());
            progress.at("storing it", 0);
            return store.put(naming.apply(name), file);
        } finally {
            // If that fails, the JVM tries again at its end.
            var _ = file.toFile().delete();
        }
    }

    /// Deletes all but the newest `retain` snapshots of a datacenter, and returns the deleted ones, the oldest first.
    /// [HeldSnapshots] are neither deleted nor counted.
    ///
    /// @param all those in the store, the newest first
    public List<StoredSnapshot> expire(List<StoredSnapshot> all, String datacenter) throws SnapshotException {
        if (retain == 0) {
            return List.of();
        }
        HeldSnapshots held = HeldSnapshots.read(store);
        List<StoredSnapshot> expired = all.stream()
                .filter(each -> each.name().datacenter().equals(datacenter))
                .filter(each -> !held.holds(each.name(), clock.instant()))
                .skip(retain)
                .toList()
                .reversed();
        for (StoredSnapshot each : expired) {
            store.delete(each.name().toString());
        }
        return expired;
    }
}
