package consul.launcher.cli.snapshot;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.snapshot.SnapshotSaver;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.start.context.LauncherContext;
import java.util.ArrayList;
import java.util.List;

/// Carries out `snapshot save`.
record ManualSave(LauncherContext context, SnapshotAccess access) {

    void run() throws SnapshotException {
        SnapshotStore store = access.store();
        // List the store first, so that the leader doesn't take a snapshot that can't be stored.
        List<StoredSnapshot> all = new ArrayList<>(store.list());
        ConsulClient agent = access.agent();
        access.ownership(agent).take(all);

        ProgressLine progress = new ProgressLine(context);
        SnapshotSaver saver = access.saver(agent, progress);
        StoredSnapshot saved = saver.save();
        progress.clear();
        context.print("saved " + saved.name() + ", " + SnapshotText.bytes(saved.size()));

        all.addFirst(saved);
        deleteExpired(saver, all, saved.name().datacenter());
    }

    /// A failure is only a warning: the new snapshot is stored, so the caller need not take another.
    private void deleteExpired(SnapshotSaver saver, List<StoredSnapshot> all, String datacenter) {
        try {
            for (StoredSnapshot expired : saver.expire(all, datacenter)) {
                context.print("deleted " + expired.name() + ", which is expired");
            }
        } catch (SnapshotException e) {
            context.log().warn("expired snapshots are kept: " + e.getMessage());
        }
    }
}
