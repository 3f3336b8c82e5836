package consul.launcher.cli.snapshot;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.cli.terminal.Confirmation;
import consul.launcher.common.log.UrlMasker;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.restore.ConfigReplication;
import consul.launcher.operator.restore.IndexHistory;
import consul.launcher.operator.restore.PreparedSnapshot;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import java.nio.file.Path;

/// Carries out `snapshot restore`.
record ManualRestore(LauncherContext context, SnapshotAccess access) {

    /// What is sent to Consul.
    enum Content {
        PREPARED,
        AS_STORED
    }

    void run(String name, Confirmation confirmation, Content content) throws SnapshotException {
        ConsulClient agent = access.agent();
        String datacenter = ConsulAnswers.value(agent.self(), "who it is").datacenter();
        // A snapshot of another datacenter is restored only if the user names it.
        StoredSnapshot snapshot = access.find(name, datacenter::equals);
        try (SnapshotAccess.LocalCopy copy = access.newLocalCopy();
                SnapshotAccess.LocalCopy changed = access.newLocalCopy()) {
            SnapshotArchive archive = access.fetch(snapshot, copy);
            context.print(
                    SnapshotText.details(snapshot, archive, context.clock().instant()));
            context.print("\nIt replaces the whole state of datacenter " + datacenter + ", by the agent at "
                    + agent.address() + ". What was written since is lost.\n");
            if (content == Content.PREPARED) {
                context.print("Every session ends, and with it every lock.\n");
            }
            // Before the question, so that the user sees the warnings in time.
            PreparedSnapshot prepared = switch (content) {
                case PREPARED -> prepare(snapshot, agent, copy.file(), changed.file());
                case AS_STORED -> PreparedSnapshot.asItIs(copy.file());
            };
            if (!prepared.file().equals(copy.file())) {
                // TMPDIR needs that room for the present state.
                copy.delete();
            }
            if (confirmation == Confirmation.ASK) {
                UndoCopy undo = UndoCopy.of(context, access, agent);
                context.print(undo.announcement());
                confirm("Type the datacenter's name to go on: ", datacenter);
                // After the question, so that the copy has what was written while it was open.
                saveOrConfirmAgain(undo, archive.size(), datacenter);
            }
            upload(agent, prepared.file());
            prepared.raisedIndex().ifPresent(indexes()::noteRestore);
            context.print(prepared.changes() + "\n");
        }
        context.print("restored " + snapshot.name() + "\n");
        new ConfigReplication(agent, context.log()).adviseRestart();
    }

    private void saveOrConfirmAgain(UndoCopy undo, long restoredBytes, String datacenter) {
        try {
            StoredSnapshot saved = undo.save(restoredBytes);
            context.print("saved the state that the restore replaces. To get it back, run:\n"
                    + "consul-launcher snapshot restore " + saved.name() + "\n");
        } catch (SnapshotException e) {
            context.print("The present state can't be saved: " + UrlMasker.inText(e.getMessage()) + "\n");
            confirm("The restore then can't be undone. Type the datacenter's name again to go on: ", datacenter);
        }
    }

    private void confirm(String question, String datacenter) {
        if (!context.isConfirmed(question, datacenter)) {
            throw new LaunchException(
                    LaunchException.FAILED, "nothing was changed: type the datacenter's name, or confirm with --yes");
        }
    }

    private PreparedSnapshot prepare(StoredSnapshot snapshot, ConsulClient agent, Path verified, Path copy)
            throws SnapshotException {
        long index = indexes().nextIndex(snapshot.name(), agent);
        return PreparedSnapshot.of(snapshot.name(), verified, copy, index, context.log());
    }

    private IndexHistory indexes() {
        return new IndexHistory(access.store(), context.clock(), context.log());
    }

    private void upload(ConsulClient agent, Path file) throws SnapshotException {
        ProgressLine progress = new ProgressLine(context);
        ApiAnswer<Path> answer = agent.restoreSnapshot(file, bytes -> progress.at("restoring", bytes));
        progress.clear();
        ConsulAnswers.value(answer, "to restore the snapshot");
    }
}
